#include "client/cli/json.hpp"

#include "command/codec.hpp"
#include "command/limits.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/json.hpp"
#include "formats/json/search_call.hpp"
#include "formats/json/text.hpp"
#include "formats/json/transaction.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace troupe::client {

namespace {

/// The defaults of nodes.
constexpr net::json_options json_defaults;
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

} // namespace

result<transaction> transaction_from_json(std::string_view body) {
  return read_write(net::read_txn, body);
}

result<line_write> operations_from_line(std::string_view line) {
  auto read = net::read_dump_line(line);
  if (!read) return invalid_json(read.error());
  return *std::move(read);
}

bool is_blank(std::string_view line) {
  return line.find_first_not_of(" \t\r") == std::string_view::npos;
}

result<transaction> bulk_from_json(std::string_view text) {
  return read_write(net::read_bulk, text);
}

result<net::search_call> search_from_json(std::string_view body) {
  auto root = net::read_json(body, json_depth_max);
  if (!root) return invalid_json(root.error());
  net::search_call call;
  if (auto read = net::read_search(*root, call); !read) return invalid_json(read.error());
  if (const auto bad = net::check_json_search(call.search))
    return failure{failure_kind::invalid, net::refusal_text(*bad)};
  return call;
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
                     const std::optional<item_vectors>& vectors, net::vector_format format) {
  return as_line(net::value_document(item, end ? &*end : nullptr, vectors ? &*vectors : nullptr, format));
}

std::string scan_item_json(const key_value& item, bool keys_only, const item_end* end,
                           const item_vectors* vectors, net::vector_format format) {
  if (keys_only)
    return as_line(net::json_object([&](net::json_writer& out) {
      out.add("key", net::json_bytes{item.key}).add("mod_revision", item.mod_revision.value);
    }));
  return as_line(net::dump_line_document(item, end, vectors, format));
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
std::string search_json(const net::search_call& asked, const search_result& found) {
  return as_line(net::search_document(net::view_of(asked), found));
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
