#pragma once

// Changes of the index that may take long, such as a step of an import or one large value. The index worker
// makes them on a thread of its own. Meanwhile the indexer lets the searches of other collections in, and
// indexes their small changes by itself.

#include "actors/messages/side_worker_messages.hpp"
#include "actors/search/index_gate.hpp"
#include "actors/search/indexer_actor.hpp"

namespace troupe {

/// Belongs to the indexer.
class long_changes {
public:
  using callback = std::function<void()>;

  /// The options and the gate must outlive this object. `run_gate` runs the gate's actions.
  long_changes(indexer_pointer self, const indexer_options& options, index_gate& gate, callback run_gate)
      : self_(self), options_(options), gate_(gate), run_gate_(std::move(run_gate)) {}

  /// Has the index worker call `work`, which may use only these parts and what it owns. Afterwards the
  /// indexer calls `then`, before the gate lets anyone else into the parts. Call it from a change of these
  /// parts. If `work` throws unreadable_value, the supervisor stops the node.
  void run(const std::shared_ptr<search::catalog>& index, const search::part_set& parts,
           std::function<void(search::catalog&)> work, callback then);
  /// Calls `begin` when the worker is idle and the earlier callers have had their turn, which may be at once.
  /// `begin` may then ask the gate for a change. That way its parts stay open to searches while the worker is
  /// busy with others.
  void in_turn(callback begin);
  /// Calls `read` when the worker has no part, which may be at once. It may read all engines, and comes
  /// before the functions of in_turn().
  void when_idle(callback read);
  bool is_idle() const { return running_ == 0; }
  /// Returns how many functions wait in when_idle().
  std::size_t readers() const { return readers_.size(); }

private:
  /// Calls the functions that wait in in_turn(), oldest first, as long as the worker is idle.
  void proceed();

  indexer_pointer self_;
  const indexer_options& options_;
  index_gate& gate_;
  callback run_gate_;
  side_worker_actor worker_; ///< null until it is first needed
  /// The number of jobs that the worker has. There are several only if the gate has kept one of them waiting.
  std::size_t running_ = 0;
  std::deque<callback> readers_;
  std::deque<callback> turns_; ///< at most one step and one merge for each collection
  bool is_proceeding_ = false;
};

} // namespace troupe
