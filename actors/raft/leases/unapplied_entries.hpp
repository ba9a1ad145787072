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

/// Pure; one owner. The consensus core bounds the bytes of the entries. An entry is decoded at most once, and
/// only if a renewal would otherwise have to wait for it.
class unapplied_entries {
public:
  /// A turn decodes entries until it has had so many bytes.
  static constexpr std::size_t turn_bytes = 2U << 20;

  /// These were given to the storage actor.
  void add(const std::vector<entry>& entries);
  /// Forgets the entries up to this one.
  void applied(index_t index);

  /// The last entry that was given to the storage actor.
  index_t last() const { return last_; }
  /// Whether it has all entries after `after`, up to last().
  bool begins_by(index_t after) const { return before_ <= after; }
  /// Decodes the entries up to this one. Returns false if that needs another turn.
  bool decode_upto(index_t index);
  void begin_turn() { decoded_in_turn_ = 0; }
  /// Returns an entry up to `upto` that could change the permissions of anyone, or this lease. `state` is
  /// null if the lease does not exist. Returns nothing if there is certainly none. Precondition:
  /// decode_upto(upto).
  std::optional<index_t> affecting(lease_id id, const storage::lease_change* state, index_t upto) const;

private:
  template <class T>
  using by_entry = std::vector<std::pair<T, index_t>>;
  /// What some consecutive entries may do.
  struct effects {
    index_t first;
    index_t last;
    by_entry<std::string> keys = {}; ///< that they write, ascending
    by_entry<key_ranges::range> ranges = {};
    by_entry<lease_id> leases = {};   ///< that they name, ascending; 0 stands for a grant without an id
    std::vector<index_t> of_all = {}; ///< These may affect every renewal.

    void add(const command& c, index_t index);
  };

  index_t before_; ///< All entries after this one are in `decoded_` or `encoded_`.
  index_t last_;
  std::deque<effects> decoded_;
  std::deque<std::pair<index_t, blob>> encoded_; ///< the commands after those
  std::size_t decoded_in_turn_ = 0;
};

} // namespace troupe
