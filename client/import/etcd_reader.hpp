#pragma once

// Reads the keys of a running etcd at one revision.

#include "client/import/grpc_channel.hpp"
#include "client/import/key_spool.hpp"
#include "formats/import/source.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::importer {

struct etcd_options {
  grpc_options connection{}; ///< its endpoint may be a list with commas: the first that answers is read
  std::string user{};        ///< empty: no login
  std::string password{};
  std::string prefix{};
};

struct etcd_lease {
  std::int64_t id = 0;
  std::int64_t ttl_seconds = 0;         ///< as granted
  std::vector<key_spool::place> keys{}; ///< in etcd_copy::leased
};

struct etcd_copy {
  std::int64_t revision = 0;
  std::uint64_t keys = 0; ///< without the expired ones
  key_spool plain{};      ///< the keys without a lease
  key_spool leased{};
  /// Of all keys that were read, to check against limits. Empty keys if there were none.
  put_operation longest_key{};
  put_operation largest_value{};
  /// By the creation of their oldest key, which is the order of those who wait for a lock.
  std::vector<etcd_lease> leases{};
  std::uint64_t expired = 0; ///< keys that are left out, because their lease ended during the copy
};

/// `progress` counts keys. Errors begin with the endpoint. errc::unavailable: no answer; errc::inaccessible:
/// etcd refuses the login or the read; errc::compacted: it removed the revision during the copy;
/// errc::io_error: as key_spool.
result<etcd_copy> read_etcd(const etcd_options& options, const progress_sink& progress);

} // namespace troupe::importer
