#include "storage/state/range_count.hpp"

#include "storage/state/key_counts.hpp"
#include "storage/state/key_space.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace troupe::storage {

namespace {

/// Whether this version tells if its key existed at `at`. A later value does if the key was created by then.
bool decides_existence(const version& v, revision_t at) {
  return v.mod_revision <= at || (!v.tombstone() && v.create_revision <= at);
}

} // namespace

range_count::range_count(const key_space& keys, std::string_view start, std::string_view end, revision_t at)
    : start_(start), end_(end), at_(at) {
  const auto now = keys.counts().tally(start, end);
  if (now.slots == 0) return;
  const auto& log = keys.counts().log();
  total_ = now.existing;
  slots_ = now.slots;
  next_change_ = log.first_after(at);
  changes_end_ = log.end();
  if (at < log.floor() || now.slots < changes_end_ - next_change_) begin_walk();
}

void range_count::begin_walk() {
  walks_ = true;
  total_ = 0;
}

bool range_count::advance(const key_space& keys, std::size_t work) {
  // Writes between the steps may have pushed the next change out of the log.
  if (!walks_ && next_change_ < changes_end_ && next_change_ < keys.counts().log().begin()) begin_walk();
  return walks_ ? walk(keys, work) : undo_changes(keys, work);
}

bool range_count::undo_changes(const key_space& keys, std::size_t work) {
  const auto& log = keys.counts().log();
  const key_probe start{start_};
  const key_probe end{end_};
  for (; next_change_ < changes_end_; ++next_change_) {
    if (work-- == 0) return false;
    const auto& change = log[next_change_];
    if (compare_keys{}(change.key, start) < 0 || (!end_.empty() && compare_keys{}(change.key, end) >= 0))
      continue;
    total_ = change.created ? total_ - 1 : total_ + 1; // may wrap around on the way
  }
  return true;
}

bool range_count::walk(const key_space& keys, std::size_t work) {
  const auto& map = keys.counts().keys();
  const auto last = end_.empty() ? map.end() : map.lower_bound(key_probe{end_});
  for (auto slot = map.lower_bound(key_probe{start_}); slot != last; ++slot) {
    const version* v = next_version_ ? std::exchange(next_version_, nullptr) : slot->newest;
    for (; v && !decides_existence(*v, at_) && work > 0; --work)
      v = v->older;
    const bool decided = !v || decides_existence(*v, at_);
    if (decided && v && !v->tombstone()) ++total_;
    if (decided && work > 1) {
      --work;
      continue;
    }
    start_ = slot->key.view();
    if (decided)
      start_ += '\0'; // the smallest key after it
    else
      next_version_ = v;
    return false;
  }
  return true;
}

std::optional<std::uint64_t> count_in_steps(const key_space& keys, key_span range, revision_t at,
                                            std::optional<range_count>& begun, work_budget& step) {
  if (!begun) {
    step.spend(work::of_count);
    if (at > keys.revision()) return keys.count(range.start, range.end);
    begun.emplace(keys, range.start, range.end, at);
  }
  const auto allowed = std::max<work_t>(step.left() / work::of_visit, 2);
  const auto visits = std::min(allowed, begun->visits_left());
  step.spend(visits * work::of_visit);
  if (!begun->advance(keys, static_cast<std::size_t>(allowed))) return std::nullopt;
  return std::exchange(begun, std::nullopt)->total();
}

std::uint64_t count_at(const key_space& keys, std::string_view start, std::string_view end, revision_t at) {
  range_count count{keys, start, end, at};
  count.advance(keys, std::numeric_limits<std::size_t>::max());
  return count.total();
}

} // namespace troupe::storage
