#pragma once

// A search as JSON, or as parameters that have the names of its members.

#include "command/search.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/json.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

struct search_call {
  search_request search;
  std::uint32_t timeout_ms = 0;
  bool html = false; ///< highlights are also wanted as HTML
  vector_format format = {};
};

/// A member of the body that `troupe search` takes as an option of the same name.
struct search_option {
  std::string_view name;
  json_node::kind type; ///< a number is a whole one
  std::string_view help;
  std::string_view value_name; ///< empty: that of its type
};
std::vector<search_option> search_options();
/// The names of all parameters that read_search() reads.
std::span<const std::string_view> search_parameters();

// Both leave in `call` what is not given.
result<void> read_search(json_node& root, search_call& call);
/// parameter(name) is the text of that parameter, if it is given. Lists have commas between their parts.
result<void> read_search(const std::function<std::optional<std::string_view>(std::string_view)>& parameter,
                         search_call& call);

/// Reads the body of POST /v1/searches. Each search begins as `defaults`, and gets the members that the body
/// has for all of them. Returns at least one.
result<std::vector<search_call>> read_searches(json_node& root, const search_call& defaults);

/// Reads FIELD:TEXT into the facet of that field, which is added if the search has none.
result<void> read_facet_query(std::string_view text, search_request& into);

/// What is to be shown of the result.
search_view view_of(const search_call& call);

/// As check_search(). The answer has one member for each facet, so a field may be given only once.
std::optional<search_result> check_json_search(const search_request& search);
/// The same for several searches; the part is named as in "searches[2].limit".
std::optional<search_result> check_json_searches(const std::vector<search_call>& calls);
/// What is wrong with a search. Precondition: the code of `refused` is bad_request.
std::string refusal_text(const search_result& refused);

} // namespace troupe::net
