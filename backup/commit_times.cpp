#include "backup/commit_times.hpp"

#include <algorithm>

namespace troupe::backup {

void commit_times::add(index_t first, index_t last, std::int64_t unix_ms) {
  if (!runs_.empty() && runs_.back().unix_ms == unix_ms && runs_.back().last + 1 == first) {
    runs_.back().last = last;
    return;
  }
  if (runs_.size() == runs_max) thin_out();
  runs_.push_back({first, last, unix_ms});
}

/// Joins neighbours within the shortest time that frees a quarter, so all times keep about one precision.
void commit_times::thin_out() {
  for (std::int64_t step_ms = 2; runs_.size() > runs_max / 4 * 3; step_ms *= 2) {
    auto kept = runs_.begin();
    for (auto next = kept + 1; next != runs_.end(); ++next) {
      if (next->unix_ms / step_ms == kept->unix_ms / step_ms)
        *kept = {kept->first, next->last, next->unix_ms};
      else
        *++kept = *next;
    }
    runs_.erase(kept + 1, runs_.end());
  }
}

std::optional<std::int64_t> commit_times::of(index_t index) const {
  const auto found = std::ranges::lower_bound(runs_, index, {}, &run::last);
  return found != runs_.end() && found->first <= index ? std::optional{found->unix_ms} : std::nullopt;
}

void commit_times::forget_until(index_t last) {
  while (!runs_.empty() && runs_.front().last <= last)
    runs_.pop_front();
}

} // namespace troupe::backup
