#pragma once

// The number of a lease counts only within one cluster. This remembers the leases that a client has granted
// or renewed, so that it never names them to a cluster that has replaced theirs. Pure.

#include "client/call.hpp"

#include <cstddef>
#include <set>

namespace troupe::client {

class lease_origins {
public:
  /// Of the current cluster, and of former ones. Beyond that the lowest numbers are forgotten.
  static constexpr std::size_t leases_max = 65'536;

  /// Notes which leases a finished call has granted, renewed or revoked.
  void note(const call_body& asked, const call_result& result);
  void cluster_replaced();

  /// Whether the call would revoke a lease of a former cluster, or attach a key to one.
  bool writes_to_former(const call_body& asked) const;
  /// The request without the leases of former clusters.
  renew_leases_request without_former(renew_leases_request asked) const;

private:
  bool is_former(const key_end* end) const;

  std::set<lease_id> current_;
  std::set<lease_id> former_;
};

} // namespace troupe::client
