#pragma once

// A tool is a request to troupe's own routes, so it has their checks, permissions and limits. What it returns
// is their answer, cut to a size that suits a model.

#include "net/http/message.hpp"
#include "net/mcp/search_tool.hpp"

namespace troupe::net {

class tool_call {
public:
  static constexpr std::size_t part_bytes_max = 16'000; ///< the most of a value that one `get` returns

  /// Precondition: `name` is that of a tool in mcp_tool_list.
  tool_call(std::string name, tool_arguments arguments);

  /// Returns the next request to troupe's routes, to which the caller adds the credentials. The text of an
  /// error is meant for the model.
  result<http_request> request() const;
  /// Takes the answer to request(). Returns the tool's output, a JSON object, or an error for the model.
  /// Returns nothing if another request is needed: send the new request(). That happens only a bounded number
  /// of times, and never repeats a write. After a 403 it asks for the caller's permissions, to name them in
  /// the error.
  std::optional<result<std::string>> take(const http_response& answer);

private:
  /// Returns the request of `get`, `put`, `patch` or `delete`. `if_revision` becomes If-Match, or
  /// If-None-Match if it is 0.
  result<http_request> key_request() const;
  /// Returns the error that tells the model why the routes have refused a request.
  error failure_of(const http_response& answer) const;
  /// Returns the output of `get`: the key with at most part_bytes_max of its value, from `offset_` on.
  /// Returns an error if that offset is not 0 and not within the value.
  result<std::string> get_output(std::string_view answer) const;
  /// Returns the output of `list`. If the rows do not fit on a page, lowers `limit_` and returns nothing, so
  /// that the request is repeated: only the route can make the cursor of a shorter page.
  std::optional<std::string> list_output(std::string_view answer);
  /// Returns the output of `collections`: those from `offset_` on that fit on a page. Only the first page has
  /// `other_keys`.
  std::string collections_output(std::string_view answer) const;

  std::string name_;
  tool_arguments arguments_;
  std::uint64_t limit_ = arguments_.number("limit").value_or(0);
  std::uint64_t offset_ = arguments_.number("offset").value_or(0);
  std::string denial_; ///< why a request was forbidden; if set, the next one asks for the permissions
  std::optional<search_tool> search_; ///< set only for the tool `search`
};

} // namespace troupe::net
