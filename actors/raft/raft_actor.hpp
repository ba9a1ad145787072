#pragma once

// The Raft actor: options, state and behaviour. What it does is in raft_driver.hpp and its parts.

#include "actors/messages/raft_messages.hpp"
#include "actors/node_memory.hpp"
#include "actors/raft/requests/write_admission.hpp"
#include "actors/raft/resources/history_policy.hpp"
#include "actors/raft/resources/snapshot_policy.hpp"
#include "actors/steady_clock.hpp"
#include "command/write_warnings.hpp"
#include "messages/known_cluster.hpp"
#include "raft/recovered.hpp"
#include "raft/settings.hpp"

#include <caf/all.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace troupe {

/// How often this process has found its files damaged.
struct damage_counts {
  std::uint64_t snapshots = 0;
  std::uint64_t log_segments = 0;
};

/// What the Raft actor reports of this node about once a second. Valid during the call.
struct raft_report {
  const cluster_status& status;
  const storage_facts& facts;
  const log_health& log;                  ///< all 0 until the node has a log
  std::int64_t log_stalled_ms;            ///< disk_stall::waiting_ms()
  const duration_histogram& commit_times; ///< from proposal to commit, while this node led (commit_timer.hpp)
  std::uint64_t leader_changes;           ///< terms with a leader that this process has seen, after the first
  const warning_counts& warned;           ///< values that search will not find, written through this process
  const node_usage& usage;
  damage_counts damaged = {};
  std::uint64_t history_cuts = 0; ///< history_compactor::cuts()
};

struct backup_options {
  std::string target; ///< as people know it; empty: this node makes no continuous backup
  std::int64_t log_every_ms = 10'000;
  std::uint64_t backlog_bytes = 0; ///< of log that is kept for the archive, beyond the usual
  std::string key_id = {};         ///< empty: no encryption
};

/// Where the token of the first administrator comes from.
struct first_token {
  std::string source; ///< for messages: "--initial-admin-token-file"
  /// Returns the token, valid from the call on, or why there is none. Empty: another actor proposes it.
  std::function<result<add_token>()> make = {};
};

struct raft_options {
  raft::settings core;
  node_id self;
  incarnation_t incarnation;
  std::uint64_t seed = 0; ///< of the core's randomness; different for every process
  std::int64_t tick_ms = 25;
  std::vector<embedding_model> models = {embedding_model{}}; ///< that of [embedding], and then the named ones
  bool model_needs_empty_cluster = false; ///< The first of them is not given to a cluster that has data.
  /// Read only with core.lease_promise_us, once for each output of the core.
  std::function<std::int64_t()> lease_clock_us = boot_now_us;
  /// Read for comparisons, and with a continuous backup for each batch of entries that the leader commits.
  std::function<std::int64_t()> unix_ms = unix_now_ms;
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();

  std::size_t writes_max = 65'536; ///< accepted and not answered
  std::size_t writes_bytes_max = 256u << 20;
  write_work_limits write_work;
  std::size_t reads_max = 65'536;         ///< linearizable ones that wait for their read index
  std::size_t searches_max = 1'024;       ///< likewise
  std::int64_t no_leader_wait_ms = 2'500; ///< a write waits for a leader at most this long

  /// A key is removed this much later than log time says. An entry has the time of the tick before it, so
  /// without a delay of at least core.log_time_step_ms a key could end before its time.
  std::int64_t expiry_delay_ms = 40;

  snapshot_limits snapshots;
  history_limits history;
  backup_options backup;
  std::int64_t verify_every_ms = 0; ///< the leader compares the replicas; 0: only on request
  /// Logical bytes of the state. Above it writes that could grow the state are refused.
  std::uint64_t memory_quota_bytes = std::uint64_t{8} << 30;
  std::uint64_t larger_quota_bytes = 0; ///< replaces it, except for history

  build_info build;                       ///< of this node
  bool join = false;                      ///< with an empty folder, this node waits to be added to a cluster
  bool form_or_join = false;              ///< it may come to wait so (cluster_forming::waits)
  std::string recovered;                  ///< cluster_status::recovered
  std::string address_problem;            ///< as in cluster_status
  std::string etcd_url;                   ///< empty: it has no such port
  std::shared_ptr<known_cluster> cluster; ///< is set when the cluster has formed; may be null
  /// With it, the node serves no client until access control is on.
  std::optional<first_token> initial_token;
  bool allow_auth_disable = false; ///< it proposes to turn access control off when an administrator asks
  bool allows_read_replicas = false;
  std::int64_t read_replica_absence_ms = 600'000; ///< after which the leader removes one

  /// Called about once a second, on the Raft actor's thread; must not block.
  std::function<void(const raft_report&)> report = [](const raft_report&) {};
};

/// The actors of this node that the Raft actor gives work to.
struct raft_workers {
  wal_writer_actor wal;
  log_reader_actor log;
  storage_actor storage;
  snapshotter_actor snapshotter;
};

/// What the node found on its disk.
struct raft_start {
  std::optional<raft::recovered> recovered; ///< none: the log is empty, and the core waits for cluster_formed
  storage_facts facts;
  feature_level level = feature_level_first; ///< in node.id; facts.level may be behind it
  std::uint64_t snapshot_bytes = 0;          ///< of the newest snapshot's file
  replica_state replica = replica_state::agrees;
  bool snapshot_is_sparse = false;
};

class raft_driver;
class raft_outbox;

struct raft_state {
  static inline const char* name = "raft";
  std::shared_ptr<raft_outbox> out;
  std::shared_ptr<raft_driver> driver; ///< sends by `out`
};
using raft_pointer = raft_actor::stateful_pointer<raft_state>;

raft_actor::behavior_type raft_behavior(raft_pointer self, raft_options options, raft_workers peers,
                                        raft_start start);

} // namespace troupe
