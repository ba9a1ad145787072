// Warnings about a search whose hits are not those that its words suggest.

#include "base/ascii.hpp"
#include "search/engine/warnings.hpp"
#include "search/text/field_values.hpp"
#include "search/words/digit_groups.hpp"
#include "search/words/query_lexer.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Each of them is looked for in all fields that have numbers.
constexpr std::size_t unsearched_numbers_max = 2;

/// By score, the values with all the words come first. Any other order mixes them with the others.
std::optional<std::string> sorted_partial_matches(std::span<const search_plan> plans) {
  const auto& first = plans.front();
  const bool has_own_fill = first.request.fill && !first.request.fill_before_filter;
  if (has_own_fill || first.order.asked.empty() || first.order.asked.front().field == sort_by_score)
    return std::nullopt;
  std::uint64_t partial = 0;
  for (const auto& p : plans) {
    if (!p.query.all_words || p.query.needs_all_words) continue;
    auto found = p.slots_matching(*p.query.tree);
    found.subtract(p.slots_matching(*p.query.all_words));
    partial += found.count();
  }
  if (partial == 0) return std::nullopt;
  return "sort: values that have only some of the words are sorted with the others (" +
         std::to_string(partial) + " of them); " + (first.wants_vectors() ? "mode=text with " : "") +
         "fill=0 leaves them out";
}

/// A stop word may matter, as in "coffee with sugar". Only the caller can tell.
std::optional<std::string> matches_without_stop_word(const search_plan& p) {
  if (p.query.optional_words.empty()) return std::nullopt;
  const auto found = p.slots_matching(p.query.all_words ? *p.query.all_words : *p.query.tree);
  for (const auto& word : p.query.optional_words) {
    auto lacking = found;
    lacking.subtract(p.slots_matching(word));
    if (lacking.count() == 0 || lacking.count() == found.count()) continue;
    const auto typed = p.request.query.substr(word.begin, word.end - word.begin);
    return "q: some of the matches lack the word " + quoted_key(typed) +
           "; if it matters, add it to the filter";
  }
  return std::nullopt;
}

std::string quoted_for_filter(std::string_view text) {
  std::string out = "\"";
  for (const char c : text)
    out.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
  return out + '"';
}

/// Returns the long numbers of a query that no readable value has as a word, as an ISBN may be.
std::vector<json_number> long_numbers_in(const search_plan& p) {
  const std::string_view query = p.request.query;
  std::vector<std::string> all;
  for (auto& one : grouped_numbers(query))
    all.push_back(std::move(one.digits));
  for (auto at = query.begin(); at != query.end();) {
    const auto begin = std::find_if(at, query.end(), ascii::is_digit);
    at = std::find_if_not(begin, query.end(), ascii::is_digit);
    if (static_cast<std::size_t>(at - begin) >= grouped_digits_min) all.emplace_back(begin, at);
  }
  std::vector<json_number> out;
  for (const auto& digits : all) {
    // A table that is read as numbers loses its leading zeros.
    const auto start = digits.find_first_not_of('0');
    if (start == std::string::npos || digits.size() > grouped_digits_max) continue;
    if (out.size() < unsearched_numbers_max && !p.index.text->contains(digits, p.view()))
      out.push_back(parse_json_number(digits.substr(start)).value());
  }
  return out;
}

/// Large numbers are no words, and neither is anything in the fields that a collection does not search.
std::optional<std::string> unsearched_value(const search_plan& p, bool found_no_words) {
  const auto query = ascii::trimmed(p.request.query);
  auto numbers = long_numbers_in(p);
  if (found_no_words && numbers.empty() && is_json_number(query))
    if (const auto number = parse_json_number(query)) numbers.push_back(*number);
  const auto& searched = p.index.settings.searched;
  // A request that names such a field has a warning of its own.
  const bool may_be_string =
      found_no_words && !searched.empty() && p.request.fields.empty() && query.size() <= keyword_bytes_max;
  if (numbers.empty() && !may_be_string) return std::nullopt;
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
  for (const auto& [name, types] : p.known().list(fields_per_document_max)) {
    equal.field = name;
    equal.tag = query_node::type::number;
    equal.text.clear();
    for (const auto number : numbers) {
      equal.number = number;
      if (types.number && is_found()) return advice(to_text(number));
    }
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
  if (auto text = sorted_partial_matches(plans)) out.push_back(*std::move(text));
  add_first(matches_without_stop_word);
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
  const bool found_no_words = may_lack_words && may_be_value && std::ranges::none_of(plans, has_match);
  add_first([&](const search_plan& p) { return unsearched_value(p, found_no_words); });
  return out;
}

} // namespace troupe::search
