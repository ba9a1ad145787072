#pragma once

// The keys that the newest log entries changed, for indexes that follow the key space. Not part of the
// replicated state; the feed of a node that restored a snapshot begins empty.
//
// It stores keys without values: 40 bytes per change, and the bytes of keys longer than 23. Not thread-safe.

#include "base/ids.hpp"
#include "command/collection_table.hpp"
#include "storage/state/key_space_key.hpp"

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

class change_feed {
public:
  /// One entry changes at most limits::operations_max keys that it names, which have at most
  /// limits::command_bytes_max bytes, and those of the ranges that it deletes. Both bounds are larger, so the
  /// newest entry is always complete.
  static constexpr std::size_t records_max = 512 * 1024;
  static constexpr std::size_t bytes_max = 32 * 1024 * 1024;

  struct record {
    index_t index;
    /// The revision of the key space after this change; for the last change of an entry, after the entry.
    revision_t revision;
    compact_key key;
  };

  /// Contains no changes of entries up to `begin`, after which the key space had this revision.
  explicit change_feed(index_t begin = {}, revision_t revision = {})
      : begin_(begin), floor_(begin), indexed_floor_(begin), revision_floor_(revision) {}

  /// Beyond so many keys both bounds grow in proportion, as the time to build an index does. The changes
  /// during a build must fit, or it begins again without end.
  static constexpr std::size_t keys_within_bounds = 4 * records_max;

  /// Neither the index nor the revision may decrease. `keys`: how many the key space has.
  void add(index_t index, revision_t revision, std::string_view key, std::size_t keys = 0);

  /// Call it when the collections have changed.
  void use(const collection_table& collections);
  index_t collections_version() const { return collections_version_; }
  /// The keys of the collections that are not indexed.
  const key_ranges& unindexed() const { return unindexed_; }

  /// The keys with this prefix no longer take the vectors of the cluster's model from clients.
  void add_drop(index_t index, const std::string& prefix);
  /// Those prefixes, for the entries in (after, upto]. Each counts for its last entry only.
  std::vector<std::string> drops_between(index_t after, index_t upto) const;

  /// The entry of the snapshot from which the state was loaded; 0: there was none.
  index_t begin() const { return begin_; }
  /// Every change after this index is in the feed.
  index_t floor() const { return floor_; }
  /// So is every change after this one, apart from those of unindexed().
  index_t indexed_floor() const { return indexed_floor_; }
  using position = std::deque<record>::const_iterator;
  /// The first change after this index. Valid until the next add.
  position first_after(index_t after) const;
  /// Every change after this revision is in the feed.
  revision_t revision_floor() const { return revision_floor_; }
  /// The first change after this revision.
  position first_after(revision_t after) const;
  position end() const { return records_.end(); }
  /// The size that bytes_max limits.
  std::size_t bytes() const { return bytes_; }

private:
  static std::size_t charge(const record& r);

  std::deque<record> records_;
  std::map<std::string, index_t> drops_; ///< at most one for each change of a collection after the floor
  std::size_t bytes_ = 0;
  index_t begin_;
  index_t floor_;
  index_t indexed_floor_;
  revision_t revision_floor_;
  key_ranges unindexed_;
  index_t collections_version_;
};

} // namespace troupe::storage
