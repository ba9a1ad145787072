#pragma once

// Ends of keys, on the leader: it notices that the time of keys and leases is over, and proposes the entry
// that removes them.

#include "actors/raft/leases/lease_clock.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <optional>
#include <vector>

namespace troupe {

class key_expiry {
public:
  /// The most keys that one log entry deletes. More would delay the writes that follow it in the log.
  static constexpr std::uint32_t keys_at_once = 1'000;
  /// Only entries carry log time, and a restart loses the time since the last one. So while a key waits for
  /// its end, there is an entry at least this often.
  static constexpr std::int64_t checkpoint_ms = 10'000;

  explicit key_expiry(raft_context& ctx) : ctx_(ctx) {}

  /// As lease_clock::renewed(). It has no effect until this node leads and knows the leases.
  index_t renewed(lease_id id, user_id of);

  /// The leases of the replicated state, in answer to leases_request.
  void leases_known(const std::vector<storage::lease_change>& all);
  /// From an applied batch.
  void leases_changed(const std::vector<storage::lease_change>& changes);

  void leader_changed();
  /// Call with every tick.
  void time_passed();
  /// Proposes the next entry that removes keys, if one is due. Call also after each applied batch.
  void advance();

  /// Of the leader. Empty until it knows the leases, which then have their whole TTL.
  lease_times times(const lease_times_request& asked) const;

private:
  struct leading {
    lease_clock clock;
    std::vector<lease_id> ending; ///< named by the last proposal, which may have ended only the first of them
  };

  bool needs_checkpoint() const;

  raft_context& ctx_;
  serial_proposer proposer_{ctx_};
  std::optional<leading> leading_; ///< while this node leads and knows all leases
  index_t last_entry_;             ///< of the log, at the last tick
  std::int64_t last_entry_ms_ = 0; ///< log time of the tick that first saw it
};

} // namespace troupe
