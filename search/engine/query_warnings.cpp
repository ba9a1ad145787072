// Warnings about a search whose hits are not those that its words suggest.

#include "base/ascii.hpp"
#include "search/engine/warnings.hpp"
#include "search/text/field_values.hpp"
#include "search/words/digit_groups.hpp"
#include "search/words/query_lexer.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

std::string quoted_for_filter(std::string_view text) {
  std::string out = "\"";
  for (const char c : text)
    out.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
  return out + '"';
}

/// Fractions and negative numbers are no words, and neither is anything in the fields that a collection does
/// not search.
std::optional<std::string> unsearched_value(const search_plan& p) {
  constexpr std::size_t fields_max = 1'000;
  const auto query = ascii::trimmed(p.request.query);
  const auto number = is_json_number(query) ? parse_json_number(query) : std::nullopt;
  const auto& searched = p.index.settings.searched;
  // A request that names such a field has a warning of its own.
  const bool may_be_string =
      !searched.empty() && p.request.fields.empty() && query.size() <= keyword_bytes_max;
  if (!number && !may_be_string) return std::nullopt;
  query_node equal;
  const auto is_found = [&] {
    return p.index.text->matches_at_least(p.matching(equal, or_null(p.filter.unfiltered)), 1);
  };
  const auto advice = [&](const std::string& value) {
    const auto& name = equal.field;
    return "q: the field " + quoted_key(name) + " has " + value +
           ", which is not searched as a word; the filter " +
           (is_field_name(name) ? name : quoted_for_filter(name)) + "=" + value + " finds it";
  };
  for (const auto& [name, types] : p.known().list(fields_max)) {
    equal.field = name;
    equal.tag = query_node::type::number;
    equal.text.clear();
    equal.number = number.value_or(0);
    if (number && types.number && is_found()) return advice(to_text(*number));
    equal.tag = query_node::type::keyword;
    equal.text = query;
    if (may_be_string && types.string && std::ranges::count(searched, name) == 0 && is_found())
      return advice(quoted_for_filter(query));
  }
  return std::nullopt;
}

bool equals_digits_with_leading_zero(const query_node& node) {
  return node.tag == query_node::type::keyword && node.op == query_node::comparison::equal &&
         node.text.starts_with('0') && node.text.size() <= grouped_digits_max &&
         std::ranges::all_of(node.text, ascii::is_digit) &&
         node.text.find_first_not_of('0') != std::string::npos;
}

/// `isbn=0316015849` compares with a string, but the table may have had that code as a number.
std::optional<std::string> lost_leading_zero(const search_plan& p) {
  const auto* typed = p.filter.tree ? find_node(*p.filter.tree, equals_digits_with_leading_zero) : nullptr;
  if (typed == nullptr) return std::nullopt;
  query_node equal;
  equal.tag = query_node::type::number;
  equal.field = typed->field;
  equal.number = parse_json_number(typed->text.substr(typed->text.find_first_not_of('0'))).value();
  if (!p.index.text->matches_at_least(p.matching(equal, or_null(p.filter.unfiltered)), 1))
    return std::nullopt;
  return "filter: " + typed->text + " is a string, but " + quoted_key(equal.field) + " has the number " +
         to_text(equal.number) + "; leave out the leading zeros";
}

} // namespace

std::vector<std::string> query_warnings(std::span<const search_plan> plans, bool found_nothing) {
  const auto& first = plans.front();
  const auto& request = first.request;
  std::vector<std::string> out;
  const auto add_first = [&](const auto& warning_of) {
    for (const auto& p : plans)
      if (auto text = warning_of(p)) return out.push_back(*std::move(text));
  };
  if (found_nothing) add_first(lost_leading_zero);
  if (!first.wants_text() || !first.query.tree || first.query.tree->tag == query_node::type::everything)
    return out;
  // In the query language a number may belong to a comparison.
  if (request.syntax != search_syntax::plain && request.query.find_first_of("=<>:") != std::string::npos)
    return out;
  const auto has_match = [](const search_plan& p) {
    const auto& words = p.query.all_words ? *p.query.all_words : *p.query.tree;
    return p.index.text->matches_at_least(p.matching_in_fields(words, or_null(p.filter.unfiltered)), 1);
  };
  const bool may_lack_words =
      found_nothing || first.wants_vectors() ||
      std::ranges::any_of(plans, [](auto& p) { return p.query.all_words.has_value(); });
  const bool may_be_value =
      std::ranges::any_of(plans, [](auto& p) { return !p.index.settings.searched.empty(); }) ||
      is_json_number(ascii::trimmed(request.query));
  if (may_lack_words && may_be_value && std::ranges::none_of(plans, has_match)) add_first(unsearched_value);
  return out;
}

} // namespace troupe::search
