#pragma once

// Responses and headers that several families of routes have.

#include "command/request.hpp"
#include "net/http/message.hpp"

#include <string>

namespace troupe::net::api {

/// Returns a response with a JSON document, to which it adds the final line feed. `headers` are further
/// lines, each ended by CRLF.
http_response json_response(unsigned status, std::string&& body, std::string&& headers = {});
/// Returns the header line "Troupe-Revision: ...", with its CRLF.
std::string revision_header(revision_t revision);
/// Appends the line "Idempotent-Replayed: true" if the result is that of an earlier request with the same
/// idempotency key.
void append_replayed(std::string& headers, const command_result& result);
/// Returns the response to a write that was applied: the JSON document, with the header Troupe-Revision, and
/// Idempotent-Replayed if the result is that of an earlier request.
http_response write_response(const command_result& result, std::string&& document, unsigned status = 200);
/// Returns the response to a read at a revision that is compacted (410) or in the future (504). Precondition:
/// the code is not ok.
http_response render_query_refused(const query_result& result);
/// Returns the response for an answer that is not of the kind that was asked for: the problem document of a
/// refusal, and an internal error for anything else.
http_response render_other_answer(const decltype(answer::body)& body);
/// Returns the string member `name`, such as "detail", of the response's problem document. Returns an empty
/// string if the member is missing or the body is no JSON.
std::string problem_member(const http_response& response, std::string_view name);

} // namespace troupe::net::api
