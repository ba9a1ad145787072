#pragma once

// The time that leases have left. Only the leader knows it, because renewals are not in the log.

#include "command/key_end.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace troupe {

struct lease_time {
  lease_id id;
  std::int64_t left_ms = 0;

  friend bool operator==(const lease_time&, const lease_time&) = default;
};

/// What the leader has counted for the leases of one read.
struct lease_times {
  /// Ascending by id. A lease that is missing has only just been granted or renewed, and has its whole TTL.
  std::vector<lease_time> counted;
  /// The list was cut short: nothing is known of leases behind its last one.
  bool more = false;

  /// Sets lease_status::left_ms.
  void fill(std::vector<lease_status>& leases) const {
    for (auto& lease : leases) {
      const auto found = std::ranges::lower_bound(counted, lease.id, {}, &lease_time::id);
      if (found == counted.end() && more) continue;
      const bool listed = found != counted.end() && found->id == lease.id;
      lease.left_ms =
          listed ? std::max<std::int64_t>(0, std::min(found->left_ms, lease.ttl_ms)) : lease.ttl_ms;
    }
  }

  friend bool operator==(const lease_times&, const lease_times&) = default;
};

} // namespace troupe
