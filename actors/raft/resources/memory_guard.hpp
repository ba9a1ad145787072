#pragma once

// Gathers the measurements of this node and of the other members, and keeps the verdict of judge_memory() on
// them current. A committed entry is always applied, and indexed later, so room for it has to be certain
// before it is proposed.

#include "actors/node_memory.hpp"
#include "actors/raft/raft_actor.hpp"
#include "actors/raft/requests/pending_writes.hpp"
#include "command/node_report.hpp"

#include <deque>
#include <map>
#include <memory>

namespace troupe {

class memory_guard {
public:
  /// `facts` has to live as long.
  memory_guard(const raft_options& options, const storage_facts& facts);

  /// After each applied batch.
  void state_changed();
  /// After a snapshot was installed.
  void state_replaced();
  /// With each tick. Measures while the memory may be changing fast.
  void time_passed();
  void measure();
  void peer_reported(const node_id& peer, const node_usage& usage);
  void peer_lost(const node_id& peer);
  void set_quota(std::uint64_t bytes);
  /// After any other change of the facts.
  void judge();

  const memory_verdict& verdict() const { return verdict_; }
  /// Logical bytes that the state may have: the smallest quota of all voters.
  std::uint64_t quota() const { return settings_.quota; }
  /// Whether a command of this size could pass the limit before it is applied.
  bool is_too_large(std::size_t command_bytes) const { return command_bytes > command_bytes_max_; }
  /// For the writes of this node's clients, if each of so many members takes as much.
  write_room room(std::size_t members) const;

  /// Sets the members about memory.
  void describe(node_usage& usage) const;
  /// The member that is closest to its limit, or this node while writes are accepted.
  std::pair<node_id, node_usage> fullest() const;

private:
  struct peer {
    node_usage usage;
    std::uint64_t written = 0; ///< `written_` when it reported
  };
  struct position {
    index_t index;
    std::uint64_t written = 0;
  };

  static bool is_full_peer(const std::pair<const node_id, peer>& p) { return p.second.usage.memory.full; }
  void follow_indexer();
  std::uint64_t unindexed_bytes() const;

  node_id self_;
  std::shared_ptr<node_memory> memory_;
  const storage_facts* facts_;
  memory_settings settings_;
  std::map<node_id, peer> peers_;

  std::uint64_t ever_;        ///< logical bytes that the present state has ever taken
  std::uint64_t written_ = 0; ///< logical bytes that were applied by this process
  std::uint64_t indexed_ = 0; ///< of these
  std::uint64_t fetched_ = 0; ///< of these; the indexer has indexed them, but for `queued_`
  std::uint64_t queued_ = 0;
  std::uint64_t measured_written_ = 0; ///< `written_` at the last measurement
  std::deque<position> unindexed_;     ///< ascending; one for each 64 KiB or more

  std::uint64_t used_ = 0; ///< as in memory_measurements
  std::uint64_t command_bytes_max_ = UINT64_MAX;
  memory_verdict verdict_;
};

} // namespace troupe
