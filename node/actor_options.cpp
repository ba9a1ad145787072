#include "node/actor_options.hpp"

#include "actors/raft/resources/disk_stall.hpp"
#include "config/memory.hpp"
#include "net/etcd/service.hpp"
#include "raft/lease.hpp"
#include "raft/membership.hpp"

#include <cmath>

namespace troupe {

namespace {

/// A follower that has been silent for longer counts as away. Generous, because installing a large snapshot
/// takes a while.
constexpr std::int64_t follower_silence_ms = 10'000;
/// Former peers call within peer_link_options::redial_ms. The peer identity actor has four ticks a second, so
/// this comes to half a second.
constexpr std::int64_t founder_listens_ms = 450;

unsigned ticks(std::chrono::milliseconds time, std::chrono::milliseconds tick) {
  return static_cast<unsigned>(
      std::max<std::int64_t>(1, (time + tick - std::chrono::milliseconds(1)) / tick));
}

raft::settings core_settings(const config::raft_settings& c) {
  raft::settings s;
  s.election_ticks_min = ticks(c.election_timeout_min, c.tick);
  s.election_ticks_max = ticks(c.election_timeout_max, c.tick);
  s.heartbeat_ticks = ticks(c.heartbeat, c.tick);
  s.append_bytes_max = c.append_bytes;
  s.inflight_messages_max = c.inflight_messages;
  s.inflight_bytes_max = c.inflight_bytes;
  s.tail_bytes_max = c.tail_bytes;
  s.uncommitted_bytes_max = c.uncommitted_bytes;
  s.unapplied_bytes_max = c.unapplied_bytes;
  s.snapshot_chunk_bytes = c.snapshot_chunk_bytes;
  s.tick_us = c.tick.count() * 1000;
  s.log_time_step_ms = c.tick.count() * 3 / 2 + 1;
  s.lease_drift_permille = static_cast<unsigned>(std::lround(c.read_lease_drift * 1000));
  static_assert(config::lease_promise_max.count() * 1000 == raft::lease_promise_max_us);
  static_assert(config::cluster_config::nodes_max == raft::members_max);
  if (c.read_lease) s.lease_promise_us = raft::lease_promise_us(s.election_ticks_min, s.tick_us);
  return s;
}

} // namespace

raft_options options_of_raft(node_parts& p) {
  auto& c = *p.config;
  raft_options o;
  o.core = core_settings(c.raft);
  o.core.expects_read_replicas = c.read_replicas.allow;
  // A replay holds these entries several times, and with values on disk the log may exceed the memory.
  if (c.storage.values_on_disk)
    o.core.unapplied_bytes_max = std::min(c.raft.unapplied_bytes, c.limits.memory_limit_bytes / 32);
  o.self = c.id;
  o.incarnation = p.incarnation;
  o.seed = p.random();
  o.tick_ms = c.raft.tick.count();
  o.models.clear();
  for (const auto& one : p.search.models)
    o.models.push_back(one.embedder.model);
  const auto& embedder = p.search.models.front().embedder;
  o.model_needs_empty_cluster = embedder.only_for_new_cluster && !embedder.cluster_is_new;
  o.expiry_delay_ms = o.core.log_time_step_ms;
  o.join = c.join;
  o.form_or_join = c.form_or_join;
  o.build.version = TROUPE_VERSION;
  if (!p.data.recoveries.empty()) o.recovered = p.data.recoveries.back();
  o.snapshots.log_bytes = c.storage.snapshot_log_bytes;
  o.snapshots.log_entries = c.storage.snapshot_log_entries;
  o.snapshots.keep_entries = c.storage.snapshot_keep_entries;
  o.snapshots.heard_ticks_max = static_cast<std::uint64_t>(follower_silence_ms / o.tick_ms);
  o.memory_quota_bytes = c.base_quota_bytes.value_or(c.limits.memory_quota_bytes);
  if (p.memory->limit() != 0) o.larger_quota_bytes = c.limits.memory_quota_bytes;
  o.history.keep_ms = c.storage.history_keep_time.count();
  o.history.keep_revisions = c.storage.history_keep_revisions;
  o.history.uses_free_quota = c.storage.history_keep_bytes == config::automatic_size;
  o.history.keep_bytes = o.history.uses_free_quota ? config::default_history_bytes(o.memory_quota_bytes)
                                                   : c.storage.history_keep_bytes;
  o.history.keep_newest_deletions = c.etcd.has_value();
  o.backup = {c.backup.to.target, c.backup.log_every.count(), c.backup.backlog_bytes};
  if (p.archive && p.archive->key) o.backup.key_id = p.archive->key->id();
  o.verify_every_ms = c.storage.verify_every.count();
  o.cluster = p.cluster;
  o.address_problem = p.address_problem;
  if (c.etcd) o.etcd_url = net::url_for_clients(*c.etcd, c.peer, c.etcd_port.tls.has_value());
  o.initial_token = p.initial_token;
  o.allow_auth_disable = c.etcd_port.allow_auth_disable;
  o.allows_read_replicas = c.read_replicas.allow;
  o.read_replica_absence_ms = c.read_replicas.remove_after.count();
  o.memory = p.memory;
  o.report = [metrics = p.metrics, memory = p.memory_gauges, backups = p.backup_gauges, gateway = p.gateway,
              alive = p.alive](const raft_report& now) {
    alive->disk_hangs(now.log_stalled_ms >= disk_stall::patience_ms && !now.log.disk_full);
    metrics->show(now);
    memory->show(now.usage);
    backups->show(now.status);
    gateway->set_members(now.status.members, now.facts.access.on_since() != index_t{});
  };
  return o;
}

peer_identity_options options_of_peer_identity(node_parts& p) {
  auto& c = *p.config;
  peer_identity_options o;
  o.files = &real_file_system();
  o.data_folder = c.data_dir;
  o.identity = p.data.identity;
  o.record = p.data.record;
  o.self = {c.id, p.data.identity.storage, c.peer.to_string(), c.http.to_string(), true};
  for (auto& a : c.peer_addresses())
    o.addresses.push_back(a.to_string());
  std::sort(o.addresses.begin(), o.addresses.end());
  for (auto& m : c.members)
    if (m.id)
      o.ids.emplace(m.peer.to_string(), *m.id);
    else
      o.http_addresses.emplace(m.peer.to_string(), m.http.to_string());
  o.fresh_cluster = p.fresh_cluster;
  o.restart = p.restart;
  o.rebuilt = !p.data.recoveries.empty();
  o.listen_ms = founder_listens_ms;
  o.join = c.join;
  o.form_or_join = c.form_or_join;
  o.build.version = TROUPE_VERSION;
  return o;
}

peer_link_options options_of_link(const node_parts& p, const config::address& peer, std::uint64_t seed) {
  auto& self = p.config->peer;
  peer_link_options o;
  o.self_address = self.to_string();
  o.peer_address = peer.to_string();
  o.peer_host = peer.host;
  o.peer_port = peer.port;
  for (auto& m : p.config->members) {
    if (m.peer != peer) continue;
    if (m.id) o.peer_name = m.id->name;
    o.peer_http_address = m.http.to_string();
  }
  o.dials = config::dials(self, peer);
  o.incarnation = p.incarnation;
  o.seed = seed;
  return o;
}

} // namespace troupe
