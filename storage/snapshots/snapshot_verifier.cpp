#include "storage/snapshots/snapshot_verifier.hpp"

#include "storage/snapshots/snapshot_frame.hpp"

namespace troupe::storage {

result<snapshot_verifier> snapshot_verifier::open(file_system& fs, const std::string& path) {
  auto f = fs.open(path, open_mode::read);
  if (!f) return f.error();
  auto reader = snapshot_reader::open(fs, path);
  if (!reader) return reader.error();
  return snapshot_verifier{std::move(*f), reader->info()};
}

result<void> snapshot_verifier::verify_next(std::size_t bytes) {
  for (const auto begin = offset_; !is_done() && offset_ - begin < bytes; ++number_) {
    const auto frame = verify_snapshot_frame(*file_, info_.path, offset_, info_.bytes, number_);
    if (!frame) return frame.error();
    if ((frame->type == snapshot_frame::foot) != (frame->end == info_.bytes))
      return error{errc::corrupt,
                   info_.path + ": does not end with its footer, at offset " + std::to_string(frame->end)};
    offset_ = frame->end;
  }
  return {};
}

} // namespace troupe::storage
