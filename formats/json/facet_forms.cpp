#include "formats/json/facet_forms.hpp"

#include "base/ascii.hpp"
#include "command/facet_options.hpp"
#include "formats/json/members.hpp"
#include "formats/json/text.hpp"

namespace troupe::net {

namespace {

enum class facet_member : std::uint8_t { field, limit, query, by, zone, stats, sort };
constexpr std::array<std::string_view, 7> facet_member_names{"field", "limit", "query", "by",
                                                             "zone",  "stats", "sort"};

/// Sets a member from its text. Returns what is wrong with that, if anything.
std::string_view set_facet_member(facet_request& facet, facet_member which, std::string_view text) {
  using enum facet_member;
  if (text.empty() && which != query && which != field) return "is empty";
  switch (which) {
  case field: facet.field = text; break;
  case query: facet.query = text; break;
  case by: facet.by = text; break;
  case zone: facet.zone = text; break;
  case stats: facet.stats = listed_in(text); break;
  case sort: facet.sort = text; break;
  case limit:
    const auto number = parse_u64(without_zero_fraction(text));
    if (!number || *number > UINT32_MAX) return "must be a whole number";
    facet.limit = static_cast<std::uint32_t>(*number);
  }
  return {};
}

std::string_view set_facet_member(facet_request& facet, facet_member which, const json_node& node) {
  using enum facet_member;
  using enum json_node::kind;
  const auto is_list_of = [&](json_node::kind tag) {
    return node.tag == array && std::ranges::all_of(node.children, [&](auto& one) { return one.tag == tag; });
  };
  if (which == stats) {
    if (!is_list_of(string)) return "must be an array of strings";
    for (const auto& one : node.children)
      facet.stats.push_back(one.text);
    return {};
  }
  if (which == by && is_list_of(number)) {
    for (const auto& one : node.children)
      facet.by += (facet.by.empty() ? "" : ",") + one.text;
    facet.by = '[' + facet.by + ']';
    return {};
  }
  if (which == limit ? node.tag == number : node.tag == string || (which == by && node.tag == number))
    return set_facet_member(facet, which, node.text);
  return which == limit ? "must be a whole number"
         : which == by  ? "must be a unit of time, a number or an array of numbers"
                        : "must be a string";
}

/// Returns where the first `:NAME=` of an option begins, or the size of the text.
std::size_t next_facet_option(std::string_view text) {
  auto colon = text.find(':');
  for (; colon != text.npos; colon = text.find(':', colon + 1)) {
    const auto rest = text.substr(colon + 1);
    const auto begins = [&](auto name) {
      return rest.starts_with(name) && rest.substr(name.size()).starts_with('=');
    };
    if (std::ranges::any_of(std::span{facet_member_names}.subspan(1), begins)) break;
  }
  return std::min(colon, text.size());
}

} // namespace

result<facet_request> read_facet(std::string_view text) {
  auto head = text.substr(0, next_facet_option(text));
  text.remove_prefix(head.size());
  facet_request facet{std::string{head}};
  std::array<bool, facet_member_names.size()> is_given{};
  if (const auto colon = head.rfind(':');
      colon != head.npos && parse_u64(head.substr(colon + 1)) &&
      set_facet_member(facet, facet_member::limit, head.substr(colon + 1)).empty()) {
    facet.field.resize(colon);
    is_given[std::to_underlying(facet_member::limit)] = true;
  }
  while (!text.empty()) {
    const auto name = text.substr(1, text.find('=') - 1);
    text.remove_prefix(name.size() + 2);
    const auto value = text.substr(0, next_facet_option(text));
    text.remove_prefix(value.size());
    const auto place =
        static_cast<std::size_t>(std::ranges::find(facet_member_names, name) - facet_member_names.begin());
    const auto bad = std::exchange(is_given.at(place), true)
                         ? "is given twice"
                         : set_facet_member(facet, static_cast<facet_member>(place), value);
    if (!bad.empty()) return wrong("facets", std::string{name} + ' ' + std::string{bad});
  }
  return facet;
}

result<std::vector<facet_request>> read_facets(std::string_view text) {
  std::vector<facet_request> all;
  bool is_in_list = false;
  for (std::size_t begin = 0, at = 0; at <= text.size(); ++at) {
    if (at < text.size() && (is_in_list || text[at] != ',')) {
      is_in_list = text[at] != ']' && (is_in_list || text.substr(at).starts_with("=["));
      continue;
    }
    auto one = read_facet(ascii::trimmed(text.substr(begin, at - begin)));
    if (!one) return one.error();
    all.push_back(*std::move(one));
    begin = at + 1;
  }
  return all;
}

result<facet_request> read_facet(json_node& node, const std::string& where) {
  if (node.tag == json_node::kind::string) return read_facet(node.text);
  if (node.tag != json_node::kind::object)
    return wrong(where, "must be \"field\", \"field:limit\" or {\"field\",\"limit\"}");
  const auto found = members(node, facet_member_names, where);
  if (!found) return found.error();
  if (found->front() == nullptr) return wrong(where, "\"field\" must be a string");
  facet_request facet;
  for (std::size_t i = 0; i < found->size(); ++i)
    if (const auto* given = (*found)[i])
      if (const auto bad = set_facet_member(facet, static_cast<facet_member>(i), *given); !bad.empty())
        return wrong(where, '"' + std::string{facet_member_names[i]} + "\" " + std::string{bad});
  return facet;
}

} // namespace troupe::net
