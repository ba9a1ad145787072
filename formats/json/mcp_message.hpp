#pragma once

// The JSON-RPC messages of the Model Context Protocol, for the node and for `troupe mcp`.

#include "base/result.hpp"
#include "formats/json/writer.hpp"

namespace troupe::net {

enum class mcp_error : int {
  parse = -32'700,
  invalid_request = -32'600,
  unknown_method = -32'601,
  invalid_params = -32'602,
  internal = -32'603,
  header_mismatch = -32'020,
  unsupported_version = -32'022,
};

/// The views are JSON, and refer to the text of the message.
struct mcp_message {
  std::string_view id; ///< empty: it is a notification or a response, and gets no answer
  std::string method;
  std::string_view params;
  std::optional<std::string> name; ///< of the tool
  // From revision 2026-07-28 on, each request has these two.
  std::optional<std::string> version;
  bool has_capabilities = false;
};

/// The detail of an error is the JSON-RPC answer.
result<mcp_message> read_mcp_message(std::string_view text);

/// `id`: empty if it is not known. `data` adds the members of "data".
std::string mcp_error_text(std::string_view id, mcp_error code, std::string_view message,
                           const json_members& data = {});

/// What a header may hold of any text, and the way back.
std::string to_mcp_header(std::string_view text);
std::optional<std::string> from_mcp_header(std::string_view value);

} // namespace troupe::net
