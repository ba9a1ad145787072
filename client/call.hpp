#pragma once

// A call of a program to a cluster, before the client turns it into requests to nodes.

#include "base/compiled_variant.hpp"
#include "client/failure.hpp"
#include "command/request.hpp"

#include <concepts>
#include <variant>

namespace troupe::client {

/// Commands, which the client stamps with its session, so that they can be sent again without being applied
/// twice.
template <class Body>
concept command_body = std::same_as<Body, transaction> || std::same_as<Body, hold_feature_level> ||
    std::same_as<Body, grant_lease> || std::same_as<Body, revoke_lease> ||
    std::same_as<Body, access_change> || std::same_as<Body, retry_embeddings> ||
    std::same_as<Body, collection_change> || std::same_as<Body, skip_to_revision> ||
    std::same_as<Body, set_archive>;

/// Status and snapshot concern the node that the client is connected to.
using call_body =
    compiled_variant<transaction, hold_feature_level, grant_lease, revoke_lease, read_request, status_request,
                     snapshot_now_request, search_request, transfer_request, member_request, backup_request,
                     renew_leases_request, watch_request, access_change, access_request, retry_embeddings,
                     collection_change, collections_request, skip_to_revision, verify_request, restore_notice,
                     flush_request, set_archive>;

struct call {
  call_body body;
  std::uint32_t timeout_ms = 10'000;
  bool embed = false; ///< of a transaction: see write_request
  /// Of a watch: how long the node waits for changes, at most half of the timeout.
  std::int64_t wait_ms = 60'000;
  /// The answer is of no use after this time, whatever the timeout of the client is.
  std::int64_t timeout_max_ms = INT64_MAX;
  /// Of a watch: the cluster whose revisions it counts, if known. Another cluster answers it as compacted.
  cluster_id cluster = {};
};

/// A command_result here has been applied, as its code says; all other outcomes of a command are failures. A
/// search_result and a watch_result contain their own outcome codes. A watch that has seen nothing in time
/// has a result, too.
using call_result = compiled_variant<command_result, query_result, cluster_status, snapshot_result,
                                     search_result, transfer_result, member_result, backup_part, watch_result,
                                     access_listing, failure, collection_listing, comparison>;

struct call_answer {
  cluster_id cluster; ///< that the client talks to; none: no node has named it
  call_result result;
};

} // namespace troupe::client
