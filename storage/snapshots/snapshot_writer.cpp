#include "base/checksum.hpp"
#include "base/entry_archive.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "storage/snapshots/snapshot_frame.hpp"
#include "storage/snapshots/snapshot_unfinished.hpp"

namespace troupe::storage {

struct snapshot_writer::impl {
  unfinished_file out;
  snapshot_meta meta;
  bool is_sparse;
  std::uint32_t frames = 0;
  std::uint32_t checksum = 0;

  result<void> append(snapshot_frame type, std::string_view body) {
    auto frame = make_snapshot_frame(type, frames, body);
    if (auto ok = out.append(frame); !ok) return ok;
    checksum = crc32c(frame, checksum);
    ++frames;
    return {};
  }
};

snapshot_writer::snapshot_writer(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
snapshot_writer::snapshot_writer(snapshot_writer&&) noexcept = default;
snapshot_writer& snapshot_writer::operator=(snapshot_writer&&) noexcept = default;
snapshot_writer::~snapshot_writer() = default;

result<snapshot_writer> snapshot_writer::begin(file_system& fs, const std::string& folder,
                                               const snapshot_meta& meta, bool is_sparse) {
  auto out = unfinished_file::begin(fs, folder, snapshot_name(meta.index, meta.term, is_sparse));
  if (!out) return out.error();
  return write_head(std::make_unique<impl>(impl{std::move(*out), meta, is_sparse}));
}

result<snapshot_writer> snapshot_writer::begin_backup(file_system& fs, const std::string& folder,
                                                      const std::string& name, const snapshot_meta& meta) {
  auto out = unfinished_file::begin(fs, folder, name, ".unfinished");
  if (!out) return out.error();
  return write_head(std::make_unique<impl>(impl{std::move(*out), meta, false}));
}

result<snapshot_writer> snapshot_writer::write_head(std::unique_ptr<impl> parts) {
  const auto type = parts->is_sparse ? snapshot_frame::sparse_head : snapshot_frame::head;
  if (auto ok = parts->append(type, encode(parts->meta)); !ok) return ok.error();
  return snapshot_writer{std::move(parts)};
}

result<void> snapshot_writer::append(std::string_view chunk) {
  if (chunk.size() > snapshot_chunk_bytes_max)
    return error{errc::too_large, "a snapshot chunk of " + std::to_string(chunk.size()) + " bytes"};
  if (chunk.empty()) return {};
  return impl_->append(snapshot_frame::chunk, chunk);
}

result<snapshot_info> snapshot_writer::finish() {
  snapshot_foot foot{impl_->frames - 1u, impl_->out.size(), impl_->checksum};
  if (auto ok = impl_->append(snapshot_frame::foot, encode(foot)); !ok) return ok.error();
  if (auto ok = impl_->out.publish(); !ok) return ok.error();
  return snapshot_info{std::move(impl_->meta), impl_->out.final_path(), impl_->out.size(), impl_->is_sparse};
}

} // namespace troupe::storage
