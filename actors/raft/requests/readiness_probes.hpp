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
  /// The most probes that wait. Further ones are refused as overloaded.
  static constexpr std::size_t waiting_max = 1'024;

  explicit readiness_probes(raft_context& ctx) : ctx_(ctx) {}

  /// Records a read index, by which this node can find that it has caught up. Call it with each one it
  /// obtains.
  void note_read_index(index_t index) { read_index_ = index; }
  /// Returns whether this node has applied a read index, and has since then always had a leader and never
  /// been behind.
  bool keeps_up() const { return keeps_up_; }
  /// Answers a probe of the keys, now or later, as try_to_answer() says, or refuses it as overloaded if
  /// waiting_max probes wait. The probe is not sent to the storage actor, which may be busy with a later
  /// entry.
  void add(index_t read_index, const routed_query& probe);
  /// Updates keeps_up(), and answers or refuses the waiting probes that it can. Call it when entries have
  /// been applied, and several times a second.
  void advance();

private:
  struct waiting {
    answer_sink_actor caller;
    std::uint64_t id;
    index_t read_index;
    deadline due; ///< the end of the probe's whole timeout
  };
  /// An entry that is known to be committed, and by which the lag is measured.
  struct awaited_entry {
    index_t index;
    bool covers_read_index = false; ///< It is at or after a read index, so applying it shows catching up.
    deadline due = {};              ///< The node is behind if it has not applied the entry by then.
  };

  /// Updates keeps_up_, and chooses the next awaited entry once the last is applied. A node does not keep up
  /// if it has no leader, installs a snapshot, or was paused for more than lag_ms_max. The commit index of a
  /// follower says nothing about the entries that it has not received, so only a read index can show that a
  /// node has caught up.
  void measure_lag();
  /// Answers the probe as ready if its read index is applied, or if half of its timeout is over and this node
  /// keeps up. Otherwise it refuses the probe as not ready once the whole timeout is over. Returns false if
  /// it did neither, and the probe has to go on waiting.
  bool try_to_answer(waiting& probe);

  raft_context& ctx_;
  std::vector<waiting> waiting_;
  awaited_entry awaited_;
  index_t read_index_;           ///< the newest read index since `awaited_` was chosen; 0: there was none
  std::int64_t measured_ms_ = 0; ///< when measure_lag() last ran
  bool keeps_up_ = false;
};

} // namespace troupe
