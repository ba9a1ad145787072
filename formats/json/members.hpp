#pragma once

// Reads the members of an object in a request body.

#include "formats/json/guesses.hpp"
#include "formats/json/json.hpp"

#include <algorithm>
#include <array>

namespace troupe::net {

/// An error in a body: `where` it is, like "success[3].put", and what is wrong there.
inline error wrong(const std::string& where, std::string_view what) {
  return {errc::invalid_argument, where + ": " + std::string{what}};
}

/// The members of an object, in the order of `known`; null for each that is missing. Refuses names that are
/// unknown or repeated.
template <std::size_t N>
result<std::array<json_node*, N>> members(json_node& node, const std::array<std::string_view, N>& known,
                                          const std::string& where) {
  if (node.tag != json_node::kind::object)
    return wrong(where, "must be an object, whose members are " + quoted_names(known));
  std::array<json_node*, N> found{};
  for (std::size_t i = 0; i < node.names.size(); ++i) {
    const auto& name = node.names[i];
    const auto place = std::find(known.begin(), known.end(), name);
    if (place == known.end())
      return wrong(where, "\"" + name + "\" is not known here" + advice_for_names(node.names, known));
    auto& member = found[static_cast<std::size_t>(place - known.begin())];
    if (member) return wrong(where, "\"" + name + "\" is given twice");
    member = &node.children[i];
  }
  return found;
}

/// Appends the keys of an array, unless `list` is null.
inline result<void> read_keys(const json_node* list, const std::string& where,
                              std::vector<std::string>& into) {
  if (list && list->tag != json_node::kind::array) return wrong(where, "must be an array of keys");
  for (std::size_t i = 0; list && i < list->children.size(); ++i) {
    auto key = read_json_bytes(list->children[i]);
    if (!key) return wrong(where, "must be an array of keys");
    into.push_back(*std::move(key));
  }
  return {};
}

} // namespace troupe::net
