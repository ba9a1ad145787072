#include "node/node_metrics.hpp"

#include "command/health.hpp"
#include "command/limits.hpp"
#include "net/frontend/registered.hpp"
#include "node/admin_expiry.hpp"

#include <prometheus/histogram.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <map>
#include <string>
#include <vector>

namespace troupe {

namespace {

using net::gauge;

double in_seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

/// Shows durations that an actor counts.
class shown_durations {
public:
  shown_durations(prometheus::Registry& r, const char* name, const char* help)
      : histogram_(prometheus::BuildHistogram().Name(name).Help(help).Register(r).Add({}, bounds())) {}

  void show(const duration_histogram& now) {
    std::vector<double> more(duration_histogram::buckets);
    for (std::size_t bucket = 0; bucket < more.size(); ++bucket)
      more[bucket] = static_cast<double>(now.counts()[bucket] - shown_.counts()[bucket]);
    histogram_.ObserveMultiple(more, in_seconds(now.sum() - shown_.sum()));
    shown_ = now;
  }

private:
  static prometheus::Histogram::BucketBoundaries bounds() {
    prometheus::Histogram::BucketBoundaries out;
    for (std::size_t bucket = 0; bucket + 1 < duration_histogram::buckets; ++bucket)
      out.push_back(in_seconds(duration_histogram::bound(bucket)));
    return out;
  }

  prometheus::Histogram& histogram_;
  duration_histogram shown_;
};

/// One gauge for each member.
class member_gauges {
public:
  member_gauges(prometheus::Registry& r, const char* name, const char* help)
      : family_(prometheus::BuildGauge().Name(name).Help(help).Register(r)) {}

  /// Members without a value have no gauge.
  void show(const std::map<std::string, double>& values) {
    std::erase_if(shown_, [&](auto& one) {
      if (values.contains(one.first)) return false;
      family_.Remove(one.second);
      return true;
    });
    for (auto& [member, value] : values) {
      auto*& shown = shown_[member];
      if (!shown) shown = &family_.Add({{"member", member}});
      shown->Set(value);
    }
  }

private:
  prometheus::Family<prometheus::Gauge>& family_;
  std::map<std::string, prometheus::Gauge*> shown_;
};

} // namespace

struct node_metrics::metrics {
  explicit metrics(prometheus::Registry& r)
      : is_leader(gauge(r, "troupe_raft_is_leader", "1 when this node is the leader")),
        has_leader(gauge(r, "troupe_raft_has_leader", "1 when this node knows a leader")),
        term(gauge(r, "troupe_raft_term", "Current Raft term")),
        commit(gauge(r, "troupe_raft_commit_index", "Last log index known to be committed")),
        applied(gauge(r, "troupe_raft_applied_index", "Last log index applied to the key space")),
        last(gauge(r, "troupe_raft_last_index", "Last log index of this node")),
        snapshot(gauge(r, "troupe_raft_snapshot_index", "Log index of the newest snapshot")),
        log_bytes(gauge(r, "troupe_log_bytes", "Bytes of log segments on disk")),
        revision(gauge(r, "troupe_revision", "Newest revision of the key space")),
        compacted(gauge(r, "troupe_compacted_revision", "Oldest revision that can be read")),
        voters(gauge(r, "troupe_members_voters", "Number of voting members")),
        learners(gauge(r, "troupe_members_learners",
                       "Number of learners (members that replicate the log and do not vote)")),
        waiting(gauge(r, "troupe_members_waiting",
                      "Nodes in contact with this node that are waiting to be added")),
        keys(gauge(r, "troupe_keys", "Keys at the newest revision")),
        memory_bytes(
            gauge(r, "troupe_memory_logical_bytes", "Bytes of keys, values and vectors, all versions")),
        bytes_in_use(gauge(r, "troupe_memory_in_use_bytes",
                           "Logical bytes, without the values that etcd's Compact has made unreadable")),
        memory_quota(gauge(r, "troupe_memory_quota_bytes", "Logical bytes at which writes are refused")),
        memory_alarm(gauge(r, "troupe_memory_alarm",
                           "1 when the memory alarm is raised and the cluster refuses writes that add data")),
        history_bytes(gauge(r, "troupe_history_bytes",
                            "Logical bytes of overwritten and deleted values that are still in the history")),
        sessions(gauge(r, "troupe_sessions", "Open client sessions")),
        idempotency_keys(gauge(r, "troupe_idempotency_keys", "Stored idempotency keys")),
        leases(gauge(r, "troupe_leases", "Active leases")),
        processes(gauge(r, "troupe_proposing_processes",
                        "Node processes whose proposal ids are tracked, so that no write is applied twice")),
        process_bytes(gauge(r, "troupe_proposing_processes_bytes", "Bytes used to track proposal ids")),
        disk_full(gauge(r, "troupe_disk_full", "1 when this node has no space for its log")),
        disk_free(gauge(r, "troupe_disk_free_bytes", "Free bytes on the file system of the data directory")),
        disk_size(gauge(r, "troupe_disk_size_bytes", "Size of the file system of the data directory")),
        level(gauge(r, "troupe_feature_level", "Current feature level of the cluster")),
        log_stalled(gauge(r, "troupe_log_stalled_seconds",
                          "Seconds for which log entries have been pending without the disk completing a "
                          "write; 0 if none is pending")),
        leader_changes(net::counter(r, "troupe_raft_leader_changes_total",
                                    "Leader changes seen since this node started")),
        history_cuts(net::counter(
            r, "troupe_history_cut_short_total",
            "Compactions by this node as the leader that dropped revisions younger than history_keep_time")),
        syncs(r, "troupe_log_sync_duration_seconds",
              "Time to write and sync (fdatasync) a batch of log entries"),
        commits(r, "troupe_raft_commit_duration_seconds",
                "On the leader: time from the proposal of an entry to its commit, sampled once per tick"),
        lags(r, "troupe_raft_follower_lag_entries",
             "On the leader: committed entries that the member has not stored"),
        silences(r, "troupe_raft_follower_last_contact_seconds",
                 "On the leader: time since the last message from the member"),
        admins(r) {
    auto& by_cause = prometheus::BuildCounter()
                         .Name("troupe_search_value_warnings_total")
                         .Help("Values written through this node that are not searchable, or only in part")
                         .Register(r);
    for (const auto cause : warning_cause_names)
      warned.push_back(&by_cause.Add({{"cause", std::string{cause}}}));
    auto& by_kind = prometheus::BuildCounter()
                        .Name("troupe_damaged_files_total")
                        .Help("Snapshots and log segments that this node found damaged while it ran")
                        .Register(r);
    damaged_snapshots = &by_kind.Add({{"kind", "snapshot"}});
    damaged_segments = &by_kind.Add({{"kind", "log"}});
    gauge(r, "troupe_sessions_max", "Maximum number of client sessions").Set(limits::sessions_max);
    gauge(r, "troupe_idempotency_keys_max", "Maximum number of idempotency keys")
        .Set(limits::idempotency_keys_max);
    gauge(r, "troupe_leases_max", "Maximum number of leases").Set(limits::leases_max);
    prometheus::BuildGauge()
        .Name("troupe_build_info")
        .Help("Always 1; the label has the version of this node")
        .Register(r)
        .Add({{"version", TROUPE_VERSION}})
        .Set(1);
  }

  prometheus::Gauge& is_leader;
  prometheus::Gauge& has_leader;
  prometheus::Gauge& term;
  prometheus::Gauge& commit;
  prometheus::Gauge& applied;
  prometheus::Gauge& last;
  prometheus::Gauge& snapshot;
  prometheus::Gauge& log_bytes;
  prometheus::Gauge& revision;
  prometheus::Gauge& compacted;
  prometheus::Gauge& voters;
  prometheus::Gauge& learners;
  prometheus::Gauge& waiting;
  prometheus::Gauge& keys;
  prometheus::Gauge& memory_bytes;
  prometheus::Gauge& bytes_in_use;
  prometheus::Gauge& memory_quota;
  prometheus::Gauge& memory_alarm;
  prometheus::Gauge& history_bytes;
  prometheus::Gauge& sessions;
  prometheus::Gauge& idempotency_keys;
  prometheus::Gauge& leases;
  prometheus::Gauge& processes;
  prometheus::Gauge& process_bytes;
  prometheus::Gauge& disk_full;
  prometheus::Gauge& disk_free;
  prometheus::Gauge& disk_size;
  prometheus::Gauge& level;
  prometheus::Gauge& log_stalled;
  prometheus::Counter& leader_changes;
  prometheus::Counter& history_cuts;
  shown_durations syncs;
  shown_durations commits;
  member_gauges lags;
  member_gauges silences;
  admin_expiry admins;
  std::vector<prometheus::Counter*> warned; ///< by warning_cause
  prometheus::Counter* damaged_snapshots = nullptr;
  prometheus::Counter* damaged_segments = nullptr;

  /// Only a leader knows its followers.
  void show_followers(const cluster_status& s) {
    std::map<std::string, double> lag;
    std::map<std::string, double> silence;
    const auto members = s.role == node_role::leader ? assess(s).members : std::vector<member_health>{};
    for (std::size_t i = 0; i < members.size(); ++i) {
      const auto& member = s.members[i];
      if (member.id == s.self || member.read_replica) continue;
      // A new leader does not know the log of a member that has not answered it. 0 would look healthy.
      if (member.match) lag[member.id.name] = static_cast<double>(members[i].lag);
      silence[member.id.name] =
          in_seconds(std::chrono::milliseconds{std::max<std::int64_t>(member.last_contact_ms, 0)});
    }
    lags.show(lag);
    silences.show(silence);
  }
};

node_metrics::node_metrics(prometheus::Registry& registry) : metrics_(std::make_unique<metrics>(registry)) {}
node_metrics::~node_metrics() = default;

void node_metrics::show(const raft_report& report) {
  auto& g = *metrics_;
  auto& s = report.status;
  auto& f = report.facts;
  auto set = [](prometheus::Gauge& to, std::uint64_t value) { to.Set(static_cast<double>(value)); };
  set(g.is_leader, s.role == node_role::leader);
  set(g.has_leader, static_cast<bool>(s.leader));
  set(g.term, s.term.value);
  set(g.commit, s.commit.value);
  set(g.applied, s.applied.value);
  set(g.last, s.last.value);
  set(g.snapshot, s.snapshot.value);
  set(g.log_bytes, s.log_bytes);
  set(g.revision, s.revision.value);
  set(g.compacted, s.compacted.value);
  std::uint64_t voters = 0;
  std::uint64_t learners = 0;
  for (auto& m : s.members) {
    voters += m.voter;
    learners += !m.voter && m.role != node_role::forming;
  }
  set(g.voters, voters);
  set(g.learners, learners);
  set(g.waiting, s.waiting.size());
  set(g.keys, s.keys);
  set(g.memory_bytes, s.memory_bytes);
  set(g.bytes_in_use, s.memory_bytes - s.sealed_bytes);
  set(g.memory_quota, s.memory_quota);
  set(g.memory_alarm, s.memory_alarm);
  set(g.disk_full, s.disk_full);
  set(g.disk_free, report.log.space);
  set(g.disk_size, report.log.capacity);
  set(g.level, s.level);
  g.log_stalled.Set(in_seconds(std::chrono::milliseconds{report.log_stalled_ms}));
  set(g.history_bytes, f.history_bytes);
  set(g.sessions, f.sessions);
  set(g.idempotency_keys, f.idempotency_keys);
  set(g.leases, f.leases);
  set(g.processes, f.proposers);
  set(g.process_bytes, f.proposer_bytes);
  net::raise_to(g.leader_changes, static_cast<double>(report.leader_changes));
  net::raise_to(g.history_cuts, static_cast<double>(report.history_cuts));
  for (std::size_t cause = 0; cause < g.warned.size(); ++cause)
    net::raise_to(*g.warned[cause], static_cast<double>(report.warned[cause]));
  net::raise_to(*g.damaged_snapshots, static_cast<double>(report.damaged.snapshots));
  net::raise_to(*g.damaged_segments, static_cast<double>(report.damaged.log_segments));
  g.syncs.show(report.log.syncs);
  g.commits.show(report.commit_times);
  g.show_followers(s);
  g.admins.show(report, std::time(nullptr));
}

} // namespace troupe
