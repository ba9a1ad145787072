#pragma once

// The hashes that the storage actor computes in steps, between which writes and reads go on: at most one of
// the whole state for a comparison, and a few of the keys for clients.

#include "actors/answer_collector.hpp"
#include "actors/messages/storage_messages.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "storage/state/state_machine.hpp"

#include <deque>
#include <optional>

namespace troupe {

/// Belongs to the thread of the state machine, and sends no message itself.
class pending_hashes {
public:
  /// The most hashes of the keys that are under way. Each takes one of the storage::read_views_max views.
  static constexpr std::size_t key_hashes_max = 2;
  /// One step hashes about so many bytes, which takes about a third of a millisecond.
  static constexpr std::size_t step_bytes = std::size_t{64} << 10;

  /// Orders a hash of the whole state as it is when the entry `index` is applied, in place of any earlier
  /// order. If the machine has passed that entry, the result has no hash, and says why.
  void order(index_t index, storage::state_machine& machine);
  /// Begins the ordered hash if `index` is its entry. Call it after each entry is applied.
  void applied(index_t index, storage::state_machine& machine) {
    if (index == awaited_) begin(machine);
  }
  /// Begins a hash of the keys for a client; step() answers it. Answers at once without a hash if the
  /// revision is compacted or does not exist yet. Refuses it as overloaded beyond key_hashes_max, or if no
  /// read view is free.
  void add(const hash_keys& asked, storage::state_machine& machine, answer_collector& answers);
  /// Refuses all hashes of the keys, and ends the ordered hash with a result that says why. An order for an
  /// entry after `snapshot` stays. Call it before the snapshot with that index replaces the state.
  void abandon(index_t snapshot, answer_collector& answers);

  bool has_work() const { return state_ || !keys_.empty(); }
  /// Advances the hash of the state and the oldest hash of the keys by step_bytes each, and answers the
  /// client whose hash is done.
  void step(answer_collector& answers);
  /// Returns the result of the last order, once. Returns nothing while that is not done.
  std::optional<state_hashed> take_result() { return std::exchange(result_, std::nullopt); }

private:
  struct of_state {
    storage::state_hasher hasher;
    state_hashed result;
  };
  struct of_keys {
    storage::state_hasher hasher;
    hash_keys asked;
    key_hash result;
  };

  /// Opens a read view of the present state for the ordered hash. If none is free, the result says so.
  void begin(storage::state_machine& machine);

  index_t awaited_; ///< the entry at which the ordered hash begins; 0: no order waits
  std::optional<of_state> state_;
  std::optional<state_hashed> result_;
  std::deque<of_keys> keys_;
};

} // namespace troupe
