#include "search/engine/doubtful_units.hpp"

#include "command/facet_options.hpp"
#include "command/facet_text.hpp"
#include "search/documents/times.hpp"

#include <set>

namespace troupe::search {

namespace {

using two_numbers = std::pair<json_number, json_number>;

std::string doubt_about(const std::string& field, const two_numbers& examples) {
  const auto shown = [](json_number one) {
    return to_text(one) + " would be " + std::string{unit_of(one.nearest).first};
  };
  return "the unit of the Unix times in " + quoted_key(field) + " is in doubt: " + shown(examples.first) +
         ", and " + shown(examples.second) + "; ";
}

std::string comparison_in_unit_of(json_number example, const query_node& n) {
  const auto [name, microseconds] = unit_of(example.nearest);
  const facet_value bound{to_text(std::round(n.number.nearest / microseconds)), 0, facet_value::type::number};
  return filter_text(n.field, bound, spelling_of(n.op)) + " for " + std::string{name};
}

std::optional<search_result> first_doubtful(const char* part, const query_node& n, const field_values& values,
                                            std::set<std::string_view>& examined) {
  for (const auto& child : n.children)
    if (auto wrong = first_doubtful(part, child, values, examined)) return wrong;
  if (n.tag != query_node::type::time || !examined.insert(n.field).second) return std::nullopt;
  const auto examples = values.numbers_of_doubtful_unit(n.field);
  if (!examples) return std::nullopt;
  return bad_search(part,
                    doubt_about(n.field, *examples) + "compare with a number, as in " +
                        comparison_in_unit_of(examples->first, n) + " or " +
                        comparison_in_unit_of(examples->second, n) + ", or store the times as strings",
                    n.begin, n.end);
}

} // namespace

std::optional<search_result> doubtful_unit_in(const char* part, const query_node& tree,
                                              const field_values& values) {
  std::set<std::string_view> examined;
  return first_doubtful(part, tree, values, examined);
}

std::optional<search_result> doubtful_unit_in(std::span<const search_plan> plans) {
  const auto is_time = [](const query_node& n) { return n.tag == query_node::type::time; };
  for (const auto& [part, tree] : plans.front().conditions())
    if (tree != nullptr && find_node(*tree, is_time) != nullptr)
      if (auto wrong = doubtful_unit_in(part, *tree, visible_values(plans))) return wrong;
  for (const auto& facet : plans.front().request.facets)
    if (!facet.by.empty() && std::holds_alternative<time_unit>(read_bucket_size(facet.by).value()))
      if (const auto examples = visible_values(plans).numbers_of_doubtful_unit(facet.field))
        return bad_search("facets",
                          doubt_about(facet.field, *examples) +
                              "give `by` a width or bounds in their unit, or store the times as strings");
  return std::nullopt;
}

} // namespace troupe::search
