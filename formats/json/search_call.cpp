#include "formats/json/search_call.hpp"

#include "base/ascii.hpp"
#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/several_searches.hpp"
#include "formats/json/facet_forms.hpp"
#include "formats/json/members.hpp"
#include "formats/json/search_parameters.hpp"
#include "formats/json/search_places.hpp"
#include "formats/json/text.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

using kind = json_node::kind;

using search_schema::scalars;

/// Several searches have these in common.
constexpr std::array<std::string_view, 4> common_members{"consistency", "min_revision", "timeout", "vectors"};

/// Returns the names of the parameters that exist in this form of a search. The scalars come last.
template <search_schema::form Form>
constexpr auto parameter_names() {
  constexpr auto exists = [](const search_schema::parameter& one) {
    return one.only_in.value_or(Form) == Form;
  };
  std::array<std::string_view, std::ranges::count_if(search_schema::lists, exists) + scalars.size()> names;
  auto next = names.begin();
  for (const auto& one : search_schema::lists)
    if (exists(one)) *next++ = one.name;
  std::ranges::transform(scalars, next, &search_schema::parameter::name);
  return names;
}

constexpr auto query_parameter_names = parameter_names<search_schema::form::query>();
constexpr auto body_member_names = parameter_names<search_schema::form::body>();

/// Returns the index of a name in body_member_names. An unknown name does not compile.
consteval std::size_t body_member_index(std::string_view name) {
  std::size_t index = 0;
  while (body_member_names.at(index) != name)
    ++index;
  return index;
}

result<void> read_names(json_node* list, const std::string& name, std::vector<std::string>& into) {
  if (list && list->tag != kind::array) return wrong(name, "must be an array");
  for (std::size_t i = 0; list && i < list->children.size(); ++i) {
    auto& node = list->children[i];
    if (node.tag != kind::string) return wrong(name + "[" + std::to_string(i) + "]", "must be a string");
    into.push_back(std::move(node.text));
  }
  return {};
}

result<void> read_lists(json_node* facets, json_node* vector, search_request& into) {
  if (facets && facets->tag != kind::array) return wrong("facets", "must be an array");
  if (vector && vector->tag != kind::vector)
    return wrong("vector", "must be an array of numbers or {\"base64\": ...}");
  for (std::size_t i = 0; facets && i < facets->children.size(); ++i) {
    auto facet = read_facet(facets->children[i], "facets[" + std::to_string(i) + "]");
    if (!facet) return facet.error();
    into.facets.push_back(std::move(*facet));
  }
  if (vector) into.vector = std::move(vector->numbers);
  return {};
}

result<void> read_member(const search_schema::parameter& parameter, json_node& node, search_call& call) {
  static constexpr std::string_view names[]{"null", "true or false", "a number", "a string"};
  const std::string name{parameter.name};
  const auto& one = parameter.reader;
  const auto spelt = one.other != nullptr && node.tag != one.type ? one.other(node) : std::nullopt;
  if (spelt && spelt->empty() && node.tag == kind::array) return {};
  if (!spelt && node.tag != one.type)
    return wrong(name, "must be " + std::string{names[static_cast<std::size_t>(one.type)]}.append(one.also));
  const std::string_view text = spelt                       ? std::string_view{*spelt}
                                : node.tag != kind::boolean ? std::string_view{node.text}
                                : node.truth                ? "true"
                                                            : "false";
  if (auto bad = one.set(call, text); !bad.empty()) return error{errc::invalid_argument, name + " " + bad};
  return {};
}

} // namespace

std::vector<search_option> search_options() {
  std::vector<search_option> options;
  for (const auto& one : scalars)
    if (!one.option.help.empty())
      options.push_back({one.name, one.reader.type, one.option.help, one.option.value_name});
  return options;
}

std::span<const std::string_view> search_parameters() {
  return query_parameter_names;
}

result<void> read_search(json_node& root, search_call& call) {
  auto found = members(root, body_member_names, "the body");
  if (!found) return found.error();
  const auto& given = *found;
  for (std::size_t i = 0; i < scalars.size(); ++i)
    if (auto* node = given[given.size() - scalars.size() + i])
      if (auto read = read_member(scalars[i], *node, call); !read) return read;
  if (auto read = read_names(given[body_member_index("fields")], "fields", call.search.fields); !read)
    return read;
  if (auto read = read_names(given[body_member_index("select")], "select", call.search.select); !read)
    return read;
  if (auto read = read_names(given[body_member_index("boost")], "boost", call.search.boosts); !read)
    return read;
  if (auto read = read_places(given[body_member_index("near")], given[body_member_index("box")], call.search);
      !read)
    return read;
  if (const auto* keys = given[body_member_index("keys")])
    if (auto read = read_keys(keys, "keys", call.search.keys.emplace()); !read) return read;
  return read_lists(given[body_member_index("facets")], given[body_member_index("vector")], call.search);
}

result<std::vector<search_call>> read_searches(json_node& root, const search_call& defaults) {
  const auto& common = common_members;
  auto found = members(
      root, std::array{common[0], common[1], common[2], common[3], std::string_view{"searches"}}, "the body");
  if (!found) return found.error();
  auto shared = defaults;
  for (std::size_t i = 0; i < common.size(); ++i)
    if (auto* node = (*found)[i])
      if (auto read = read_member(*std::ranges::find(scalars, common[i], &search_schema::parameter::name),
                                  *node, shared);
          !read)
        return read.error();
  auto* list = found->back();
  if (!list || list->tag != kind::array || list->children.empty() ||
      list->children.size() > limits::searches_at_once_max)
    return wrong("searches",
                 "must be an array of 1 to " + std::to_string(limits::searches_at_once_max) + " searches");
  std::vector<search_call> calls;
  for (auto& one : list->children) {
    const auto where = "searches[" + std::to_string(calls.size()) + "]";
    if (one.tag != kind::object) return wrong(where, "must be an object");
    if (const auto own = std::ranges::find_first_of(one.names, common); own != one.names.end())
      return wrong(where, "\"" + *own + "\" applies to all searches, and belongs next to \"searches\"");
    if (auto read = read_search(one, calls.emplace_back(shared)); !read)
      return wrong(where, read.error().detail);
  }
  return calls;
}

result<void> read_facet_query(std::string_view text, search_request& into) {
  for (auto& facet : into.facets)
    if (text.starts_with(facet.field + ':')) {
      facet.query = text.substr(facet.field.size() + 1);
      return {};
    }
  const auto colon = text.find(':');
  if (colon == std::string_view::npos)
    return error{errc::invalid_argument, "facet_query must be FIELD:TEXT, as in brand:moss"};
  into.facets.push_back({std::string{text.substr(0, colon)}, {}, std::string{text.substr(colon + 1)}});
  return {};
}

search_view view_of(const search_call& call) {
  search_view view{call.search};
  view.html = call.html;
  view.format = call.format;
  return view;
}

result<void> read_search(const std::function<std::optional<std::string_view>(std::string_view)>& parameter,
                         search_call& call) {
  for (auto& one : scalars)
    if (const auto given = parameter(one.name))
      if (auto bad = one.reader.set(call, *given); !bad.empty())
        return error{errc::invalid_argument, std::string{one.name} + " " + bad};
  if (const auto given = parameter("fields"))
    each_part(*given,
              [&](std::string_view field) { call.search.fields.emplace_back(ascii::trimmed(field)); });
  if (const auto given = parameter("select"))
    each_part(*given, [&](std::string_view path) { call.search.select.emplace_back(ascii::trimmed(path)); });
  if (const auto given = parameter("facets")) {
    auto facets = read_facets(*given);
    if (!facets) return facets.error();
    call.search.facets = *std::move(facets);
  }
  if (const auto given = parameter("facet_query"))
    if (auto read = read_facet_query(*given, call.search); !read) return read;
  if (const auto given = parameter("boost")) call.search.boosts.emplace_back(*given);
  if (const auto given = parameter("keys")) {
    auto& keys = call.search.keys.emplace();
    if (!given->empty()) each_part(*given, [&](std::string_view key) { keys.emplace_back(key); });
  }
  return read_places(parameter("near"), parameter("box"), call.search);
}

std::optional<search_result> check_json_search(const search_request& search) {
  if (auto bad = check_search(search)) return bad;
  for (auto one = search.facets.begin(); one != search.facets.end(); ++one) {
    if (std::find_if(search.facets.begin(), one, [&](auto& f) { return f.field == one->field; }) == one)
      continue;
    search_result bad;
    bad.code = search_outcome::bad_request;
    bad.part = "facets";
    bad.detail = "\"" + one->field + "\" is given twice";
    return bad;
  }
  return std::nullopt;
}

std::optional<search_result> check_json_searches(const std::vector<search_call>& calls) {
  for (std::size_t i = 0; i < calls.size(); ++i) {
    auto bad = check_no_cursor(calls[i].search);
    if (!bad) bad = check_json_search(calls[i].search);
    if (bad) return failure_of_search(i, *std::move(bad));
  }
  return std::nullopt;
}

std::string refusal_text(const search_result& refused) {
  return refused.part.empty() ? refused.detail : refused.part + ": " + refused.detail;
}

} // namespace troupe::net
