#include "storage/snapshots/sparse_chunk.hpp"

#include "base/archive.hpp"
#include "storage/snapshots/snapshot_file.hpp"

namespace troupe::storage {

namespace {

constexpr std::size_t empty_blob_bytes = sizeof(std::uint32_t);

} // namespace

template <class Archive>
void serialize(Archive& ar, chunk_hole& v, unsigned) {
  ar& v.offset;
  ar& v.value.number;
  ar& v.value.size;
  ar& v.value.checksum;
}
template <class Archive>
void serialize(Archive& ar, sparse_chunk& v, unsigned) {
  ar& v.holes;
  ar& v.bytes;
}

result<sparse_chunk> sparse_chunk::decode(std::string_view body, const std::string& path) {
  auto chunk = troupe::decode<sparse_chunk>(body, path);
  if (!chunk) return chunk;
  bool is_possible = chunk->filled_size() <= snapshot_chunk_bytes_max;
  for (std::size_t end = 0; const auto& hole : chunk->holes) {
    is_possible = is_possible && hole.offset >= end + empty_blob_bytes && hole.offset <= chunk->bytes.size();
    end = hole.offset;
  }
  if (!is_possible) return error{errc::corrupt, path + ": a value does not fit its chunk"};
  return chunk;
}

std::string sparse_chunk::encode() const {
  return bytes.empty() ? "" : troupe::encode(*this);
}

std::uint64_t sparse_chunk::filled_size() const {
  std::uint64_t size = bytes.size();
  for (const auto& hole : holes)
    size += hole.value.size;
  return size;
}

result<std::string> sparse_chunk::fill(value_pool* values) && {
  if (holes.empty()) return std::move(bytes);
  std::string out;
  out.reserve(filled_size());
  std::size_t copied = 0;
  for (const auto& hole : holes) {
    const auto value = values->read(hole.value, value_use::once);
    if (!value) return value.error();
    out.append(bytes, copied, hole.offset - empty_blob_bytes - copied);
    encode_to(out, *value);
    copied = hole.offset;
  }
  out.append(bytes, copied);
  return out;
}

} // namespace troupe::storage
