#pragma once

// The changes of one collection that wait to be indexed, in groups. A group has all changes of that
// collection between two moments at which the key space was read, so it never has half of a transaction.

#include "actors/search/lost_ranges.hpp"

#include <absl/container/btree_set.h>

#include <deque>
#include <functional>
#include <vector>

namespace troupe {

/// Does no I/O, and has one owner. Only the last group can be open, which means that it still accepts
/// changes. A group has at most one change for each key.
class change_queue {
public:
  /// Tells the caller of add() when its changes have left the queue. A group holds its tickets until it is
  /// removed, so the caller keeps a weak pointer and sees it expire.
  using ticket = std::shared_ptr<const void>;

  bool empty() const { return groups_.empty(); }
  /// Returns the sum of key_change::cost() of all queued changes.
  std::size_t bytes() const { return bytes_; }
  /// Returns the log index at which the newest group ends from which take() has taken a change; 0 if none.
  index_t begun() const { return begun_; }

  /// Adds a change to the open group, where it replaces an earlier change of the same key. Opens a group if
  /// none is open. `before` is the progress of the index without this change; a group keeps the oldest one.
  /// The group also holds the ticket `of`, unless that is null.
  void add(storage::key_change change, const earlier_progress& before, const ticket& of = {});
  /// Closes the open group, which now has all changes up to the log index `upto`. Does nothing if no group is
  /// open. Merges the group into the previous one if both are small, and the previous one has not begun and
  /// ends after `kept_border`. So a key that is written again and again is indexed once, and a search that
  /// waits for the state at `kept_border` still gets it.
  void close(index_t upto, index_t kept_border);

  /// Returns whether the first group is closed, and ends at the log index `limit` or before.
  bool has_group_upto(index_t limit) const;
  /// Removes and returns changes of the first group, in key order, until they cost `bytes_max` or the group
  /// ends. Takes at least one change. Precondition: there is a first group, and it is closed.
  std::vector<storage::key_change> take(std::size_t bytes_max);
  /// Returns whether take() has taken some changes of the first group, but not all.
  bool is_within_group() const { return !empty() && groups_.front().has_begun; }

  /// Returns the oldest `before` of the groups that change one of these keys, which is how far the index is
  /// for them. Returns null if no such change is queued.
  earlier_progress progress_of(const key_ranges& keys) const;
  /// Returns the oldest `before` of all groups, or null if the queue is empty.
  earlier_progress progress() const;
  /// Calls use(change, before) for each change, and removes those for which it returns true. Groups that
  /// become empty are removed too.
  void remove_if(const std::function<bool(const storage::key_change&, const earlier_progress&)>& use);
  /// Divides the keys of each group into consecutive runs, and calls use(first, last, before) with the first
  /// and last key of each run. The run that begins with a key has the keys before end_of(key), or all
  /// remaining ones if that is empty. Precondition: end_of(key) is empty or greater than the key.
  void each_run(
      const std::function<std::string(std::string_view)>& end_of,
      const std::function<void(const std::string&, const std::string&, const earlier_progress&)>& use) const;
  /// Empties the queue without freeing its changes. Returns one owner for the changes of each group, so that
  /// the caller can free them a group at a time. The tickets are dropped at once, and begun() stays.
  std::vector<std::shared_ptr<const void>> release();

private:
  /// A larger group is joined with no other, because the searches of its keys wait until it is complete.
  static constexpr std::size_t joined_changes_max = 2'048;

  struct by_key {
    using is_transparent = void;
    static std::string_view key_of(std::string_view key) { return key; }
    static std::string_view key_of(const storage::key_change& change) { return change.key; }
    bool operator()(const auto& a, const auto& b) const { return key_of(a) < key_of(b); }
  };
  struct group {
    earlier_progress before;
    std::optional<index_t> upto = {}; ///< the log index at which it ends; none: it is open
    absl::btree_set<storage::key_change, by_key> changes = {};
    std::vector<ticket> tickets = {};
    bool has_begun = false; ///< take() has taken some of its changes

    /// Returns whether the group has a change of one of these keys.
    bool has_any(const key_ranges& keys) const;
  };

  /// Puts a change into a group, in place of an earlier change of its key, and updates `bytes_`.
  void insert(group& into, storage::key_change change);

  std::deque<group> groups_;
  std::size_t bytes_ = 0;
  index_t begun_;
};

} // namespace troupe
