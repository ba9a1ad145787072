#pragma once

// Judges the resident memory of this node and of the other members: whether the state may grow, and how many
// bytes of writes may be on their way. A committed entry is always applied, and indexed later, so room for it
// has to be certain before it is proposed.

#include "actors/messages/storage_messages.hpp"
#include "actors/raft/requests/pending_writes.hpp"
#include "command/node_report.hpp"
#include "messages/node_memory.hpp"

#include <deque>
#include <map>
#include <memory>

namespace troupe {

class memory_guard {
public:
  /// What a byte of a write may come to take in buffers, state and indexes together.
  static constexpr unsigned growth_max = 12;
  /// How often a write is in memory at once until it is applied: as a body, a command, a log record, and in
  /// messages to the other nodes.
  static constexpr unsigned copies_of_a_write = 6;

  memory_guard(node_id self, std::shared_ptr<node_memory> memory, const storage_facts& facts);

  /// After each applied batch.
  void state_changed(const storage_facts& facts);
  /// After a snapshot was installed.
  void state_replaced(const storage_facts& facts);
  /// With each tick. Measures while the memory may be changing fast.
  void time_passed();
  void measure();
  void peer_reported(const node_id& peer, const node_usage& usage);
  void peer_lost(const node_id& peer) { peers_.erase(peer); }

  /// Whether this node or another member is too close to its limit for the state to grow.
  bool any_full() const { return full_ || std::ranges::any_of(peers_, is_full_peer); }
  bool full() const { return full_; }
  /// Whether old revisions take memory that this node needs.
  bool history_is_in_the_way(std::uint64_t history_bytes) const;
  bool indexes_are_building() const { return memory_->indexes == index_state::building; }
  /// Whether a command of this size could pass the limit before it is applied.
  bool is_too_large(std::size_t command_bytes) const { return command_bytes > command_bytes_max_; }
  /// For the writes of this node's clients, if each of so many members takes as much.
  write_room room(std::size_t members) const;

  /// Sets the members about memory.
  void describe(node_usage& usage) const;
  /// The member that is closest to its limit, or this node if none is full.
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
  /// Logical bytes that are applied and not indexed.
  std::uint64_t backlog() const;
  void forget_indexed();

  node_id self_;
  std::shared_ptr<node_memory> memory_;
  std::map<node_id, peer> peers_;

  std::uint64_t ever_;                 ///< logical bytes that the present state has ever taken
  std::uint64_t written_ = 0;          ///< logical bytes that were applied by this process
  std::uint64_t indexed_ = 0;          ///< of these
  std::uint64_t measured_written_ = 0; ///< `written_` at the last measurement
  std::deque<position> unindexed_;     ///< ascending; one for each 64 KiB or more

  std::uint64_t used_ = 0; ///< resident bytes, less those that the allocator will use again
  std::uint64_t command_bytes_max_ = UINT64_MAX;
  bool full_ = false;
};

} // namespace troupe
