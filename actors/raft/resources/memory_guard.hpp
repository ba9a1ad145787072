#pragma once

// Gathers the measurements of this node and of the other members, and keeps the verdict of judge_memory() on
// them current. A committed entry is always applied, and indexed later, so room for it has to be certain
// before it is proposed.

#include "actors/node_memory.hpp"
#include "actors/raft/raft_actor.hpp"
#include "actors/raft/requests/write_admission.hpp"
#include "command/node_report.hpp"

#include <deque>
#include <map>
#include <memory>

namespace troupe {

class memory_guard {
public:
  /// `facts` must outlive this object, which always reads their present values.
  memory_guard(const raft_options& options, const storage_facts& facts);

  /// Counts the bytes that were written, and updates the verdict. If there is a limit, it measures once 256
  /// KiB have been written since the last measurement. Call it after each applied batch.
  void state_changed();
  /// Measures, and does not count the new state as written bytes. Call it after a snapshot was installed.
  void state_replaced();
  /// Measures if there is a limit and the memory may be changing fast: after writes, while the indexes lag or
  /// are built, and while requests take much memory. Call it with each tick.
  void time_passed();
  /// Measures the resident memory. If there is a limit, it also updates the verdict and the bound of
  /// is_too_large(), and logs when this node becomes full or ceases to be. While memory is tight, it shrinks
  /// the value cache and has freed memory returned to the system.
  void measure();
  /// Records a peer's latest usage, and updates the verdict.
  void peer_reported(const node_id& peer, const node_usage& usage);
  /// Forgets a peer's usage, so that it no longer counts as full, and updates the verdict.
  void peer_lost(const node_id& peer);
  /// Sets the memory quota of the cluster, in logical bytes, and updates the verdict.
  void set_quota(std::uint64_t bytes);
  /// Updates the verdict from the facts and the last measurement, without measuring, and publishes the
  /// logical bytes in node_memory::data_bytes. Call it after a change of the facts that none of the methods
  /// above covers.
  void judge();

  const memory_verdict& verdict() const { return verdict_; }
  /// Returns the logical bytes that the state may have: the last argument of set_quota(), which memory_space
  /// chooses. Before the first call of that, it is this node's own quota.
  std::uint64_t quota() const { return settings_.quota; }
  /// Returns whether the copies of a command of this size could take the process beyond its ceiling before
  /// the command is applied. Always false up to 64 KiB, and without a limit.
  bool is_too_large(std::size_t command_bytes) const { return command_bytes > command_bytes_max_; }
  /// Returns how many bytes the writes of this node's clients may have on their way, if each of `members`
  /// nodes admits as much. All read replicas together count as one member. A peer with a smaller limit may
  /// reduce the room. It is unbounded if this node has no limit.
  write_room room(std::size_t members) const;

  /// Sets the fields of `usage` that are about memory and values on disk, and leaves the others unchanged.
  void describe(node_usage& usage) const;
  /// Returns the node that is closest to its limit, with its usage; a full node comes before any other.
  /// Returns this node if it is full itself, or while no node is full and there is no alarm.
  std::pair<node_id, node_usage> fullest() const;

private:
  struct peer {
    node_usage usage;
    std::uint64_t written = 0; ///< `written_` when it reported
  };
  /// The value of `written_` when the entry `index` was applied.
  struct position {
    index_t index;
    std::uint64_t written = 0;
  };

  static bool is_full_peer(const std::pair<const node_id, peer>& p) { return p.second.usage.memory.full; }
  /// Reads the indexer's progress from node_memory, and updates `indexed_`, `fetched_` and `queued_`.
  void follow_indexer();
  /// Returns an upper bound of the logical bytes that are applied and not indexed yet.
  std::uint64_t unindexed_bytes() const;

  node_id self_;
  std::shared_ptr<node_memory> memory_;
  const storage_facts* facts_;
  memory_settings settings_;
  std::map<node_id, peer> peers_;

  std::uint64_t ever_;                 ///< logical bytes that the present state has ever taken
  std::uint64_t written_ = 0;          ///< logical bytes that were applied by this process
  std::uint64_t indexed_ = 0;          ///< the part of `written_` that is indexed
  std::uint64_t fetched_ = 0;          ///< the part of `written_` that the indexer has fetched
  std::uint64_t queued_ = 0;           ///< fetched bytes that still wait in the indexer
  std::uint64_t measured_written_ = 0; ///< `written_` at the last measurement
  std::deque<position> unindexed_;     ///< ascending; one for each 64 KiB or more

  std::uint64_t used_ = 0; ///< resident bytes, less those that the allocator will use again
  std::uint64_t command_bytes_max_ = UINT64_MAX;
  memory_verdict verdict_;
};

} // namespace troupe
