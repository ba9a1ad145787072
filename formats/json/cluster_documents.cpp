// The state of the cluster, and changes of it, as JSON.

#include "base/utc_text.hpp"
#include "command/health.hpp"
#include "command/memory_text.hpp"
#include "formats/json/documents.hpp"

namespace troupe::net {

namespace {

void add_usage(json_writer& out, const node_usage& usage) {
  out.add("disk_free_bytes", usage.disk_free_bytes).add("disk_size_bytes", usage.disk_size_bytes);
  out.add("log_bytes", usage.log_bytes).add("resident_bytes", usage.resident_bytes);
  out.add("disk_slow", usage.disk_slow);
  if (const auto& v = usage.values)
    out.member("values").object([&] {
      out.add("logical_bytes", v->logical_bytes).add("disk_bytes", v->disk_bytes);
      out.add("cache_bytes", v->cache_bytes).add("cache_limit_bytes", v->cache_limit_bytes);
      out.add("cache_hits", v->hits).add("cache_misses", v->misses).add("failed_reads", v->failed_reads);
    });
  const auto& m = usage.memory;
  if (m.limit_bytes == 0) return;
  out.member("memory").object([&] {
    out.add("limit_bytes", m.limit_bytes).add("data_bytes", m.data_bytes);
    out.add("text_index_bytes", m.text_index_bytes).add("vector_index_bytes", m.vector_index_bytes);
    out.add("request_bytes", m.request_bytes).add("other_bytes", other_memory_bytes(usage));
    out.add("full", m.full).add("index_missing", m.index_missing);
  });
}

std::optional<std::string> time_or_null(std::int64_t unix_ms) {
  return unix_ms <= 0 ? std::nullopt : std::optional{utc_text_ms(unix_ms)};
}

void add_backup_status(json_writer& out, const backup_status& b) {
  out.add("target", b.target).add("restorable_time", time_or_null(b.restorable_unix_ms));
  out.add("restorable_revision", b.revision.value).add("full_backup_time", time_or_null(b.full_unix_ms));
  out.add("problem", or_null(b.problem));
}

void add_addresses(json_writer& out, const member_status& m) {
  out.add("id", m.id.name).add("peer_address", m.peer_address).add("http_address", m.http_address);
}

void add_member_status(json_writer& out, const member_status& m) {
  add_addresses(out, m);
  out.add("role", to_string(m.role)).add("match_index", m.match.value);
  out.add("last_contact_ms", m.last_contact_ms < 0 ? std::nullopt : std::optional{m.last_contact_ms});
  out.add("voter", m.voter).add("keeps_up", m.keeps_up);
  out.add("disk_full", m.disk_full).add("lost_log", m.lost_log);
  out.add("version", or_null(m.version)).add("known_feature_level", m.known_level);
  if (m.read_replica) out.add("read_replica", true);
  if (m.replica != replica_state::agrees) out.add("replica", to_string(m.replica));
  if (m.usage) out.member("usage").object([&] { add_usage(out, *m.usage); });
}

void add_health(json_writer& out, const health& h) {
  out.add("status", to_string(h.state)).add("summary", h.summary);
  out.add("voters", h.voters).add("voters_ok", h.voters_ok).add("tolerates", h.tolerates);
  out.add("index_lag", h.index_lag).add("problems", h.problems);
  out.objects("members", h.members, [&](const member_health& m) {
    out.add("id", m.id.name).add("state", to_string(m.state)).add("lag", m.lag);
  });
}

void add_search_status(json_writer& out, const search_status& s) {
  out.add("text_on", s.text_on).add("vectors_on", s.vectors_on).add("ready", s.ready);
  out.add("indexed_revision", s.indexed_revision.value).add("vector_revision", s.vector_revision.value);
  out.add("documents", s.documents).add("vectors", s.vectors).add("vectors_waiting", s.vectors_waiting);
  out.add("pending", s.pending).add("failed", s.failed).add("model", or_null(s.model));
}

} // namespace

std::string cluster_document(const cluster_status& s) {
  return json_object([&](json_writer& out) {
    out.add("cluster_id", or_null(s.cluster ? s.cluster.to_string() : std::string{}));
    out.add("node_id", s.self.name).add("role", to_string(s.role));
    out.add("leader", or_null(s.leader.name)).add("term", s.term.value);
    out.add("commit_index", s.commit.value).add("applied_index", s.applied.value);
    out.add("first_index", s.first.value).add("last_index", s.last.value);
    out.add("snapshot_index", s.snapshot.value);
    out.add("revision", s.revision.value).add("compacted_revision", s.compacted.value);
    out.add("keys", s.keys).add("log_bytes", s.log_bytes);
    out.member("memory").object([&] {
      out.add("logical_bytes", s.memory_bytes)
          .add("quota_bytes", s.memory_quota)
          .add("alarm", s.memory_alarm);
    });
    out.add("disk_full", s.disk_full).add("version", s.version);
    out.add("feature_level", s.level).add("feature_level_held", s.level_held);
    out.objects("members", s.members, [&](auto& one) { add_member_status(out, one); });
    out.objects("waiting", s.waiting, [&](auto& one) { add_addresses(out, one); });
    out.member("search").object([&] { add_search_status(out, s.search); });
    if (!s.model_problem.empty()) out.add("model_problem", s.model_problem);
    out.member("health").object([&] { add_health(out, assess(s)); });
    if (s.by_leader) out.member("leader_health").object([&] { add_health(out, assess_with_leader(s)); });
    out.add("recovered", or_null(s.recovered));
    if (s.backup) out.member("backup").object([&] { add_backup_status(out, *s.backup); });
    if (s.compared_unix_ms != 0) out.add("compared_time", time_or_null(s.compared_unix_ms));
  });
}

std::string comparison_document(const comparison& done) {
  return json_object([&](json_writer& out) {
    out.add("index", done.index.value).add("revision", done.revision.value);
    out.objects("nodes", done.nodes, [&](const replica_result& node) {
      out.add("id", node.id.name).add("result", to_string(node.state));
      out.add("hash", or_null(node.hash)).add("reason", or_null(node.why_not));
    });
  });
}

std::string snapshot_document(const snapshot_result& result) {
  return json_object([&](json_writer& out) {
    out.add("index", result.index.value).add("term", result.term.value).add("bytes", result.bytes);
  });
}

std::string transfer_document(const transfer_result& result) {
  return json_object(
      [&](json_writer& out) { out.add("leader", result.leader.name).add("term", result.term.value); });
}

std::string member_document(std::string_view id, const member_result& result) {
  return json_object([&](json_writer& out) {
    out.add("id", id).add("changed", result.changed).add("index", result.index.value);
    out.add("voters", result.voters).add("learners", result.learners);
  });
}

} // namespace troupe::net
