#include "base/checksum.hpp"
#include "base/entry_archive.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "storage/snapshots/snapshot_frame.hpp"
#include "storage/snapshots/snapshot_loader.hpp"

namespace troupe::storage {

struct snapshot_reader::impl {
  std::unique_ptr<file> in;
  snapshot_info info;
  std::uint64_t offset = 0;
  std::uint32_t frames = 0;
  std::uint32_t checksum = 0;
  bool ended = false;
  std::uint64_t file_bytes = 0;
  std::shared_ptr<value_pool> values; ///< fills the chunks
  std::shared_ptr<const void> hold;

  error corrupt(const char* why) const {
    return {errc::corrupt, info.path + ": " + why + " at offset " + std::to_string(offset)};
  }
  /// Reads the next frame. Adds its bytes to the checksum unless it is the foot.
  result<read_frame> next_frame() {
    auto frame = read_snapshot_frame(*in, info.path, offset, file_bytes, frames);
    if (!frame || frame->type == snapshot_frame::foot) return frame;
    checksum = crc32c(frame->bytes, checksum);
    offset += frame->bytes.size();
    ++frames;
    return frame;
  }
  result<void> check_foot(const read_frame& frame) {
    auto foot = decode<snapshot_foot>(frame.body(), info.path);
    if (!foot) return foot.error();
    if (foot->chunks + 1 != frames || foot->bytes != offset || foot->checksum != checksum)
      return corrupt("a footer that does not match the file");
    const auto end = offset + frame.bytes.size();
    return end == file_bytes ? result<void>{} : check_trailer(end);
  }
  /// A backup that came over etcd's protocol has zeros up to a whole sector, and a SHA-256. That one is not
  /// checked, since the foot covers the same bytes.
  result<void> check_trailer(std::uint64_t end) const {
    constexpr std::uint64_t sector_bytes = 512;
    constexpr std::uint64_t digest_bytes = 32;
    std::string padding((sector_bytes - end % sector_bytes) % sector_bytes, '?');
    if (file_bytes < end + padding.size() + digest_bytes)
      return corrupt("data after the footer, or a trailer that is cut short,");
    if (file_bytes > end + padding.size() + digest_bytes) return corrupt("data after the footer");
    if (auto count = in->read(end, padding.data(), padding.size()); !count) return count.error();
    if (padding.find_first_not_of('\0') != std::string::npos) return corrupt("data after the footer");
    return {};
  }
};

snapshot_reader::snapshot_reader(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
snapshot_reader::snapshot_reader(snapshot_reader&&) noexcept = default;
snapshot_reader& snapshot_reader::operator=(snapshot_reader&&) noexcept = default;
snapshot_reader::~snapshot_reader() = default;

const snapshot_info& snapshot_reader::info() const {
  return impl_->info;
}

result<snapshot_reader> snapshot_reader::open(file_system& fs, const std::string& path) {
  auto parts = std::make_unique<impl>();
  auto in = fs.open(path, open_mode::read);
  if (!in) return in.error();
  parts->in = std::move(*in);
  auto size = parts->in->size();
  if (!size) return size.error();
  parts->info.path = path;
  parts->info.bytes = parts->file_bytes = *size;
  auto head = parts->next_frame();
  if (!head) return head.error();
  parts->info.is_sparse = head->type == snapshot_frame::sparse_head;
  if (head->type != snapshot_frame::head && !parts->info.is_sparse) return parts->corrupt("no head");
  auto meta = decode<snapshot_meta>(head->body(), path);
  if (!meta) return meta.error();
  parts->info.meta = std::move(*meta);
  return snapshot_reader{std::move(parts)};
}

result<snapshot_reader> snapshot_reader::open_complete(file_system& fs, const std::string& path,
                                                       std::shared_ptr<value_pool> values) {
  auto reader = open(fs, path);
  if (!reader || !reader->info().is_sparse) return reader;
  auto& p = *reader->impl_;
  p.hold = values ? values->hold(p.info.meta.index) : nullptr;
  if (!p.hold) return error{errc::not_found, path + ": its values are gone"};
  const auto begin = std::tuple{p.offset, p.frames, p.checksum, p.ended};
  for (;;) {
    const auto body = reader->next();
    if (!body) return body.error();
    if (!*body) break;
    const auto chunk = sparse_chunk::decode(**body, path);
    if (!chunk) return chunk.error();
    p.info.bytes = p.info.bytes + chunk->filled_size() - (*body)->size();
  }
  std::tie(p.offset, p.frames, p.checksum, p.ended) = begin;
  p.values = std::move(values);
  return reader;
}

result<std::optional<std::string>> snapshot_reader::next() {
  auto& p = *impl_;
  if (p.ended) return std::optional<std::string>{};
  auto frame = p.next_frame();
  if (!frame) return frame.error();
  if (frame->type == snapshot_frame::chunk && p.values) {
    auto chunk = sparse_chunk::decode(frame->body(), p.info.path);
    auto filled = chunk ? std::move(*chunk).fill(p.values.get()) : chunk.error();
    if (!filled) return filled.error();
    return std::optional{*std::move(filled)};
  }
  if (frame->type == snapshot_frame::chunk) {
    frame->bytes.erase(0, snapshot_frame_head_bytes);
    return std::optional{std::move(frame->bytes)};
  }
  if (frame->type != snapshot_frame::foot) return p.corrupt("a second header");
  if (auto ok = p.check_foot(*frame); !ok) return ok.error();
  p.ended = true;
  return std::optional<std::string>{};
}

result<snapshot_info> verify_snapshot(file_system& fs, const std::string& path) {
  auto reader = snapshot_reader::open(fs, path);
  if (!reader) return reader.error();
  for (;;) {
    auto chunk = reader->next();
    if (!chunk) return chunk.error();
    if (!*chunk) return reader->info();
  }
}

result<state_machine> load_snapshot(file_system& fs, const std::string& path, feature_level known,
                                    std::shared_ptr<value_pool> values) {
  auto reader = snapshot_reader::open(fs, path);
  if (!reader) return reader.error();
  auto in_file = [&](error e) { return error{e.code, path + ": " + e.detail}; };
  const auto& info = reader->info();
  if (info.is_sparse && !(values && values->hold(info.meta.index)))
    return in_file({errc::foreign, "is no backup: it lacks the values, which its node keeps on disk. Use "
                                   "`troupe backup`, or `troupe recover` with the whole data directory"});
  snapshot_loader loader{info.meta, known, std::move(values)};
  for (;;) {
    auto chunk = reader->next();
    if (!chunk) return chunk.error();
    if (!*chunk) break;
    const auto part = info.is_sparse ? sparse_chunk::decode(**chunk, path) : sparse_chunk{std::move(**chunk)};
    if (!part) return part.error();
    if (auto ok = loader.add(part->bytes, part->holes); !ok) return in_file(ok.error());
  }
  auto state = loader.finish();
  if (!state) return in_file(state.error());
  return state;
}

} // namespace troupe::storage
