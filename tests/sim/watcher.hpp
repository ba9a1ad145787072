#pragma once

// Follows some keys by a chain of watches at random nodes. Each answer has to be what happened to these keys
// since the last one (key_history.hpp).

#include "tests/sim/caller.hpp"

#include <optional>
#include <string>

namespace troupe::simulation {

class watcher {
public:
  watcher(surroundings& around, cluster& nodes, unsigned number);
  watcher(const watcher&) = delete;

  void start() { rest(); }
  /// Sees the kept history once more, at this node, and ends.
  void retire(node& last) { last_ = &last; }
  bool idle() const { return idle_; }

private:
  void rest();
  void ask();
  void learn(const watch_result& r, revision_t told);
  void begin(const watch_result& r, revision_t told);
  void expect(revision_t from, const watch_result& r);
  void compacted(const watch_result& r);
  void list(revision_t at);
  void count();
  void violated(const std::string& what);

  surroundings& around_;
  caller caller_;
  unsigned number_;
  watch_request what_;
  std::int64_t pause_ms_;
  std::optional<revision_t> seen_; ///< everything up to here
  node* last_ = nullptr;
  bool retired_ = false;
  bool idle_ = false;
};

} // namespace troupe::simulation
