#pragma once

// Counts the keys of a range without visiting them all: a coarse order-statistic index beside the ordered
// map, whose B-tree has no subtree sizes.
//
// The map is divided into partitions of adjacent slots, and each knows how many of its keys exist. A count
// adds up the partitions inside the range, and walks the two at its edges. Overwriting a key costs nothing
// here. Not part of the replicated state. Not thread-safe.

#include "storage/state/btree_set.hpp"
#include "storage/state/existence_log.hpp"
#include "storage/state/key_space_key.hpp"

#include <cstdint>
#include <string_view>
#include <type_traits>
#include <vector>

namespace troupe::storage {

/// A node has seven slots. Reading them in turn takes a third less time than a binary search, in which each
/// cache miss waits for the one before.
struct compare_slots : compare_keys {
  using absl_btree_prefer_linear_node_search = std::true_type;
};
using key_set = absl::btree_set<key_slot, compare_slots>;

struct key_tally {
  std::uint64_t slots = 0; ///< also those of deleted keys that are still in the history
  std::uint64_t existing = 0;

  key_tally& operator+=(const key_tally& other) {
    slots += other.slots;
    existing += other.existing;
    return *this;
  }
};

class key_counts {
public:
  static constexpr std::size_t partition_slots_max = 1024;

  /// `keys` is empty, and outlives this.
  explicit key_counts(const key_set& keys);

  /// To be called for every change of the map but an overwrite, with +1, 0 or -1: whether the key's slot is
  /// inserted or erased, and whether revision `at` creates or deletes the key. The opposite call undoes it.
  /// An insertion may read the map, so its slot must be there and have its version.
  void changed(const key_probe& key, int slots, int existing, revision_t at);
  /// The same for a slot from a snapshot of revision `at`.
  void loaded(const key_probe& key, bool exists, revision_t at);

  /// The keys k with start <= k < end (empty end: no upper bound), by their newest versions.
  key_tally tally(std::string_view start, std::string_view end) const;

  /// For a walk over the keys that exist at `at` or now, which has come to `slot` and found none there: the
  /// slot to go on with, at most `last`. It lies behind the partitions that have only older deletions.
  using iterator = key_set::const_iterator;
  iterator skip_deleted(iterator slot, iterator last, revision_t at) const;
  /// Likewise towards `first`: the walk goes on before the result.
  iterator skip_deleted_back(iterator first, iterator slot, revision_t at) const;
  /// These cost a lookup, so a walk calls them only for one in so many slots.
  static constexpr std::size_t skip_period = 64;

  const key_set& keys() const { return keys_; }
  const existence_log& log() const { return log_; }
  std::size_t partitions() const { return partitions_.size(); }

private:
  struct partition {
    compact_key from; ///< it reaches to the next partition's
    key_tally tally;
    revision_t changed = {}; ///< no key of it was created or deleted later

    bool is_empty_since(revision_t at) const { return tally.existing == 0 && changed <= at; }
  };

  std::size_t partition_of(const key_probe& key) const;
  bool holds(std::size_t place, const key_probe& key) const;
  key_tally walk(std::string_view start, std::string_view end) const;
  void adjust(const key_probe& key, int slots, int existing, revision_t at);
  void split(std::size_t place);
  void merge_with_next(std::size_t place);

  const key_set& keys_;
  std::vector<partition> partitions_; ///< ascending; the first is from the empty key
  std::size_t recent_ = 0;            ///< of the last change: snapshots and imports bring keys in order
  existence_log log_;
};

} // namespace troupe::storage
