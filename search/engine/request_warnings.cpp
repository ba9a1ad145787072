// Warnings about names in a search that were probably meant otherwise.

#include "base/utf8.hpp"
#include "command/facet_options.hpp"
#include "search/documents/scalars.hpp"
#include "search/engine/misspelt_comparisons.hpp"
#include "search/engine/warnings.hpp"
#include "search/words/query_scanner.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of one answer: each may be compared with all names of fields.
constexpr std::size_t search_warnings_max = 8;

std::string shown(std::string_view name) {
  return '"' + std::string{cut_utf8(name, field_bytes_max)} + '"';
}

class warning_list {
public:
  explicit warning_list(known_fields known) : known_(known) {}

  /// `or_inside`: a field inside it would do.
  void check_field(std::string_view part, const std::string& name, bool or_inside = false) {
    if (!is_first(part, name) || (or_inside ? known_.contains_path(name) : known_.contains(name))) return;
    out_.push_back(std::string{part} + ": " + unknown_field(known_, name));
  }

  /// A node that matches everything stands for a boost by its field.
  void check_boost(const query_node& tree) {
    check_fields("boost", tree);
    if (tree.tag != query_node::type::everything || tree.field.empty()) return;
    if (const auto wrong = known_.problem_of_boosted(tree.field); !wrong.empty()) add("boost: " + wrong);
  }

  void check_fields(std::string_view part, const query_node& tree) {
    if (!tree.field.empty()) check_field(part, tree.field, tree.tag == query_node::type::has_field);
    for (const auto& child : tree.children)
      check_fields(part, child);
  }

  /// `colour="red|blue"`, `name="Spi*"` and `year<now`. finds(node): whether a readable value matches.
  template <class Finds>
  void check_conditions(const query_node& tree, const field_values& values, const Finds& finds) {
    for (const auto& child : tree.children)
      check_conditions(child, values, finds);
    if (tree.tag == query_node::type::time) check_unix_times("filter", tree.field, values);
    const auto advice = tree.tag == query_node::type::keyword ? advice_for_string(tree.text) : "";
    if (advice.empty()) return;
    auto equal = tree;
    equal.op = query_node::comparison::equal;
    equal.negated = false;
    if (!finds(equal) && is_first("string", tree.text))
      out_.push_back("filter: no value has the whole string " + shown(tree.text) + " in " +
                     shown(tree.field) + "; " + std::string{advice});
  }

  void check_unix_times(const std::string& part, const std::string& field, const field_values& values) {
    if (const auto text = early_unix_times(values, field); !text.empty() && is_first("time", field))
      out_.push_back(part + ": " + text);
  }

  /// Buckets and statistics pass over the values of other types.
  void check_facet(const facet_request& facet, field_values& values) {
    check_field("facets", facet.field);
    const auto lacks_numbers = [&](const std::string& field) {
      return values.has_field(field) && !values.has_numbers(field);
    };
    for (const auto& field : summarised_fields(facet)) {
      check_field("facets", field);
      if (lacks_numbers(field)) add("facets: " + shown(field) + " has no numbers for stats");
      check_strings_among_numbers(field, values);
    }
    if (facet.by.empty()) return;
    const bool by_time = std::holds_alternative<time_unit>(read_bucket_size(facet.by).value());
    if (by_time)
      check_unix_times("facets", facet.field, values);
    else
      check_strings_among_numbers(facet.field, values);
    constexpr std::size_t strings_max = 4'096;
    const auto is_time = [](std::string_view text) { return time_of_string(text).has_value(); };
    if (by_time ? values.has_field(facet.field) && !values.types_of(facet.field).number &&
                      !values.find_string(facet.field, strings_max, is_time)
                : lacks_numbers(facet.field))
      add("facets: " + shown(facet.field) + " has no " + (by_time ? "times such as 2024-06-01" : "numbers") +
          " for buckets");
  }

  void add(std::string text) { out_.push_back(std::move(text)); }
  std::vector<std::string> take() { return std::move(out_); }

private:
  void check_strings_among_numbers(const std::string& field, field_values& values) {
    if (!values.has_numbers(field) || !values.types_of(field).string || values.has_only_numerals(field))
      return;
    const auto string = values.find_string(
        field, SIZE_MAX, [](std::string_view text) { return !text.empty() && !number_of_string(text); });
    if (string && is_first("strings", field))
      add("facets: strings in " + shown(field) + " such as " + shown(*string) +
          " are no numbers, and are left out");
  }

  bool is_first(std::string_view part, std::string_view name) {
    const std::pair one{part, std::string{name}};
    if (out_.size() == search_warnings_max || std::ranges::find(seen_, one) != seen_.end()) return false;
    seen_.push_back(one);
    return true;
  }

  known_fields known_;
  std::vector<std::pair<std::string_view, std::string>> seen_;
  std::vector<std::string> out_;
};

void check_filter_syntax(const search_plan& p, warning_list& list) {
  list.check_conditions(*p.filter.tree, visible_values({&p, 1}), [&](const query_node& wanted) {
    return p.index.text->matches_at_least(p.matching(wanted), 1);
  });
}

} // namespace

std::string unknown_field(const known_fields& known, const std::string& name) {
  const auto meant = known.nearest(name);
  return "no value has the field " + shown(name) +
         (meant.empty() ? "" : "; did you mean " + shown(meant) + "?");
}

std::string early_unix_times(const field_values& values, const std::string& field) {
  if (values.find_number(field, [](double one) { return one > 1e8; }) ||
      !values.find_number(field, [](double one) { return one > 0; }))
    return {};
  return "the numbers in " + shown(field) + " are compared as Unix times, and all are before 1974";
}

std::string_view advice_for_string(std::string_view text) {
  if (text.find_first_of("|,") != std::string_view::npos)
    return "one of several is written as colour IN [red, blue]";
  if (text.find_first_of("*~") != std::string_view::npos)
    return "write name:word for a word in a field, and name:begin* for the beginning of one";
  return query_scanner{text, 0}.at_quote() ? "its quotation mark is not closed" : "";
}

or_refusal<std::vector<std::string>> comparison_warnings(std::span<const search_plan> plans,
                                                         bool found_nothing) {
  const auto& first = plans.front();
  const auto conditions = first.conditions();
  if (std::ranges::all_of(conditions, [](const auto& one) { return one.second == nullptr; }))
    return std::vector<std::string>{};
  field_values values{first.pacing};
  for (const auto& p : plans)
    values.add(p.inverted(), p.filter.unfiltered ? &*p.filter.unfiltered : p.view()->visible());
  std::vector<std::string> out;
  const auto depth = found_nothing ? scrutiny::of_empty_search : scrutiny::of_search_with_hits;
  for (const auto& [part, tree] : conditions) {
    if (tree == nullptr) continue;
    for (const auto& one : misspelt_comparisons(*tree, values, depth)) {
      if (one.why == misspelt_comparison::cause::order)
        return bad_search(part, one.text, one.node->begin, one.node->end);
      if (out.size() < search_warnings_max) out.push_back(part + (": " + one.text));
    }
  }
  return out;
}

std::vector<std::string> request_warnings(const search_plan& p) {
  const auto& request = p.request;
  warning_list list{p.known()};
  if (p.filter.tree) list.check_fields("filter", *p.filter.tree);
  for (const auto& key : p.order.asked)
    if (!key.field.starts_with('@')) list.check_field("sort", key.field);
  if (!request.facets.empty()) {
    auto values = visible_values({&p, 1});
    for (const auto& facet : request.facets)
      list.check_facet(facet, values);
  }
  if (!request.distinct.empty()) list.check_field("distinct", request.distinct);
  for (const auto& path : request.select)
    list.check_field("select", path, true);
  if (p.wants_text())
    for (const auto& field : p.fields)
      list.check_field("fields", field.name);
  if (p.wants_text() && p.query.tree && request.syntax == search_syntax::query)
    list.check_fields("q", *p.query.tree);
  for (const auto& boost : p.boosts.asked)
    list.check_boost(boost);
  for (const auto& decay : p.boosts.asked_decays) {
    if (decay.field != sort_by_distance) list.check_field("boost", decay.field);
    if (!decay.problem.empty()) list.add("boost: " + decay.problem);
  }
  if (!p.order.has_scores() && !request.boosts.empty())
    list.add("boost: it has no effect unless sort has @score");
  if (p.filter.tree) check_filter_syntax(p, list);
  return list.take();
}

} // namespace troupe::search
