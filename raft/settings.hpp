#pragma once

// Limits and periods of the consensus core.

#include <cstddef>
#include <cstdint>
#include <limits>

namespace troupe::raft {

/// Periods are in ticks of the driver, 25 ms each with the values below. Sizes are the sum of entry::cost().
/// The constructor of the core asserts the conditions in the comments.
struct settings {
  /// A follower campaigns when it has heard no leader for a random number of ticks in [min, max] (paper
  /// §5.2). For min ticks after it heard a leader it refuses to vote for other candidates. min is also the
  /// period of the leader's check for a quorum. heartbeat_ticks < min < max.
  unsigned election_ticks_min = 20;
  unsigned election_ticks_max = 40;
  /// The period of heartbeats. At least 1.
  unsigned heartbeat_ticks = 4;
  /// The length of one tick, in microseconds. Lease promises between nodes are times; each node converts them
  /// to its own ticks.
  std::int64_t tick_us = 25'000;
  /// Log time goes on by at most so much with one tick (raft/log_clock.hpp).
  std::int64_t log_time_step_ms = std::numeric_limits<std::int64_t>::max();
  /// The lease promise that this node requests as a leader, in microseconds (raft/lease.hpp). At most
  /// lease_promise_max_us. 0: no lease; a round of messages confirms each read. With a lease, ready() needs
  /// the time.
  std::int64_t lease_promise_us = 0;
  /// The lease is safe if no voter's clock runs faster than the leader's by more than so many thousandths.
  unsigned lease_drift_permille = 10;
  /// Read replicas may have joined although the log names none, because it may have been put back.
  bool expects_read_replicas = false;

  /// The entries of one append message: at most so many bytes, or one larger entry.
  std::size_t append_bytes_max = std::size_t{1} << 20;
  /// Sent to one follower and not acknowledged: at most so many messages and so many bytes, or one larger
  /// message.
  std::size_t inflight_messages_max = 64;
  std::size_t inflight_bytes_max = std::size_t{16} << 20;
  /// The newest entries in memory. Entries that are not durable yet may exceed the limit;
  /// uncommitted_bytes_max bounds them.
  std::size_t tail_bytes_max = std::size_t{64} << 20;
  /// Proposed and not committed: a leader refuses proposals beyond this. A single larger batch is accepted
  /// alone.
  std::size_t uncommitted_bytes_max = std::size_t{64} << 20;
  /// Returned by ready() to be applied, and not applied yet. A single larger entry is returned alone.
  std::size_t unapplied_bytes_max = std::size_t{32} << 20;
  /// Reads of this node that wait for their index; further ones fail at once.
  std::size_t pending_reads_max = std::size_t{1} << 16;
  /// Unconfirmed read rounds at the same time; later reads wait for the next round.
  std::size_t read_rounds_max = 4;
  /// The size of one chunk of a snapshot that is sent to a follower.
  std::size_t snapshot_chunk_bytes = std::size_t{512} << 10;
};

} // namespace troupe::raft
