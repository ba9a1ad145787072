#pragma once

// What several families of routes need to read requests and to render answers. For the .cpp files of net/api
// only.

#include "net/api/problems.hpp"
#include "net/api/routes.hpp"
#include "net/json/media_types.hpp"

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net::api {

/// Refuses query parameters that are not among `known`, or that are given twice.
parsed<void> check_parameters(const http_target& target, std::initializer_list<std::string_view> known);
/// The parameter `consistency`; linearizable when it is not given.
parsed<consistency> read_mode(const http_target& target);
/// The parameter `revision`.
parsed<std::optional<revision_t>> read_revision(const http_target& target);
/// A parameter that is true or false.
parsed<bool> read_flag(const http_target& target, std::string_view name, bool if_not_given = false);

/// The parameter `limit`: items on one page.
parsed<std::uint32_t> read_limit(const route_request& request);

/// The call that proposes a transaction or another command. Checks its bounds, adds the stamp of the header
/// Idempotency-Key, encodes the command, and reads the parameter `embed`: whether the node embeds the new
/// values before it proposes.
parsed<http_call> write_call(route_request& request, decltype(command::body)&& what,
                             answer_renderer&& renderer);

/// The type of a value according to its Content-Type and its bytes, which are checked.
parsed<media_type> classify(const std::optional<std::string>& content_type, std::string_view body,
                            std::size_t depth_max);
/// Text must be valid UTF-8 and JSON must be valid JSON.
parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max);
/// 400, 411 and 415 for routes that need a body.
parsed<void> check_body_headers(const http_request& request);
/// For routes that accept no body.
parsed<void> check_no_body(const http_request& request);

/// A response with a JSON document; adds the final line feed.
http_response json_response(unsigned status, std::string&& body, std::string&& headers = {});
/// The header line "Troupe-Revision: ...".
std::string revision_header(revision_t revision);
/// Appends "Idempotent-Replayed: true" when the result is that of an earlier request with the same key.
void append_replayed(std::string& headers, const command_result& result);
/// The response to a write that was applied: its document, revision, and whether the result was remembered.
http_response write_response(const command_result& result, std::string&& document, unsigned status = 200);
/// The response to a read at a revision that is compacted or in the future. Precondition: the code is not ok.
http_response render_query_refused(const query_result& result);

} // namespace troupe::net::api
