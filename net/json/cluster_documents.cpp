// The state of the cluster, and changes of it, as JSON.

#include "command/health.hpp"
#include "command/memory_text.hpp"
#include "net/json/documents.hpp"
#include "net/json/text.hpp"

namespace troupe::net {

namespace {

void append_text(std::string& out, std::string_view name, std::string_view text) {
  out += name;
  append_json_text(out, text);
}

void append_text_or_null(std::string& out, std::string_view name, std::string_view text) {
  if (!text.empty()) return append_text(out, name, text);
  out += name;
  out += "null";
}

/// Nodes below feature level 12 report none.
void append_memory(std::string& out, const node_usage& usage) {
  const auto& m = usage.memory;
  if (m.limit_bytes == 0) return;
  append_field(out, ",\"memory\":{\"limit_bytes\":", m.limit_bytes);
  append_field(out, ",\"data_bytes\":", m.data_bytes);
  append_field(out, ",\"text_index_bytes\":", m.text_index_bytes);
  append_field(out, ",\"vector_index_bytes\":", m.vector_index_bytes);
  append_field(out, ",\"request_bytes\":", m.request_bytes);
  append_field(out, ",\"other_bytes\":", other_memory_bytes(usage));
  out += m.full ? ",\"full\":true" : ",\"full\":false";
  out += m.index_missing ? ",\"index_missing\":true}" : ",\"index_missing\":false}";
}

void append_member(std::string& out, const member_status& member) {
  append_text(out, "{\"id\":", member.id.name);
  append_text(out, ",\"peer_address\":", member.peer_address);
  append_text(out, ",\"http_address\":", member.http_address);
  append_text(out, ",\"role\":", to_string(member.role));
  append_field(out, ",\"match_index\":", member.match.value);
  out += ",\"last_contact_ms\":";
  if (member.last_contact_ms < 0)
    out += "null";
  else
    append_number(out, member.last_contact_ms);
  out += member.voter ? ",\"voter\":true" : ",\"voter\":false";
  out += member.keeps_up ? ",\"keeps_up\":true" : ",\"keeps_up\":false";
  out += member.disk_full ? ",\"disk_full\":true" : ",\"disk_full\":false";
  out += member.lost_log ? ",\"lost_log\":true" : ",\"lost_log\":false";
  append_text_or_null(out, ",\"version\":", member.version);
  append_field(out, ",\"known_feature_level\":", std::uint64_t{member.known_level});
  if (member.usage) {
    append_field(out, ",\"usage\":{\"disk_free_bytes\":", member.usage->disk_free_bytes);
    append_field(out, ",\"disk_size_bytes\":", member.usage->disk_size_bytes);
    append_field(out, ",\"log_bytes\":", member.usage->log_bytes);
    append_field(out, ",\"resident_bytes\":", member.usage->resident_bytes);
    out += member.usage->disk_slow ? ",\"disk_slow\":true" : ",\"disk_slow\":false";
    append_memory(out, *member.usage);
    out += '}';
  }
  out += '}';
}

void append_health(std::string& body, std::string_view name, const health& h) {
  body += name;
  append_text(body, "{\"status\":", to_string(h.state));
  append_text(body, ",\"summary\":", h.summary);
  append_field(body, ",\"voters\":", std::uint64_t{h.voters});
  append_field(body, ",\"voters_ok\":", std::uint64_t{h.voters_ok});
  append_field(body, ",\"tolerates\":", std::uint64_t{h.tolerates});
  append_field(body, ",\"index_lag\":", h.index_lag);
  body += ",\"problems\":[";
  for (auto& p : h.problems)
    append_text(body, &p == &h.problems.front() ? "" : ",", p);
  body += "],\"members\":[";
  for (auto& m : h.members) {
    append_text(body, &m == &h.members.front() ? "{\"id\":" : ",{\"id\":", m.id.name);
    append_text(body, ",\"state\":", to_string(m.state));
    append_field(body, ",\"lag\":", m.lag);
    body += '}';
  }
  body += "]}";
}

void append_search(std::string& out, const search_status& search) {
  out += ",\"search\":{\"text_on\":";
  out += search.text_on ? "true" : "false";
  out += ",\"vectors_on\":";
  out += search.vectors_on ? "true" : "false";
  out += ",\"ready\":";
  out += search.ready ? "true" : "false";
  append_field(out, ",\"indexed_revision\":", search.indexed_revision.value);
  append_field(out, ",\"vector_revision\":", search.vector_revision.value);
  append_field(out, ",\"documents\":", search.documents);
  append_field(out, ",\"vectors\":", search.vectors);
  append_field(out, ",\"pending\":", search.pending);
  append_field(out, ",\"failed\":", search.failed);
  append_text_or_null(out, ",\"model\":", search.model);
  out += '}';
}

} // namespace

std::string cluster_document(const cluster_status& status) {
  std::string document;
  append_text_or_null(document,
                      "{\"cluster_id\":", status.cluster ? status.cluster.to_string() : std::string{});
  append_text(document, ",\"node_id\":", status.self.name);
  append_text(document, ",\"role\":", to_string(status.role));
  append_text_or_null(document, ",\"leader\":", status.leader.name);
  append_field(document, ",\"term\":", status.term.value);
  append_field(document, ",\"commit_index\":", status.commit.value);
  append_field(document, ",\"applied_index\":", status.applied.value);
  append_field(document, ",\"first_index\":", status.first.value);
  append_field(document, ",\"last_index\":", status.last.value);
  append_field(document, ",\"snapshot_index\":", status.snapshot.value);
  append_field(document, ",\"revision\":", status.revision.value);
  append_field(document, ",\"compacted_revision\":", status.compacted.value);
  append_field(document, ",\"keys\":", status.keys);
  append_field(document, ",\"log_bytes\":", status.log_bytes);
  append_field(document, ",\"memory\":{\"logical_bytes\":", status.memory_bytes);
  append_field(document, ",\"quota_bytes\":", status.memory_quota);
  document += status.memory_alarm ? ",\"alarm\":true}" : ",\"alarm\":false}";
  document += status.disk_full ? ",\"disk_full\":true" : ",\"disk_full\":false";
  append_text(document, ",\"version\":", status.version);
  append_field(document, ",\"feature_level\":", std::uint64_t{status.level});
  document += status.level_held ? ",\"feature_level_held\":true" : ",\"feature_level_held\":false";
  document += ",\"members\":[";
  for (auto& member : status.members) {
    if (&member != &status.members.front()) document += ',';
    append_member(document, member);
  }
  document += "],\"waiting\":[";
  for (auto& node : status.waiting) {
    append_text(document, &node == &status.waiting.front() ? "{\"id\":" : ",{\"id\":", node.id.name);
    append_text(document, ",\"peer_address\":", node.peer_address);
    append_text(document, ",\"http_address\":", node.http_address);
    document += '}';
  }
  document += ']';
  append_search(document, status.search);
  append_health(document, ",\"health\":", assess(status));
  if (status.by_leader) append_health(document, ",\"leader_health\":", assess_with_leader(status));
  append_text_or_null(document, ",\"recovered\":", status.recovered);
  document += '}';
  return document;
}

std::string snapshot_document(const snapshot_result& result) {
  std::string document;
  append_field(document, "{\"index\":", result.index.value);
  append_field(document, ",\"term\":", result.term.value);
  append_field(document, ",\"bytes\":", result.bytes);
  document += '}';
  return document;
}

std::string transfer_document(const transfer_result& result) {
  std::string document;
  append_text(document, "{\"leader\":", result.leader.name);
  append_field(document, ",\"term\":", result.term.value);
  document += '}';
  return document;
}

std::string member_document(std::string_view id, const member_result& result) {
  std::string document = "{\"id\":";
  append_json_text(document, id);
  document += result.changed ? ",\"changed\":true" : ",\"changed\":false";
  document += ",\"index\":";
  append_number(document, result.index.value);
  document += ",\"voters\":";
  append_number(document, std::uint64_t{result.voters});
  document += ",\"learners\":";
  append_number(document, std::uint64_t{result.learners});
  document += '}';
  return document;
}

} // namespace troupe::net
