#pragma once

// Responses and headers that several families of routes have.

#include "command/request.hpp"
#include "net/http/message.hpp"

#include <string>

namespace troupe::net::api {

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
/// For an answer that is not of the kind that was asked for.
http_response render_other_answer(const decltype(answer::body)& body);
/// A string in a problem document; empty if there is none.
std::string problem_member(const http_response& response, std::string_view name);

} // namespace troupe::net::api
