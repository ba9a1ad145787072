#pragma once

// The multi-version ordered map: the value of every key at every revision from compacted() to revision().
//
// An ordered map (B-tree) points to the newest version of each key, and each version points to the previous
// one. A version that replaces another is appended to a queue. Compaction removes the queue's front up to its
// revision and frees what each removed version replaced: its cost depends on the freed versions, not on the
// number of keys. (etcd scans its whole index instead.) Reads at an old revision skip the newer versions of a
// key.
//
// Not thread-safe. Never copied.

#include "base/result.hpp"
#include "command/query.hpp"
#include "storage/state/deletion_summary.hpp"
#include "storage/state/key_ends.hpp"
#include "storage/state/key_space_version.hpp"
#include "storage/state/write_orders.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

class key_counts;

/// Progress of a walk() through the kept versions.
struct history_position {
  std::string key;               ///< the last visited key
  const version* next = nullptr; ///< its next version; null: continue with the next key
  bool begun = false;
  bool done = false;
};

/// Returns whether to continue.
using version_visitor = std::function<bool(std::string_view key, const version& v)>;

class key_space {
public:
  key_space();
  key_space(const key_space&) = delete;
  key_space& operator=(const key_space&) = delete;
  ~key_space();

  revision_t revision() const { return revision_; }
  revision_t compacted() const { return compacted_; }
  std::uint64_t keys() const { return keys_; }
  /// As state_machine::logical_bytes.
  std::uint64_t bytes() const { return bytes_ + ends_.bytes() + orders_.bytes(); }
  /// The part of bytes() that compaction to revision() would free: versions that were overwritten or deleted.
  std::uint64_t history_bytes() const { return bytes_ - newest_bytes_ + orders_.bytes(); }
  /// Bytes that became history since the space was created or loaded, freed or not.
  std::uint64_t history_bytes_ever() const { return history_bytes() + freed_bytes_; }

  /// The newest version of the key; null if the key does not exist. Valid until the next write or compaction.
  const version* find(std::string_view key) const;
  /// As find(), without the writes that are not committed.
  const version* find_committed(std::string_view key) const;
  /// Reads at a revision that the caller has checked to be kept.
  std::optional<key_value> get(std::string_view key, revision_t at) const;
  end_mark end_at(std::string_view key, revision_t at) const;
  query_result range(const range_query& q, revision_t at) const;
  /// The keys of a range that exist now, with the writes that are not committed yet. It visits at most about
  /// two thousand. For older revisions: storage/state/range_count.hpp.
  std::uint64_t count(std::string_view start, std::string_view end) const;
  const key_counts& counts() const;
  /// Subtracts the keys that a range has at revision(), and their bytes, from what is left. Returns false, as
  /// soon as that is known, if there are more.
  bool fits(std::string_view start, std::string_view end, std::size_t& keys_left,
            std::size_t& bytes_left) const;

  /// Writes belong to revision() + 1 until commit() makes it the current revision. Writing a key twice in one
  /// revision replaces the version. Returns whether the key did not exist before.
  /// The lease of `end` must exist.
  bool put(std::string_view key, blob value, media_type type, end_mark end = {});
  /// Returns whether the key existed.
  bool erase(std::string_view key);
  /// Deletes the keys k with start <= k < end (empty end: no upper bound), and returns their number. Calls
  /// `before` for each while it still exists; that must not write. Also passes over deleted keys that are
  /// still in the history.
  using erase_visitor = std::function<void(std::string_view key, const version& newest)>;
  std::size_t erase_range(std::string_view start, std::string_view end, const erase_visitor& before);
  /// Removes the keys whose end is `from` or later and at most `to`, in the order of their ends, and returns
  /// their number: at most `keys_max`, and no more after `bytes_max` bytes of keys. Calls `before` as
  /// erase_range() does.
  std::size_t erase_ended(end_mark from, end_mark to, std::size_t keys_max, std::size_t bytes_max,
                          const erase_visitor& before);
  void commit() { ++revision_; }
  /// Precondition: all writes are committed.
  void skip_to(revision_t later) { revision_ = std::max(revision_, later); }
  /// Undoes the writes since the last commit(), with their expiries, counts and bytes. `written` has all
  /// their keys, and may have others and repetitions.
  void rollback(const std::vector<std::string_view>& written);

  /// The ends of the newest values, and the leases. A lease may only end after its keys.
  const key_ends& ends() const { return ends_; }
  key_ends& ends() { return ends_; }
  /// False: no version has an end, not even an old one.
  bool had_ends() const { return pool_.has_made_ending(); }

  const write_orders& orders() const { return orders_; }
  write_orders& orders() { return orders_; }

  /// Allows freeing the versions that only reads below `at` need. Clamped to [compacted(), revision()].
  void compact(revision_t at);
  /// After compact(at - 1): the changes of `at` stay for watchers, but the values that they replaced are
  /// neither read nor saved any more. Only a watch hub that is behind still gets them.
  void seal(revision_t at);
  /// The part of bytes() that those replaced values take until the next compaction.
  std::uint64_t sealed_bytes() const { return compacted_ < sealed_.at ? sealed_.bytes : 0; }
  revision_t oldest_readable() const { return std::max(compacted_, sealed_.at); }
  bool hides_values_replaced_at(revision_t at) const { return at == sealed_.hidden; }
  /// Frees about `work` versions; returns whether more can be freed now.
  bool free_some(std::size_t work);
  /// Of the deletions whose tombstones have been freed.
  const deletion_summary& deletions() const { return deletions_; }
  deletion_summary& deletions() { return deletions_; }
  /// Adds those of the other deletions that came after `after`, up to `last`. Visits about `work` versions,
  /// and returns the revision up to which it has come.
  revision_t add_deletions(deletion_summary& to, revision_t after, revision_t last, std::size_t work) const;
  /// If the range has too many versions to tell quickly, the bounds are those of all keys.
  write_bounds compacted_writes(std::string_view start, std::string_view end) const;
  /// For history_hold.
  void hold(revision_t at) { holds_.insert(at); }
  void release(revision_t at) { holds_.erase(holds_.find(at)); }

  /// The newest of the kept versions of a key, which may be a tombstone; null if there is none.
  const version* versions_of(std::string_view key) const;
  /// Keeps, beyond what compaction allows, the versions that reads from `floor` on need: a watcher has seen
  /// everything up to there. None: nobody watches.
  void keep_for_watchers(std::optional<revision_t> floor) {
    watch_floor_ = floor ? std::optional{std::max(*floor, kept_from())} : std::nullopt;
    hide_sealed();
  }
  /// False: revision() has deleted no key. A deletion that was rolled back counts too.
  bool newest_may_delete() const { return last_deletion_ && last_deletion_ >= revision_; }
  /// All changes after this revision are kept, for reads or for watchers.
  revision_t kept_from() const { return watch_floor_ ? std::min(compacted_, *watch_floor_) : compacted_; }

  /// Keeps all versions that reads from compacted() to revision() need. The result identifies the read view
  /// for close_read_view().
  revision_t open_read_view();
  void close_read_view(revision_t floor);
  std::size_t read_views() const { return read_view_floors_.size(); }
  /// The revision at which the last one was opened.
  revision_t last_read_view() const { return last_read_view_; }

  /// Largest number of keys without a visible version that one call of walk() skips.
  static constexpr std::size_t walk_skips_max = 16 * 1024;
  /// Visits the versions that reads from `from` to `to` can see: keys ascending, versions of a key from
  /// newest to oldest, without tombstones that do not end a value. Returns when the visitor returns false,
  /// after walk_skips_max, and at the end (position.done). Writes may happen between calls while a read view
  /// keeps the versions from `from` on.
  void walk(history_position& position, revision_t from, revision_t to, const version_visitor& visit) const;

  /// Restores an empty space: begin_load, every version in the order of walk(), finish_load. errc::corrupt
  /// for versions that walk() cannot have returned.
  result<void> begin_load(revision_t compacted, revision_t revision);
  /// `end`: of this version. Leases are granted before.
  result<void> load(std::string_view key, const version& v, end_mark end = {});
  result<void> finish_load();

private:
  struct index;
  /// What the last seal() has done.
  struct sealed_revision {
    revision_t at;
    revision_t hidden;       ///< the last `at` that the watchers have passed
    std::uint64_t bytes = 0; ///< of the values that were replaced at that revision
  };

  void hide_sealed() {
    if (!watch_floor_ || *watch_floor_ >= sealed_.at) sealed_.hidden = sealed_.at;
  }
  version* add(version*& newest, end_mark end);
  version* widen(version*& newest);
  void set(version* v, blob value);
  bool bury(std::string_view key, version*& newest, bool expired);
  void revert(std::string_view key);
  void drop(version* v);
  void forget(version* tombstone);
  bool free_replaced(revision_t floor, std::size_t work);
  result<void> check_loaded(bool same_key, const version& v, end_mark end) const;

  std::unique_ptr<index> index_;
  version_pool pool_;
  key_ends ends_;
  write_orders orders_;
  /// Versions that replaced another, by mod_revision; also those that widen() has emptied.
  std::deque<version*> replacing_;
  std::optional<revision_t> watch_floor_;
  std::vector<revision_t> read_view_floors_; ///< one per open read view
  std::multiset<revision_t> holds_;
  deletion_summary deletions_;
  revision_t last_read_view_;
  revision_t revision_;
  revision_t compacted_;
  sealed_revision sealed_;
  revision_t last_deletion_;
  std::uint64_t keys_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t newest_bytes_ = 0; ///< of the newest values, with their keys
  std::uint64_t freed_bytes_ = 0;  ///< by compaction
  version* last_loaded_ = nullptr;
};

} // namespace troupe::storage
