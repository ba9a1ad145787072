#pragma once

// The changes of one collection that wait to be indexed, in groups. A group has all changes of that
// collection between two moments at which the key space was read, so it never has half of a transaction.

#include "actors/search/lost_ranges.hpp"

#include <absl/container/btree_set.h>

#include <deque>
#include <functional>
#include <vector>

namespace troupe {

/// Pure; one owner.
class change_queue {
public:
  /// Whoever gives it with some changes learns from its end that they have left the queue.
  using ticket = std::shared_ptr<const void>;

  bool empty() const { return groups_.empty(); }
  /// The sum of key_change::cost().
  std::size_t bytes() const { return bytes_; }
  /// The log index of the newest group of which a change was taken.
  index_t begun() const { return begun_; }

  /// Adds to the open group, in place of an earlier change of the key.
  void add(storage::key_change change, const earlier_progress& before, const ticket& of = {});
  /// Closes the open group, which has all changes up to this entry now. It is joined with the one before if
  /// that is small, has not begun, and ends after `kept_border`. So a key that is written again and again is
  /// indexed once.
  void close(index_t upto, index_t kept_border);

  /// Whether the first group is closed, and ends at this entry or before.
  bool has_group_upto(index_t limit) const;
  /// Takes about so many bytes of the first group, and at least one change. Precondition: it is closed.
  std::vector<storage::key_change> take(std::size_t bytes_max);
  /// Whether changes of the first group have been taken.
  bool is_within_group() const { return !empty() && groups_.front().has_begun; }

  /// Returns how far the index is for those of these keys that have changes here.
  earlier_progress progress_of(const key_ranges& keys) const;
  earlier_progress progress() const;
  /// Calls use(change, before) for each change, and removes those for which it returns true.
  void remove_if(const std::function<bool(const storage::key_change&, const earlier_progress&)>& use);
  /// Calls use(first, last, before) for each run of keys of each group. The run that begins with a key has
  /// the keys before end_of(key), or all if that is empty.
  void each_run(
      const std::function<std::string(std::string_view)>& end_of,
      const std::function<void(const std::string&, const std::string&, const earlier_progress&)>& use) const;
  /// Removes all changes at once. They are freed with the returned owners, of which each group has one.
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
    std::optional<index_t> upto = {}; ///< none: it is open
    absl::btree_set<storage::key_change, by_key> changes = {};
    std::vector<ticket> tickets = {};
    bool has_begun = false;

    bool has_any(const key_ranges& keys) const;
  };

  void insert(group& into, storage::key_change change);

  std::deque<group> groups_;
  std::size_t bytes_ = 0;
  index_t begun_;
};

} // namespace troupe
