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

  /// The options and the gate have to live as long.
  long_changes(indexer_pointer self, const indexer_options& options, index_gate& gate)
      : self_(self), options_(options), gate_(gate) {}

  /// Call it from a change of these parts. The worker calls `work`, which may use only these parts and what
  /// it owns. Then the indexer calls `then`, while the parts are still its own.
  void run(const std::shared_ptr<search::catalog>& index, const search::part_set& parts,
           std::function<void(search::catalog&)> work, callback then);
  /// Calls the function when it is the next to be given the worker, which may be at once. It may then ask the
  /// gate for a change. That way its parts stay open to searches while the worker is busy with others.
  void in_turn(callback begin);
  /// Calls the function when the worker has no part, which may be at once. It may read all engines.
  void when_idle(callback read);
  bool is_idle() const { return running_ == 0; }
  /// How many functions wait in when_idle().
  std::size_t readers() const { return readers_.size(); }

private:
  void proceed();

  indexer_pointer self_;
  const indexer_options& options_;
  index_gate& gate_;
  side_worker_actor worker_; ///< null until it is first needed
  /// The jobs that the worker has. There are several only if the gate has kept one of them waiting.
  std::size_t running_ = 0;
  std::deque<callback> readers_;
  std::deque<callback> turns_; ///< at most one step and one merge for each collection
  bool is_proceeding_ = false;
};

} // namespace troupe
