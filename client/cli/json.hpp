#pragma once

// JSON of the command line: the same as in the HTTP interface (docs/reference/http.md), parsed and written by
// the same code (formats/json/), so that both always agree.

#include "client/client.hpp"
#include "formats/json/dump_line.hpp"
#include "formats/json/search_call.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::client {

/// Parses the body of POST /v1/txn.
result<transaction> transaction_from_json(std::string_view body);
/// Parses the body of POST /v1/bulk.
result<transaction> bulk_from_json(std::string_view text);
using net::line_write;
/// As net::read_dump_line().
result<line_write> operations_from_line(std::string_view line);
/// Whether a line has nothing but blanks.
bool is_blank(std::string_view line);
/// Parses the body of POST /v1/search.
result<net::search_call> search_from_json(std::string_view body);
/// Parses the body of POST /v1/searches.
result<std::vector<net::search_call>> searches_from_json(std::string_view body);
/// Checks that the text is exactly one JSON document.
result<void> check_json_value(std::string_view text);
/// The media type of a value for which none was given: text if it is valid UTF-8, otherwise bytes.
media_type guess_media_type(std::string_view value);

// Each of these returns one line that ends with a line feed.
std::string put_json(const std::string& key, const put_done& done, const key_end& end = {},
                     bool previous = false);
std::string erase_json(const std::string& key, const erase_done& done);
std::string erase_range_json(const erase_range_done& done);
std::string increment_json(const std::string& key, const increment_done& done);
std::string get_json(const key_value& item, const std::optional<item_end>& end = {},
                     const std::optional<item_vectors>& vectors = {}, net::vector_format format = {});
std::string touch_json(const std::string& key, const touch_done& done);
std::string grant_json(std::int64_t ttl_ms, const lease_granted& done);
std::string revoke_json(lease_id lease, const lease_revoked& done);
/// `asked` ascending.
std::string renew_json(const std::vector<lease_id>& asked, const std::vector<lease_status>& renewed);
std::string leases_json(const std::vector<lease_status>& leases);
std::string revision_json(const watch_request& asked, const revision_events& events);
std::string change_json(const watch_request& asked, revision_t revision, const key_event& change);
/// The document of get_json(), or the key and its revision alone. JSON with blanks between its tokens, or
/// with more escapes than necessary, is there a second time, as the string "exact".
std::string scan_item_json(const key_value& item, bool keys_only, const item_end* end = nullptr,
                           const item_vectors* vectors = nullptr, net::vector_format format = {});
std::string count_json(std::uint64_t count, revision_t revision);
std::string bulk_json(std::size_t count, const command_result& result);
std::string transaction_json(const transaction& asked, const command_result& done);
/// `asked` is what the result answers.
std::string search_json(const net::search_call& asked, const search_result& found);
std::string searches_json(const std::vector<net::search_call>& asked, const search_result& joined);
std::string retry_embeddings_json(const command_result& done);
std::string status_json(const cluster_status& status);
std::string snapshot_json(const snapshot_result& done);
std::string transfer_json(const transfer_result& done);
std::string member_json(const node_id& id, const member_result& done);
/// {"error":"unavailable","detail":"..."}
std::string error_json(std::string_view name, std::string_view detail);

} // namespace troupe::client
