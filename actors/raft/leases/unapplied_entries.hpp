#pragma once

// The entries that are committed and not applied yet, and which of them could affect a lease.

#include "base/entry.hpp"
#include "command/command.hpp"
#include "storage/state/key_ends.hpp"

#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

/// Does no I/O, and is not thread-safe. The consensus core bounds the bytes of the entries. An entry is
/// decoded at most once, and only if a renewal would otherwise have to wait for it.
class unapplied_entries {
public:
  /// decode_upto() begins no further entry once it has decoded so many bytes since begin_turn().
  static constexpr std::size_t turn_bytes = 2U << 20;

  /// Records entries that were given to the storage actor; there must be at least one. If they begin later
  /// than right after last(), a snapshot has covered the gap, and all earlier entries are forgotten.
  void add(const std::vector<entry>& entries);
  /// Forgets the entries up to this one.
  void applied(index_t index);

  /// Returns the index of the last entry that was given to the storage actor, or that is applied if that is
  /// later.
  index_t last() const { return last_; }
  /// Returns whether it has all entries after `after`, up to last().
  bool begins_by(index_t after) const { return before_ <= after; }
  /// Decodes the entries up to `index`. Returns false if turn_bytes did not suffice, and it has to be called
  /// again after begin_turn().
  bool decode_upto(index_t index);
  void begin_turn() { decoded_in_turn_ = 0; }
  /// Returns the index of an unapplied entry up to `upto` that could change the lease `id`, its keys, or
  /// anyone's permissions. Returns nothing if there is certainly none. `state` is the lease as last applied,
  /// or null if it does not exist. Precondition: decode_upto(upto) has returned true.
  std::optional<index_t> affecting(lease_id id, const storage::lease_change* state, index_t upto) const;

private:
  /// Pairs of a value and the index of the entry that names it.
  template <class T>
  using by_entry = std::vector<std::pair<T, index_t>>;
  /// What the entries from `first` to `last` may change.
  struct effects {
    index_t first;
    index_t last;
    by_entry<std::string> keys = {};         ///< the single keys that they write, ascending
    by_entry<key_ranges::range> ranges = {}; ///< the key ranges that they write
    by_entry<lease_id> leases = {}; ///< the leases that they name, ascending; 0: a grant without an id
    /// The entries that may affect every renewal: changes of access control, and those that cannot be
    /// decoded.
    std::vector<index_t> of_all = {};

    /// Adds what `c`, the command of the entry `index` or a piece of it, may change. The caller sorts the
    /// lists.
    void add(const command& c, index_t index);
  };

  index_t before_; ///< All entries after this one are in `decoded_` or `encoded_`.
  index_t last_;
  std::deque<effects> decoded_;
  std::deque<std::pair<index_t, blob>> encoded_; ///< the commands after those in `decoded_`
  std::size_t decoded_in_turn_ = 0;
};

} // namespace troupe
