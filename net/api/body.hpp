#pragma once

// JSON bodies of requests. For the .cpp files of net/api only.

#include "net/api/common.hpp"
#include "net/json/json.hpp"

#include <algorithm>
#include <array>

namespace troupe::net::api {

/// An error in a body: `where` it is, like "success[3].put", and what is wrong there.
inline error wrong(const std::string& where, std::string_view what) {
  return {errc::invalid_argument, where + ": " + std::string{what}};
}

/// The members of an object, in the order of `known`; null for each that is missing. Refuses names that are
/// unknown or repeated.
template <std::size_t N>
result<std::array<json_node*, N>> members(json_node& node, const std::array<std::string_view, N>& known,
                                          const std::string& where) {
  if (node.tag != json_node::kind::object) return wrong(where, "must be an object");
  std::array<json_node*, N> found{};
  for (std::size_t i = 0; i < node.names.size(); ++i) {
    const auto& name = node.names[i];
    const auto place = std::find(known.begin(), known.end(), name);
    if (place == known.end()) return wrong(where, "\"" + name + "\" is not known here");
    auto& member = found[static_cast<std::size_t>(place - known.begin())];
    if (member) return wrong(where, "\"" + name + "\" is given twice");
    member = &node.children[i];
  }
  return found;
}

/// Checks the headers and the parameters of a request with a JSON body, and parses the body.
parsed<json_node> read_body(route_request& request, std::initializer_list<std::string_view> parameters);

/// Reads {"prefix"?, "start"?, "end"?, "all"?}: the range that an operation of a transaction deletes.
result<delete_range_operation> read_range_deletion(json_node& node, const std::string& where);

/// A node id in the member `name` of a body, in the form that a cluster file allows. `field` is null when the
/// member is missing.
parsed<node_id> id_in_body(const json_node* field, std::string_view name);

} // namespace troupe::net::api
