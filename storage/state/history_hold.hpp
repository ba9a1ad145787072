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
  history_hold(const history_hold&) = delete;
  history_hold& operator=(const history_hold&) = delete;
  ~history_hold();

  /// Reads keys at that revision, without counts, expiries or vectors.
  query_result run(const query& q) const;

private:
  std::shared_ptr<key_space> keys_;
  revision_t held_;
};

} // namespace troupe::storage
