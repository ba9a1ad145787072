// GET /v1/cluster, POST /v1/cluster/transfer, POST /v1/snapshot

#include "command/health.hpp"
#include "net/api/body.hpp"
#include "net/api/documents.hpp"
#include "net/json/text.hpp"

namespace troupe::net {

namespace {

using namespace api;

void append_text(std::string& out, std::string_view name, std::string_view text) {
  out += name;
  append_json_text(out, text);
}

void append_text_or_null(std::string& out, std::string_view name, std::string_view text) {
  if (!text.empty()) return append_text(out, name, text);
  out += name;
  out += "null";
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
  out += '}';
}

void append_health(std::string& body, const health& h) {
  append_text(body, ",\"health\":{\"status\":", to_string(h.state));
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

struct cluster_answer {
  static constexpr bool writes = false;

  http_response render(const cluster_status& status) const {
    return json_response(200, cluster_document(status));
  }
};

/// A lost answer is reported like that of a read: another snapshot does no harm.
struct snapshot_answer {
  static constexpr bool writes = false;

  http_response render(const snapshot_result& result) const {
    return json_response(200, snapshot_document(result));
  }
};

struct transfer_answer {
  static constexpr bool writes = true;

  http_response render(const transfer_result& result) const {
    return json_response(200, transfer_document(result));
  }
};

parsed<http_call> get_cluster(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  return http_call{status_request{}, request.options.timeout_ms, cluster_answer{}};
}

parsed<http_call> post_snapshot(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  if (auto valid = check_no_body(request.http); !valid) return std::move(valid).response();
  return http_call{snapshot_now_request{}, request.options.snapshot_timeout_ms, snapshot_answer{}};
}

/// The body is {"to":"n2"}, or empty.
parsed<http_call> post_transfer(route_request& request) {
  transfer_request transfer;
  if (request.http.body.empty()) {
    if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  } else {
    auto root = read_body(request, {});
    if (!root) return std::move(root).response();
    auto found = members(*root, std::array<std::string_view, 1>{"to"}, "the body");
    if (!found) return problem(problems::bad_body, found.error().detail);
    if (const auto* to = (*found)[0]) {
      auto id = id_in_body(to, "to");
      if (!id) return std::move(id).response();
      transfer.target = *std::move(id);
    }
  }
  return http_call{std::move(transfer), request.options.timeout_ms, transfer_answer{}};
}

constexpr std::string_view get_cluster_openapi = R"json(
"get": {
  "operationId": "getCluster", "tags": ["cluster"], "summary": "The cluster as this node sees it",
  "responses": {
    "200": {
      "description": "Status",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Cluster"}}}
    },
)json";

constexpr std::string_view post_transfer_openapi = R"json(
"post": {
  "operationId": "postTransfer", "tags": ["cluster"], "summary": "Hand the leadership to another node",
  "description": "Without a body, or without `to`, to the voter that holds most of the log. Writes wait
    meanwhile, and nothing is lost; it takes about as long as one write.",
  "requestBody": {
    "required": false,
    "content": {
      "application/json": {
        "schema": {
          "type": "object",
          "properties": {"to": {"type": "string", "example": "n2"}},
          "additionalProperties": false
        }
      }
    }
  },
  "responses": {
    "200": {
      "description": "Another node leads, or the wanted one did already",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Transfer"}}}
    },
    "409": {"$ref": "#/components/responses/NotPossible"},
)json";

constexpr std::string_view post_snapshot_openapi = R"json(
"post": {
  "operationId": "postSnapshot", "tags": ["cluster"],
  "summary": "Write a snapshot of this node and compact its log now",
  "responses": {
    "200": {
      "description": "Written",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Snapshot"}}}
    },
)json";

constexpr route cluster_table[]{
    {http_method::get, "/v1/cluster", route_family::cluster, get_cluster, get_cluster_openapi,
     read_errors_openapi},
    {http_method::post, "/v1/cluster/transfer", route_family::cluster, post_transfer, post_transfer_openapi,
     body_write_errors_openapi},
    {http_method::post, "/v1/snapshot", route_family::snapshot, post_snapshot, post_snapshot_openapi,
     read_errors_openapi},
};

} // namespace

constinit const route_table cluster_routes{cluster_table};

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
  append_health(document, assess(status));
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

} // namespace troupe::net
