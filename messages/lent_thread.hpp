#pragma once

// Lets the receivers of light messages take their turns on the thread of the sender, because waking another
// thread costs more than a small read or search (docs/internals/decisions/0031).

#include <caf/scoped_execution_unit.hpp>

#include <functional>
#include <utility>
#include <vector>

namespace troupe {

/// The execution unit of a thread that offers this. Only that thread may use it. Whether a receiver accepts
/// is decided in node/borrowing_actor.hpp; all others run where they always do.
class lent_thread final : public caf::scoped_execution_unit {
public:
  using scoped_execution_unit::scoped_execution_unit;

  /// Queues the turn of an actor, which nobody else runs until then.
  void add_turn(std::function<void()> turn) { turns_.push_back(std::move(turn)); }
  bool has_turns() const { return !turns_.empty(); }
  /// Takes the queued turns, and those that they add. Call it after sending a message that may be light.
  void take_turns() {
    for (std::size_t next = 0; next < turns_.size(); ++next)
      std::exchange(turns_[next], nullptr)();
    turns_.clear();
  }

private:
  std::vector<std::function<void()>> turns_;
};

} // namespace troupe
