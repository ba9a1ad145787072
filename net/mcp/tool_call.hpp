#pragma once

// A tool is a request to troupe's own routes, so it has their checks, permissions and limits. What it returns
// is their answer, cut to a size that suits a model.

#include "net/http/message.hpp"
#include "net/mcp/search_tool.hpp"

namespace troupe::net {

class tool_call {
public:
  static constexpr std::size_t part_bytes_max = 16'000; ///< of a value that `get` returns

  /// `name` is in mcp_tool_list.
  tool_call(std::string name, tool_arguments arguments);

  /// Without credentials. An error is for the model.
  result<http_request> request() const;
  /// A JSON object, or an error for the model. None: ask again, since request() has changed. That comes to an
  /// end, and never repeats a write.
  std::optional<result<std::string>> take(const http_response& answer);

private:
  result<http_request> key_request() const;
  error failure_of(const http_response& answer) const;
  result<std::string> get_output(std::string_view answer) const;
  std::optional<std::string> list_output(std::string_view answer);
  std::string collections_output(std::string_view answer) const;

  std::string name_;
  tool_arguments arguments_;
  std::uint64_t limit_ = arguments_.number("limit").value_or(0);
  std::uint64_t offset_ = arguments_.number("offset").value_or(0);
  std::string denial_; ///< of a request that was forbidden; the next one asks for the permissions
  std::optional<search_tool> search_;
};

} // namespace troupe::net
