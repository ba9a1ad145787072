#pragma once

// Counts the keys that a range had at an older revision, in bounded steps. It takes the count of now and
// undoes the creations and deletions since; or it walks the range, if that is shorter or they are no longer
// known. Not thread-safe.

#include "base/ids.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::storage {

class key_space;
class version;

class range_count {
public:
  /// A step of this much work takes a fraction of a millisecond.
  static constexpr std::size_t usual_work = 5'000;

  /// The keys k with start <= k < end (empty end: no upper bound) at revision `at`.
  range_count(const key_space& keys, std::string_view start, std::string_view end, revision_t at);

  /// Visits at most `work` changes or versions, and returns whether the count is complete. The key space may
  /// be written between calls. Precondition: it is the same one, and `at` can still be read.
  bool advance(const key_space& keys, std::size_t work);

  revision_t revision() const { return at_; }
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
  bool walks_ = false;
  /// The positions in the existence_log that are left to undo.
  std::uint64_t next_change_ = 0;
  std::uint64_t changes_end_ = 0;
  /// Of the key start_, if a step ended among its versions. It is newer than at_, so compaction leaves it.
  const version* next_version_ = nullptr;
};

/// The same in one step of any length. Also while a revision is being written.
std::uint64_t count_at(const key_space& keys, std::string_view start, std::string_view end, revision_t at);

} // namespace troupe::storage
