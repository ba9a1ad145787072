#include "client/cli/json.hpp"

#include "command/codec.hpp"
#include "command/limits.hpp"
#include "command/vectors.hpp"
#include "net/json/documents.hpp"
#include "net/json/json.hpp"
#include "net/json/search_call.hpp"
#include "net/json/text.hpp"
#include "net/json/transaction.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace troupe::client {

namespace {

/// The defaults of nodes. Only they know the dimension of their vectors.
constexpr net::json_options json_defaults{.vector_dimension = net::json_options::any_dimension};
constexpr std::size_t json_depth_max = json_defaults.json_depth_max;

failure invalid_json(const error& why) {
  return {failure_kind::invalid, why.detail};
}

using transaction_reader = troupe::result<transaction> (*)(net::json_node&, const net::json_options&);

/// Uses the hard limits of the formats; a node checks its own limits, which may be lower.
result<transaction> read_write(transaction_reader read, std::string_view body) {
  auto root = net::read_json(body, json_depth_max);
  if (!root) return invalid_json(root.error());
  auto write = read(*root, json_defaults);
  if (!write) return invalid_json(write.error());
  command proposed;
  proposed.body = *std::move(write);
  constexpr command_bounds bounds{limits::key_bytes_max, limits::command_bytes_max,
                                  limits::command_bytes_max};
  if (auto valid = validate(proposed, bounds); !valid) return invalid_json(valid.error());
  return std::get<transaction>(std::move(proposed.body));
}

/// Stored JSON may have line ends between its tokens, where blanks mean the same. Strings have none in JSON.
std::string as_line(std::string document) {
  for (auto& c : document)
    if (c == '\n' || c == '\r') c = ' ';
  document += '\n';
  return document;
}

command_result applied(revision_t revision) {
  command_result r;
  r.succeeded = true;
  r.revision = revision;
  return r;
}

/// The members of a line that `troupe scan --json` printed; those that the line lacks are null.
struct scan_line {
  const net::json_node* key = nullptr;
  const net::json_node* value = nullptr;
  const net::json_node* media_type = nullptr;
  const net::json_node* mod_revision = nullptr;
  const net::json_node* exact = nullptr;
  const net::json_node* ttl_ms = nullptr;
  const net::json_node* lease = nullptr;
  const net::json_node* vector = nullptr;
  const net::json_node* further_vectors = nullptr;
  bool vector_superseded = false;
};

/// nullopt for a line that has other members, or lacks some: it was written by hand.
std::optional<scan_line> read_scan_line(const net::json_node& line) {
  scan_line found;
  for (std::size_t i = 0; i < line.names.size(); ++i) {
    const auto& name = line.names[i];
    const auto* member = &line.children[i];
    if (name == "key")
      found.key = member;
    else if (name == "value")
      found.value = member;
    else if (name == "media_type")
      found.media_type = member;
    else if (name == "mod_revision")
      found.mod_revision = member;
    else if (name == "exact")
      found.exact = member;
    else if (name == "ttl_ms")
      found.ttl_ms = member;
    else if (name == "lease")
      found.lease = member;
    else if (name == "vector")
      found.vector = member;
    else if (name == "further_vectors")
      found.further_vectors = member;
    else if (name == "vector_superseded")
      found.vector_superseded = member->truth;
    else if (name != "create_revision" && name != "version" && name != "vector_source")
      return std::nullopt;
  }
  if (!found.key || !found.value || !found.media_type || !found.mod_revision) return std::nullopt;
  return found;
}

/// Parses JSON text as the member "value" of a line.
std::optional<net::json_node> read_value(std::string_view text) {
  auto line = net::read_json("{\"value\":" + std::string{text} + "}", net::json_depth_any);
  if (!line || line->children.size() != 1) return std::nullopt;
  return std::move(line->children.front());
}

/// The JSON text of a parsed value. It has no blanks between its tokens.
std::string compact_json(const net::json_node& value) {
  if (value.type == media_type::json) return net::compact_json(value.text);
  if (value.type == media_type::bytes) return value.text;
  std::string text;
  net::append_json_string(text, value.text);
  return text;
}

/// Nothing if the line has two ends, or one that is out of range.
std::optional<key_end> end_in(const scan_line& line) {
  if (!line.ttl_ms && !line.lease) return key_end{};
  if (line.ttl_ms && line.lease) return std::nullopt;
  const auto number = net::parse_u64((line.lease ? line.lease : line.ttl_ms)->text);
  if (line.lease && number > 0u && number <= limits::lease_id_max) return key_end::with(lease_id{*number});
  if (line.lease || !number || *number > limits::ttl_ms_max) return std::nullopt;
  return key_end::after(std::max<std::int64_t>(1, static_cast<std::int64_t>(*number)));
}

/// The put that stores again what `troupe scan --json` has read, byte for byte.
result<put_operation> put_again(const scan_line& line) {
  const auto bad = [](const char* why) { return failure{failure_kind::invalid, why}; };
  auto key = net::read_json_bytes(*line.key);
  if (!key) return bad("\"key\" must be a string, or an object with only \"base64\"");
  const auto end = end_in(line);
  if (!end) return bad("\"ttl_ms\" must be a TTL of up to ten years, or \"lease\" a lease id");
  for (const auto type : {media_type::bytes, media_type::text, media_type::json}) {
    if (line.media_type->text != net::media_type_name(type)) continue;
    const auto& value = *line.value;
    if (value.type != media_type::bytes && value.type != type && type != media_type::json)
      return bad("\"media_type\" does not match the value");
    auto text = type == media_type::json ? compact_json(value) : value.text;
    // Somebody may have changed the value since it was printed: then "exact" is out of date.
    if (line.exact && type == media_type::json)
      if (auto exact = read_value(line.exact->text);
          exact && exact->type == value.type && compact_json(*exact) == text)
        text = line.exact->text;
    return put_operation{*std::move(key), blob{text}, type, *end};
  }
  return bad("\"media_type\" must be text/plain, application/json or application/octet-stream");
}

/// Precondition: the line has a vector.
result<put_embedding_operation> embed_again(const scan_line& line, std::string key) {
  const failure bad{failure_kind::invalid,
                    "\"vector\" is an array of numbers or null, and \"further_vectors\" has up to " +
                        std::to_string(limits::passages_max - 1) + " arrays of the same length"};
  if (line.vector->tag != net::json_node::kind::vector) return bad;
  passage_vectors all{{{}}, line.vector->numbers};
  if (line.further_vectors) {
    const auto& rows = *line.further_vectors;
    if (rows.tag != net::json_node::kind::array || rows.children.size() >= limits::passages_max) return bad;
    for (const auto& row : rows.children) {
      if (row.numbers.size() != line.vector->numbers.size()) return bad;
      all.passages.emplace_back();
      all.vectors.insert(all.vectors.end(), row.numbers.begin(), row.numbers.end());
    }
  }
  return put_embedding_operation{std::move(key), {}, {}, embedding_outcome::embedded, encode_vectors(all)};
}

} // namespace

result<transaction> transaction_from_json(std::string_view body) {
  return read_write(net::read_txn, body);
}

result<line_write> operations_from_line(std::string_view line) {
  const auto parsed = net::read_json(line, net::json_depth_any);
  if (!parsed) return failure{failure_kind::invalid, parsed.error().detail};
  if (parsed->names.size() == 1 && parsed->names.front() == "delete")
    if (auto key = net::read_json_bytes(parsed->children.front()))
      return line_write{{delete_operation{*std::move(key)}}};
  if (const auto scanned = read_scan_line(*parsed)) {
    auto put = put_again(*scanned);
    if (!put) return put.error();
    if (!scanned->vector || scanned->vector->tag == net::json_node::kind::null)
      return line_write{{*std::move(put)}, scanned->vector_superseded};
    auto embedding = embed_again(*scanned, put->key);
    if (!embedding) return embedding.error();
    return line_write{{*std::move(put), *std::move(embedding)}};
  }
  auto write = read_write(net::read_bulk, "{\"items\":[" + std::string{line} + "]}");
  if (write) return line_write{std::move(write->success)};
  constexpr std::string_view place = "items[0]: ";
  const auto& detail = write.error().detail;
  return failure{failure_kind::invalid, detail.substr(detail.starts_with(place) ? place.size() : 0)};
}

bool is_blank(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

result<transaction> bulk_from_json(std::string_view text) {
  return read_write(net::read_bulk, text);
}

result<search_request> search_from_json(std::string_view body) {
  auto root = net::read_json(body, json_depth_max);
  if (!root) return invalid_json(root.error());
  net::search_call call;
  if (auto read = net::read_search(*root, call); !read) return invalid_json(read.error());
  if (const auto bad = net::check_json_search(call.search))
    return failure{failure_kind::invalid, net::refusal_text(*bad)};
  return std::move(call.search);
}

result<std::vector<net::search_call>> searches_from_json(std::string_view body) {
  auto root = net::read_json(body, json_depth_max);
  if (!root) return invalid_json(root.error());
  auto calls = net::read_searches(*root, {});
  if (!calls) return invalid_json(calls.error());
  if (const auto bad = net::check_json_searches(*calls))
    return failure{failure_kind::invalid, net::refusal_text(*bad)};
  return std::move(*calls);
}

result<void> check_json_value(std::string_view text) {
  if (auto fine = net::check_json(text, json_depth_max); !fine)
    return failure{failure_kind::invalid, fine.error().detail};
  return {};
}

media_type guess_media_type(std::string_view value) {
  return is_utf8(value) ? media_type::text : media_type::bytes;
}

std::string put_json(const std::string& key, const put_done& done, const key_end& end, bool previous) {
  auto r = applied(done.revision);
  r.results.emplace_back(put_result{done.created, done.previous});
  r.truncated = done.withheld;
  r.warnings = done.warnings;
  return as_line(net::put_document(key, r, end, previous));
}

std::string touch_json(const std::string& key, const touch_done& done) {
  return as_line(net::touch_document(key, done.revision, done.found));
}

std::string grant_json(std::int64_t ttl_ms, const lease_granted& done) {
  auto r = applied(done.revision);
  r.results.emplace_back(lease_result{done.lease, 0});
  return as_line(net::grant_document(ttl_ms, r));
}

std::string revoke_json(lease_id lease, const lease_revoked& done) {
  auto r = applied(done.revision);
  r.results.emplace_back(lease_result{lease, done.deleted});
  return as_line(net::revoke_document(lease, r));
}

std::string renew_json(const std::vector<lease_id>& asked, const std::vector<lease_status>& renewed) {
  query_result r;
  r.leases = renewed;
  return as_line(net::renew_document(asked, r));
}

std::string leases_json(const std::vector<lease_status>& leases) {
  query_result r;
  r.leases = leases;
  return as_line(net::leases_document(r));
}

std::string revision_json(const watch_request& asked, const revision_events& events) {
  return as_line(net::revision_document(asked, events));
}

std::string change_json(const watch_request& asked, revision_t revision, const key_event& change) {
  return as_line(net::change_document(asked, revision, change));
}

std::string erase_json(const std::string& key, const erase_done& done) {
  auto r = applied(done.revision);
  r.results.emplace_back(delete_result{done.deleted, done.previous});
  r.truncated = done.withheld;
  return as_line(net::delete_document(key, r));
}

std::string erase_range_json(const erase_range_done& done) {
  auto r = applied(done.revision);
  if (!done.withheld) r.results.emplace_back(delete_range_result{done.deleted, done.previous});
  return as_line(net::delete_range_document(r));
}

std::string increment_json(const std::string& key, const increment_done& done) {
  auto r = applied(done.revision);
  r.results.emplace_back(increment_result{done.value});
  return as_line(net::increment_document(key, r));
}

std::string get_json(const key_value& item, const std::optional<item_end>& end,
                     const std::optional<item_vectors>& vectors) {
  return as_line(net::value_document(item, end ? &*end : nullptr, vectors ? &*vectors : nullptr));
}

std::string scan_item_json(const key_value& item, bool keys_only, const item_end* end,
                           const item_vectors* vectors) {
  if (keys_only)
    return as_line(net::json_object([&](net::json_writer& out) {
      out.add("key", net::json_bytes{item.key}).add("mod_revision", item.mod_revision.value);
    }));
  const auto text = item.value.view();
  if (item.type != media_type::json || !net::check_json(text, net::json_depth_any))
    return as_line(net::value_document(item, end, vectors));
  const auto value = read_value(text);
  if (!value) {
    // An object like {"base64":"?"}. As base64 itself it can be read again.
    auto encoded = item;
    encoded.value =
        blob{net::json_object([&](net::json_writer& out) { out.add("base64", net::to_base64(text)); })};
    return as_line(net::value_document(encoded, end, vectors));
  }
  return as_line(net::json_object([&](net::json_writer& out) {
    net::add_item(out, item, false, end, vectors);
    if (value->type == media_type::bytes || compact_json(*value) != text) out.add("exact", text);
  }));
}

std::string count_json(std::uint64_t count, revision_t revision) {
  return as_line(net::count_document(count, revision));
}

std::string bulk_json(std::size_t count, const command_result& result) {
  return as_line(net::bulk_document(count, result));
}

std::string transaction_json(const transaction& asked, const command_result& done) {
  return as_line(net::txn_document(done, json_defaults.txn_answer_bytes_max, &asked));
}
std::string search_json(const search_request& asked, const search_result& found, bool html) {
  return as_line(net::search_document(net::view_of({asked, 0, html}), found));
}
std::string searches_json(const std::vector<net::search_call>& asked, const search_result& joined) {
  std::vector<net::search_view> views;
  for (const auto& call : asked)
    views.push_back(net::view_of(call));
  return as_line(net::searches_document(views, joined));
}
std::string retry_embeddings_json(const command_result& done) {
  return as_line(net::retry_embeddings_document(done));
}
std::string status_json(const cluster_status& status) {
  return as_line(net::cluster_document(status));
}
std::string snapshot_json(const snapshot_result& done) {
  return as_line(net::snapshot_document(done));
}
std::string transfer_json(const transfer_result& done) {
  return as_line(net::transfer_document(done));
}

std::string member_json(const node_id& id, const member_result& done) {
  return as_line(net::member_document(id.name, done));
}

std::string error_json(std::string_view name, std::string_view detail) {
  return as_line(
      net::json_object([&](net::json_writer& out) { out.add("error", name).add("detail", detail); }));
}

} // namespace troupe::client
