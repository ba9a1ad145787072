#include "storage/snapshots/snapshot_frame.hpp"

#include "base/checksum.hpp"
#include "storage/snapshots/snapshot_file.hpp"

#include <algorithm>
#include <span>

namespace troupe::storage {

namespace {

struct frame_head {
  std::uint32_t checksum = 0;
  std::uint32_t bytes = 0;
  std::uint8_t type = 0;
  std::uint8_t version = snapshot_frame_version;
  std::uint16_t group = 0;
  std::uint32_t number = 0;
};
template <class Archive>
void serialize(Archive& ar, frame_head& v, unsigned) {
  ar& v.checksum;
  ar& v.bytes;
  ar& v.type;
  ar& v.version;
  ar& v.group;
  ar& v.number;
}

constexpr std::size_t checksum_bytes = sizeof(std::uint32_t);
constexpr std::size_t verified_at_once = 64 * 1024;

/// The steps of reading the frame at one offset.
struct frame_in_file {
  file& in;
  const std::string& path;
  std::uint64_t offset;

  error corrupt(const char* why) const {
    return {errc::corrupt, path + ": " + why + " at offset " + std::to_string(offset)};
  }

  /// `from`: counted from the beginning of the frame.
  result<void> read(std::size_t from, std::span<char> into) const {
    auto count = in.read(offset + from, into.data(), into.size());
    if (!count) return count.error();
    if (*count != into.size()) return corrupt("ends inside the frame");
    return {};
  }

  /// `bytes` becomes the encoded head.
  result<frame_head> read_head(std::uint64_t file_size, std::string& bytes) const {
    if (file_size - offset < snapshot_frame_head_bytes) return corrupt("no frame");
    bytes.resize(snapshot_frame_head_bytes);
    if (auto ok = read(0, bytes); !ok) return ok.error();
    auto head = decode<frame_head>(bytes, path);
    if (!head) return head.error();
    if (head->bytes > snapshot_chunk_bytes_max || head->bytes > file_size - offset - bytes.size())
      return corrupt("a frame longer than the file");
    return head;
  }

  /// `checksum`: of the bytes that were read.
  result<snapshot_frame> check(const frame_head& head, std::uint32_t checksum, std::uint32_t number) const {
    if (checksum != head.checksum) return corrupt("a wrong checksum");
    if (head.version != snapshot_frame_version || head.group != 0)
      return error{errc::foreign,
                   path + ": written by a later version (a frame of another format or group at offset " +
                       std::to_string(offset) + ")"};
    if (head.number != number) return corrupt("a frame out of order");
    if (head.type < static_cast<std::uint8_t>(snapshot_frame::head) ||
        head.type > static_cast<std::uint8_t>(snapshot_frame::sparse_head))
      return corrupt("a frame of an unknown type");
    return static_cast<snapshot_frame>(head.type);
  }
};

} // namespace

std::string make_snapshot_frame(snapshot_frame type, std::uint32_t number, std::string_view body) {
  std::string frame;
  frame.reserve(snapshot_frame_head_bytes + body.size());
  frame_head head;
  head.bytes = static_cast<std::uint32_t>(body.size());
  head.type = static_cast<std::uint8_t>(type);
  head.number = number;
  encode_to(frame, head);
  frame += body;
  auto checksum = crc32c(std::string_view{frame}.substr(checksum_bytes));
  std::memcpy(frame.data(), &checksum, sizeof checksum);
  return frame;
}

result<read_frame> read_snapshot_frame(file& f, const std::string& path, std::uint64_t offset,
                                       std::uint64_t size, std::uint32_t number) {
  const frame_in_file frame{f, path, offset};
  std::string bytes;
  const auto head = frame.read_head(size, bytes);
  if (!head) return head.error();
  bytes.resize(snapshot_frame_head_bytes + head->bytes);
  if (auto ok = frame.read(snapshot_frame_head_bytes, std::span{bytes}.last(head->bytes)); !ok)
    return ok.error();
  const auto type = frame.check(*head, crc32c(std::string_view{bytes}.substr(checksum_bytes)), number);
  if (!type) return type.error();
  return read_frame{*type, std::move(bytes)};
}

result<verified_frame> verify_snapshot_frame(file& f, const std::string& path, std::uint64_t offset,
                                             std::uint64_t size, std::uint32_t number) {
  const frame_in_file frame{f, path, offset};
  std::string piece;
  const auto head = frame.read_head(size, piece);
  if (!head) return head.error();
  auto checksum = crc32c(std::string_view{piece}.substr(checksum_bytes));
  const auto bytes = snapshot_frame_head_bytes + head->bytes;
  for (auto from = piece.size(); from < bytes; from += piece.size()) {
    piece.resize(std::min(verified_at_once, bytes - from));
    if (auto ok = frame.read(from, piece); !ok) return ok.error();
    checksum = crc32c(piece, checksum);
  }
  const auto type = frame.check(*head, checksum, number);
  if (!type) return type.error();
  return verified_frame{*type, offset + bytes};
}

} // namespace troupe::storage
