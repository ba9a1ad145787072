#include "node/backup_metrics.hpp"

#include "net/frontend/registered.hpp"

#include <algorithm>

namespace troupe {

backup_metrics::backup_metrics(prometheus::Registry& registry)
    : enabled_(net::gauge(registry, "troupe_backup_enabled", "1 when the cluster has a continuous backup")),
      failing_(net::gauge(registry, "troupe_backup_failing",
                          "1 when an upload or a removal of the continuous backup has failed or hangs")),
      restorable_time_(net::gauge(registry, "troupe_backup_restorable_timestamp_seconds",
                                  "Unix time of the newest moment that can be restored; 0 if none is known")),
      restorable_revision_(
          net::gauge(registry, "troupe_backup_restorable_revision", "Newest revision that can be restored")),
      full_time_(net::gauge(registry, "troupe_backup_full_timestamp_seconds",
                            "Unix time of the newest full backup; 0 if none is known")),
      differs_(net::gauge(registry, "troupe_replica_differs",
                          "1 when a comparison has found this node's data to differ from that of others")),
      quarantined_(
          net::gauge(registry, "troupe_replica_quarantined",
                     "1 when this node neither serves nor leads, because it differs from the majority")),
      compared_time_(net::gauge(registry, "troupe_replica_compared_timestamp_seconds",
                                "Unix time of the last comparison of the replicas; 0 if none is known")) {}

void backup_metrics::show(const cluster_status& status) {
  const auto seconds = [](std::int64_t ms) { return static_cast<double>(ms) / 1'000; };
  const auto flag = [](bool on) { return on ? 1.0 : 0.0; };
  const auto backup = status.backup.value_or(backup_status{});
  enabled_.Set(flag(status.backup.has_value()));
  failing_.Set(flag(!backup.problem.empty()));
  restorable_time_.Set(seconds(backup.restorable_unix_ms));
  restorable_revision_.Set(static_cast<double>(backup.revision.value));
  full_time_.Set(seconds(backup.full_unix_ms));
  const auto self = std::ranges::find(status.members, status.self, &member_status::id);
  const auto own = self == status.members.end() ? replica_state::agrees : self->replica;
  differs_.Set(flag(own != replica_state::agrees));
  quarantined_.Set(flag(own == replica_state::quarantined));
  compared_time_.Set(seconds(status.compared_unix_ms));
}

} // namespace troupe
