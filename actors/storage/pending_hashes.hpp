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

/// One owner, on the thread of the state machine; knows no actor.
class pending_hashes {
public:
  /// Each takes one of the storage::read_views_max views.
  static constexpr std::size_t key_hashes_max = 2;
  /// About a third of a millisecond.
  static constexpr std::size_t step_bytes = std::size_t{64} << 10;

  /// Replaces an earlier order.
  void order(index_t index, storage::state_machine& machine);
  /// Call after each entry.
  void applied(index_t index, storage::state_machine& machine) {
    if (index == awaited_) begin(machine);
  }
  void add(const hash_keys& asked, storage::state_machine& machine, answer_collector& answers);
  /// A snapshot is about to replace the state.
  void abandon(index_t snapshot, answer_collector& answers);

  bool has_work() const { return state_ || !keys_.empty(); }
  void step(answer_collector& answers);
  /// The answer to the last order, once.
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

  void begin(storage::state_machine& machine);

  index_t awaited_; ///< 0: none
  std::optional<of_state> state_;
  std::optional<state_hashed> result_;
  std::deque<of_keys> keys_;
};

} // namespace troupe
