#pragma once

// A readiness probe waits until this node has applied its read index. Every node needs about as long for a
// costly entry, so such an entry must not take them all out of service: after half of its time, a probe is
// content with a node that had caught up before, and is only a few seconds behind.

#include "actors/raft/raft_context.hpp"

#include <vector>

namespace troupe {

class readiness_probes {
public:
  /// A node that needs longer to apply a committed entry is behind. This is the default timeout of requests.
  static constexpr std::int64_t lag_ms_max = 5'000;
  /// Further probes are refused.
  static constexpr std::size_t waiting_max = 1'024;

  explicit readiness_probes(raft_context& ctx) : ctx_(ctx) {}

  /// Call it with each read index that this node obtains.
  void note_read_index(index_t index) { read_index_ = index; }
  /// Whether this node has reached a read index, and has since then had a leader and never been behind.
  bool keeps_up() const { return keeps_up_; }
  /// Answers a probe of the keys, now or later. It is not sent to the storage actor, which may be busy with a
  /// later entry.
  void add(index_t read_index, const routed_query& probe);
  /// Call it when entries have been applied, and several times a second.
  void advance();

private:
  struct waiting {
    answer_sink_actor caller;
    std::uint64_t id;
    index_t read_index;
    deadline due;
  };
  /// An entry that is known to be committed, and by which the lag is measured.
  struct awaited_entry {
    index_t index;
    bool covers_read_index = false;
    deadline due = {};
  };

  void measure_lag();
  /// Returns false if the probe has to go on waiting.
  bool try_to_answer(waiting& probe);

  raft_context& ctx_;
  std::vector<waiting> waiting_;
  awaited_entry awaited_;
  index_t read_index_; ///< the newest since `awaited_` was chosen; 0: there was none
  std::int64_t measured_ms_ = 0;
  bool keeps_up_ = false;
};

} // namespace troupe
