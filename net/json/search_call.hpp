#pragma once

// A search as JSON, or as parameters that have the names of its members.

#include "command/search.hpp"
#include "net/json/json.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net {

struct search_call {
  search_request search;
  std::uint32_t timeout_ms = 0;
};

// Both leave in `call` what is not given.
result<void> read_search(json_node& root, search_call& call);
/// parameter(name) is the text of that parameter, if it is given. Lists have commas between their parts.
result<void> read_search(const std::function<std::optional<std::string_view>(std::string_view)>& parameter,
                         search_call& call);

/// As check_search(). The answer has one member for each facet, so a field may be given only once.
std::optional<search_result> check_json_search(const search_request& search);
/// What is wrong with a search. Precondition: the code of `refused` is bad_request.
std::string refusal_text(const search_result& refused);

} // namespace troupe::net
