#pragma once

// Counts the keys that a range had at an older revision, in bounded steps. It takes the count of now and
// undoes the creations and deletions since; or it walks the range, if that is shorter or they are no longer
// known. Not thread-safe.

#include "base/ids.hpp"
#include "storage/state/work.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::storage {

class key_space;
class version;

class range_count {
public:
  /// The keys k with start <= k < end (empty end: no upper bound) at revision `at`.
  range_count(const key_space& keys, std::string_view start, std::string_view end, revision_t at);

  /// Visits at most `work` changes or versions, and returns whether the count is complete. The key space may
  /// be written between calls. Precondition: it is the same one, and `at` can still be read.
  bool advance(const key_space& keys, std::size_t work);

  revision_t revision() const { return at_; }
  /// Estimates how many changes or keys are left to visit.
  work_t visits_left() const { return static_cast<work_t>(walks_ ? slots_ : changes_end_ - next_change_); }
  /// When the count is complete.
  std::uint64_t total() const { return total_; }

private:
  bool undo_changes(const key_space& keys, std::size_t work);
  bool walk(const key_space& keys, std::size_t work);
  void begin_walk();

  std::string start_; ///< of what is left to walk
  std::string end_;
  revision_t at_;
  std::uint64_t total_ = 0;
  std::uint64_t slots_ = 0; ///< that the range had in the ordered map when the count began
  bool walks_ = false;
  /// The positions in the existence_log that are left to undo.
  std::uint64_t next_change_ = 0;
  std::uint64_t changes_end_ = 0;
  /// Of the key start_, if a step ended among its versions. It is newer than at_, so compaction leaves it.
  const version* next_version_ = nullptr;
};

/// Takes one step of a count, whose progress is kept in `begun`, and returns its total after the last. A
/// revision after the newest stands for the one that is being written.
std::optional<std::uint64_t> count_in_steps(const key_space& keys, key_span range, revision_t at,
                                            std::optional<range_count>& begun, work_budget& step);

/// The same in one step of any length. Also while a revision is being written.
std::uint64_t count_at(const key_space& keys, std::string_view start, std::string_view end, revision_t at);

} // namespace troupe::storage
