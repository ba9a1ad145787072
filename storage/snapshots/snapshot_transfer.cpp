// Sending and receiving whole snapshot files.

#include "base/assert.hpp"
#include "base/checksum.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "storage/snapshots/snapshot_frame.hpp"
#include "storage/snapshots/snapshot_unfinished.hpp"
#include "storage/snapshots/sparse_chunk.hpp"

#include <algorithm>

namespace troupe::storage {

result<snapshot_source> snapshot_source::open(file_system& fs, const std::string& path,
                                              std::shared_ptr<value_pool> values) {
  // Open the file before reading its head. If the file is replaced in between, the head is that of the newer
  // file; the receiver verifies the whole file and detects the difference.
  auto f = fs.open(path, open_mode::read);
  if (!f) return f.error();
  const auto file_bytes = (*f)->size();
  if (!file_bytes) return file_bytes.error();
  auto reader = snapshot_reader::open_complete(fs, path, values);
  if (!reader) return reader.error();
  snapshot_source source{std::move(*f), reader->info()};
  source.file_bytes_ = *file_bytes;
  if (source.info_.is_sparse) source.hold_ = values->hold(source.info_.meta.index);
  source.values_ = std::move(values);
  return source;
}

result<std::string> snapshot_source::read(std::uint64_t offset, std::size_t bytes_max) {
  std::string bytes;
  while (offset < info_.bytes && bytes.size() < bytes_max) {
    if (auto loaded = load_frame_at(offset); !loaded) return loaded.error();
    const auto part = std::string_view{frame_}.substr(offset - frame_start_, bytes_max - bytes.size());
    bytes += part;
    offset += part.size();
  }
  return bytes;
}

/// Only the frames before it tell where a frame begins, so unknown ones are read on the way.
result<void> snapshot_source::load_frame_at(std::uint64_t offset) {
  while (offset < frame_start_ || offset - frame_start_ >= frame_.size()) {
    const auto start = std::prev(std::ranges::upper_bound(starts_, offset, {}, &frame_start::offset));
    const auto number = static_cast<std::uint32_t>(start - starts_.begin());
    auto frame = read_snapshot_frame(*file_, info_.path, start->in_file, file_bytes_, number);
    if (!frame) return frame.error();
    const auto end = start->in_file + frame->bytes.size();
    if ((frame->type == snapshot_frame::foot) != (end == file_bytes_))
      return error{errc::corrupt,
                   info_.path + ": does not end with its footer, at offset " + std::to_string(end)};
    auto bytes = info_.is_sparse ? completed(*frame, number) : std::move(frame->bytes);
    if (!bytes) return bytes.error();
    frame_ = *std::move(bytes);
    frame_start_ = start->offset;
    if (end > starts_.back().in_file)
      starts_.push_back(
          {frame_start_ + frame_.size(), end, info_.is_sparse ? crc32c(frame_, start->checksum) : 0});
  }
  return {};
}

result<std::string> snapshot_source::completed(const read_frame& frame, std::uint32_t number) const {
  if (number == 0) return make_snapshot_frame(snapshot_frame::head, number, frame.body());
  if (const auto& start = starts_[number]; frame.type == snapshot_frame::foot)
    return make_snapshot_frame(frame.type, number,
                               encode(snapshot_foot{number - 1, start.offset, start.checksum}));
  auto chunk = sparse_chunk::decode(frame.body(), info_.path);
  const auto filled = chunk ? std::move(*chunk).fill(values_.get()) : chunk.error();
  if (!filled) return filled.error();
  return make_snapshot_frame(frame.type, number, *filled);
}

struct snapshot_sink::impl {
  file_system* fs;
  unfinished_file out;
  std::optional<snapshot_meta> announced;
};

snapshot_sink::snapshot_sink(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
snapshot_sink::snapshot_sink(snapshot_sink&&) noexcept = default;
snapshot_sink& snapshot_sink::operator=(snapshot_sink&&) noexcept = default;
snapshot_sink::~snapshot_sink() = default;

result<snapshot_sink> snapshot_sink::begin(file_system& fs, const std::string& folder,
                                           const snapshot_meta& meta) {
  auto out = unfinished_file::begin(fs, folder, snapshot_name(meta.index, meta.term));
  if (!out) return out.error();
  return snapshot_sink{std::make_unique<impl>(impl{&fs, std::move(*out), meta})};
}

result<snapshot_sink> snapshot_sink::begin_backup(file_system& fs, const std::string& folder,
                                                  const std::string& name, std::string_view suffix) {
  auto out = unfinished_file::begin(fs, folder, name, suffix);
  if (!out) return out.error();
  return snapshot_sink{std::make_unique<impl>(impl{&fs, std::move(*out), std::nullopt})};
}

std::uint64_t snapshot_sink::offset() const {
  return impl_->out.size();
}

result<void> snapshot_sink::write(std::uint64_t at, std::string_view bytes) {
  if (at != offset())
    return error{errc::invalid_argument, impl_->out.final_path() + ": bytes for offset " +
                                             std::to_string(at) + " where " + std::to_string(offset()) +
                                             " is next"};
  return impl_->out.append(bytes);
}

result<snapshot_info> snapshot_sink::finish() {
  auto info = verify_snapshot(*impl_->fs, impl_->out.temporary_path());
  if (!info) return info;
  if (impl_->announced && info->meta != *impl_->announced)
    return error{errc::corrupt, impl_->out.final_path() + ": the sender announced another snapshot"};
  if (auto ok = impl_->out.publish(); !ok) return ok.error();
  info->path = impl_->out.final_path();
  return info;
}

} // namespace troupe::storage
