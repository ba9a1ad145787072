#include "actors/storage/value_upkeep.hpp"

#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void value_upkeep::tend(bool disk_full) {
  const auto done = ctx_.memory->values->tend(disk_full);
  if (done) return;
  const auto& why = done.error();
  if (why.code != errc::disk_full) return ctx_.out.send(fatal_failure{code_of_failure(why), why.detail});
  if (!disk_full)
    spdlog::error("values: {}{}", lacks_disk_space(why) ? "the disk is full: " : "", why.detail);
  ctx_.out.send(snapshot_report{.meta = {}, .why_not = {}, .disk_full = true, .is_about_values = true});
}

void value_upkeep::verify_next(std::size_t bytes) {
  const auto intact = ctx_.memory->values->verify(bytes);
  if (intact) return;
  if (!is_disk_in_doubt(intact.error()))
    return spdlog::warn("values: not verified: {}", intact.error().detail);
  spdlog::error(
      "values: DAMAGED; take a backup before this node stops, check the disk, and replace the node: {}",
      intact.error().detail);
}

} // namespace troupe
