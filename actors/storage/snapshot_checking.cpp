#include "actors/storage/snapshot_checking.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void snapshot_checking::verify_next(std::size_t bytes) {
  if (!kept_.newest()) return;
  const auto done = read_on(bytes);
  if (done) return;
  if (is_snapshot_damage(done.error()) || is_disk_in_doubt(done.error()))
    return kept_.read_failed(kept_.newest()->meta.index, done.error());
  spdlog::warn("snapshot: not verified: {}", done.error().detail);
}

result<void> snapshot_checking::read_on(std::size_t bytes) {
  if (!verified_) {
    auto opened = storage::snapshot_verifier::open(ctx_.files, kept_.newest()->path);
    if (!opened) return opened.error();
    verified_ = std::move(*opened);
  }
  if (auto intact = verified_->verify_next(bytes); !intact) return intact;
  if (verified_->is_done()) verified_.reset();
  return {};
}

} // namespace troupe
