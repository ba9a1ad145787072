#pragma once

// The parts of the Raft actor that look after leases, and how they depend on each other.

#include "actors/raft/leases/key_expiry.hpp"
#include "actors/raft/leases/lease_reads.hpp"
#include "actors/raft/leases/lease_renewals.hpp"

namespace troupe {

struct lease_parts {
  /// Both arguments must outlive this object.
  lease_parts(raft_context& ctx, client_reads& reads)
      : expiry(ctx), renewals(ctx, reads, [this](lease_id id, user_id of) { return expiry.renewed(id, of); }),
        time_reads(ctx, reads, expiry) {}
  lease_parts(const lease_parts&) = delete;
  lease_parts& operator=(const lease_parts&) = delete;

  /// Passes an applied batch on to the parts. A leader then proposes the next expiry, if one is due.
  void applied(const applied_notice& notice) {
    expiry.leases_changed(notice.leases);
    renewals.applied(notice);
    expiry.advance();
  }
  /// Tells the parts of a change of the leader, so that waiting renewals are submitted again.
  void leader_changed() {
    expiry.leader_changed();
    renewals.leader_lost();
  }

  key_expiry expiry;
  lease_renewals renewals;
  lease_reads time_reads;
};

} // namespace troupe
