#pragma once

// The Model Context Protocol over Streamable HTTP, without sessions, as a translation: a request to /mcp
// becomes requests to troupe's own routes, and their answers become its response. It serves revision
// 2026-07-28, and the earlier ones that begin with `initialize`.

#include "formats/json/mcp_message.hpp"
#include "net/http/parsed.hpp"
#include "net/mcp/tool_call.hpp"

namespace troupe::net {

struct mcp_options {
  bool enabled = true;       ///< false: /mcp answers 404
  bool allow_writes = false; ///< false: the tools that write are neither listed nor run
  std::string_view version;  ///< troupe's version; a string literal
};

/// The state of one request to /mcp. It does no I/O: begin() and resume() return either the next request that
/// the caller has to run against troupe's routes, or the final response for the client.
class mcp_exchange {
public:
  explicit mcp_exchange(const mcp_options& options) : options_(options) {}

  /// Reads the client's JSON-RPC message, and returns the first request to the routes, or the response if
  /// none is needed, such as 404 if MCP is off, 405 for a method other than POST, 400 for a malformed
  /// message, and 202 for one without an id, which is not run. `initialize`, `server/discover` and
  /// `tools/list` ask /v1/whoami, so that a wrong token shows when the client connects. Precondition: the
  /// request has passed check_request().
  parsed<http_request> begin(const http_request& request);
  /// Takes the routes' answer to the last request, and returns the next request or the response. A 401, and
  /// any failure outside of a tool call, goes to the client as it is. Other failures of a tool become a
  /// result with `isError`, which the model can read. Precondition: the last call of begin() or resume() has
  /// returned a request.
  parsed<http_request> resume(http_response&& answer);

private:
  /// Decides whether the message is of the newest protocol revision, and sets `is_current_`. If it is, checks
  /// its version and `_meta`, and that the MCP headers agree with the body; a failure is a 400. Messages of
  /// earlier revisions pass unchecked. `headers` is http_request::mcp_headers: "\nname:value" for each Mcp-
  /// header, with the name in lower case.
  parsed<void> check_version(const mcp_message& message, std::string_view headers);
  /// Begins a `tools/call`, and returns its first request to the routes. An unknown tool, or one that writes
  /// without `allow_writes`, gets a JSON-RPC error. Invalid arguments get a result with `isError`.
  parsed<http_request> call_tool(const mcp_message& message);
  /// Returns the tool's next request with the client's Authorization header, or a result with `isError` if
  /// the tool cannot make one.
  parsed<http_request> ask_for_tool() const;
  /// Writes the member `tools`. `caller` is the answer of /v1/whoami. The tools that write are listed only if
  /// `allow_writes` is set and the caller may write some key.
  void add_tools(json_writer& out, std::string_view caller) const;
  /// Writes an object with the server's name and version.
  void add_server(json_writer& out) const;
  /// Returns a JSON-RPC success response. `members` writes the members of its `result`; for the newest
  /// revision, `resultType` and `_meta` are added.
  http_response succeed(const json_members& members) const;
  /// Returns the response to a `tools/call`: the JSON object in `output`, both as text and as structured
  /// content, or the error's text with `isError`. The HTTP status is 200 in both cases.
  http_response tool_result(const result<std::string>& output) const;
  /// Returns a JSON-RPC error response with this HTTP status. `data` writes the members of the error's
  /// `data`.
  http_response fail(unsigned status, mcp_error code, std::string_view why,
                     const json_members& data = {}) const;

  mcp_options options_;
  std::optional<std::string> authorization_; ///< the client's header, for all requests to the routes
  connection_guard guard_;                   ///< likewise
  std::string id_;                           ///< the id of the JSON-RPC request, as JSON
  std::string method_;
  std::string agreed_version_;    ///< the protocol revision with which `initialize` is answered
  bool is_current_ = false;       ///< the request is of the newest protocol revision
  std::optional<tool_call> tool_; ///< set only for `tools/call`
};

} // namespace troupe::net
