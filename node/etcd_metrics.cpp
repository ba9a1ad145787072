#include "node/etcd_metrics.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace troupe {

namespace {

struct metric_alias {
  std::string_view name;
  std::string_view original;
};

constexpr auto etcd_aliases = std::to_array<metric_alias>({
    {"etcd_server_has_leader", "troupe_raft_has_leader"},
    {"etcd_server_is_leader", "troupe_raft_is_leader"},
    {"etcd_server_leader_changes_seen_total", "troupe_raft_leader_changes_total"},
    {"etcd_server_proposals_committed_total", "troupe_raft_commit_index"},
    {"etcd_server_proposals_applied_total", "troupe_raft_applied_index"},
    {"etcd_server_quota_backend_bytes", "troupe_memory_quota_bytes"},
    {"etcd_mvcc_db_total_size_in_bytes", "troupe_memory_logical_bytes"},
    {"etcd_mvcc_db_total_size_in_use_in_bytes", "troupe_memory_in_use_bytes"},
    {"etcd_debugging_mvcc_watcher_total", "troupe_etcd_watches"},
    {"etcd_debugging_mvcc_keys_total", "troupe_keys"},
    {"etcd_disk_wal_fsync_duration_seconds", "troupe_log_sync_duration_seconds"},
    {"etcd_network_client_grpc_received_bytes_total", "troupe_grpc_received_bytes_total"},
    {"etcd_network_client_grpc_sent_bytes_total", "troupe_grpc_sent_bytes_total"},
});

} // namespace

void add_etcd_metrics(std::vector<prometheus::MetricFamily>& families) {
  for (const auto& alias : etcd_aliases) {
    const auto original = std::ranges::find(families, alias.original, &prometheus::MetricFamily::name);
    if (original == families.end()) continue; // the node is still starting
    auto copy = *original;
    copy.name = alias.name;
    copy.help = "The same as " + original->name;
    families.push_back(std::move(copy));
  }
}

} // namespace troupe
