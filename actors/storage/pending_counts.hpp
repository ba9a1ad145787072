#pragma once

// Reads whose range is being counted at an older revision. They take turns, one step for each message of the
// storage actor, so that neither writes nor short counts wait for a long one.

#include "actors/messages/storage_messages.hpp"
#include "storage/state/state_machine.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace troupe {

/// Their number is bounded by the limits of the gateways, and the time by their deadlines. Not thread-safe.
class pending_counts {
public:
  struct ended {
    routed_query read;
    std::optional<std::uint64_t> total; ///< none: its revision was compacted meanwhile
  };

  void add(routed_query read, storage::range_count count) {
    turns_.push_back({std::move(read), std::move(count)});
  }
  bool empty() const { return turns_.empty(); }

  /// Advances one count, and returns it if that was its last step.
  std::optional<ended> step(const storage::state_machine& machine, std::size_t work) {
    if (turns_.empty()) return std::nullopt;
    auto next = std::move(turns_.front());
    turns_.pop_front();
    if (next.count.revision() < machine.compacted()) return ended{std::move(next.read), std::nullopt};
    if (machine.advance(next.count, work)) return ended{std::move(next.read), next.count.total()};
    turns_.push_back(std::move(next));
    return std::nullopt;
  }

  /// Removes and returns the reads whose deadline has passed.
  std::vector<routed_query> overdue(std::int64_t now_ms) {
    return remove_if([now_ms](routed_query& read) { return read.due.passed(now_ms); });
  }
  /// Removes and returns all reads: a count cannot go on in another state machine.
  std::vector<routed_query> abandon() {
    return remove_if([](routed_query&) { return true; });
  }

private:
  struct turn {
    routed_query read;
    storage::range_count count;
  };

  std::vector<routed_query> remove_if(auto condition) {
    std::vector<routed_query> removed;
    for (auto left = turns_.size(); left > 0; --left) {
      auto next = std::move(turns_.front());
      turns_.pop_front();
      if (condition(next.read))
        removed.push_back(std::move(next.read));
      else
        turns_.push_back(std::move(next));
    }
    return removed;
  }

  std::deque<turn> turns_;
};

} // namespace troupe
