#pragma once

// The Model Context Protocol over Streamable HTTP, without sessions, as a translation: a request to /mcp
// becomes requests to troupe's own routes, and their answers become its response. It serves revision
// 2026-07-28, and the earlier ones that begin with `initialize`.

#include "formats/json/mcp_message.hpp"
#include "net/http/parsed.hpp"
#include "net/mcp/tool_call.hpp"

namespace troupe::net {

struct mcp_options {
  bool enabled = true;
  bool allow_writes = false;
  std::string_view version; ///< of troupe; a literal
};

/// Both functions return the next request to the routes, or the response.
class mcp_exchange {
public:
  explicit mcp_exchange(const mcp_options& options) : options_(options) {}

  /// The request has passed check_request().
  parsed<http_request> begin(const http_request& request);
  parsed<http_request> resume(http_response&& answer);

private:
  parsed<void> check_version(const mcp_message& message, std::string_view headers);
  parsed<http_request> call_tool(const mcp_message& message);
  parsed<http_request> ask_for_tool() const;
  void add_tools(json_writer& out, std::string_view caller) const;
  void add_server(json_writer& out) const;
  http_response succeed(const json_members& members) const;
  http_response tool_result(const result<std::string>& output) const;
  http_response fail(unsigned status, mcp_error code, std::string_view why,
                     const json_members& data = {}) const;

  mcp_options options_;
  std::optional<std::string> authorization_;
  std::string id_;
  std::string method_;
  std::string agreed_version_; ///< of `initialize`
  bool is_current_ = false;    ///< the request is of the newest revision
  std::optional<tool_call> tool_;
};

} // namespace troupe::net
