#pragma once

#include "command/query.hpp"

#include <memory>

namespace troupe::storage {

class key_space;
class state_machine;

/// Keeps one revision readable while it exists, even if the history is compacted beyond it. Like a read view,
/// it may outlive its state machine and belongs to that machine's thread; but it costs nothing to make.
class history_hold {
public:
  /// Precondition: the machine can read this revision.
  history_hold(const state_machine& machine, revision_t held);
  /// Holds the same revision of the same state, even if its machine has another state by now.
  history_hold(const history_hold& other);
  history_hold& operator=(const history_hold&) = delete;
  ~history_hold();

  revision_t revision() const { return held_; }
  const key_space& keys() const { return *keys_; }

private:
  std::shared_ptr<key_space> keys_;
  revision_t held_;
};

} // namespace troupe::storage
