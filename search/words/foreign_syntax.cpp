#include "search/words/foreign_syntax.hpp"

#include "base/ascii.hpp"
#include "base/rfc3339.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr const char* no_patterns = "There are no patterns or functions. Write name:word for a word in a "
                                    "field, name:begin* for the beginning "
                                    "of a word, name=\"whole text\" for a whole string or an element of an "
                                    "array, and has:name for any value.";

bool begins_with_digit(query_scanner in) {
  in.skip_space();
  return !in.rest().empty() && ascii::is_digit(in.rest().front());
}

bool is_pattern_operator(query_scanner& in) {
  in.take_any_case("NOT");
  for (const auto* word :
       {"LIKE", "ILIKE", "RLIKE", "REGEXP", "SIMILAR", "MATCHES", "CONTAINS", "STARTS", "ENDS"}) {
    if (in.take_capitals(word)) return true;
    auto ahead = in;
    if (!ahead.take_any_case(word)) continue;
    ahead.take_any_case("WITH");
    ahead.skip_space();
    if (ahead.at_quote()) return true;
    const auto pattern = ahead.value();
    return pattern && !ascii::is_digit(pattern->text.front()) && pattern->text.find('%') != std::string::npos;
  }
  if (!in.take("~") && !in.take("!~")) return false;
  in.skip_space();
  return in.at_quote();
}

/// Not `cat(dog OR fox)`, which only lacks a space.
bool is_call(const lexeme& name, std::string_view rest) {
  if (name.tag != lexeme::type::word || !rest.starts_with('(')) return false;
  const auto arguments = rest.substr(0, rest.find(')'));
  return name.text.starts_with('_') || name.text.find('.') != std::string::npos ||
         arguments.find_first_of(",'") != std::string_view::npos ||
         std::ranges::any_of(std::initializer_list<const char*>{"exists", "has", "isnull"},
                             [&](const char* known) { return ascii::equal_ignoring_case(name.text, known); });
}

/// `'red' in tags`
bool is_membership(const lexeme& element, query_scanner in) {
  in.take_any_case("NOT");
  if (element.tag != lexeme::type::quoted || !in.take_any_case("IN")) return false;
  in.skip_space();
  return !in.at_quote() && in.name() && (element.loose || in.rest().empty());
}

/// Whether a value without quotation marks runs into the next condition: `red,price<5`, `red; price<5`.
bool hides_a_condition(query_scanner in) {
  const auto first = in.value(",;&|");
  if (!first || !std::ranges::all_of(first->text, is_name_part) || in.at_boundary()) return false;
  if (!in.take(",") && !in.take(";") && !in.take("&") && !in.take("|")) return false;
  in.skip_space();
  return in.name() && !in.comparison().empty();
}

/// A URL turns the + of a time zone into a space.
bool has_lost_its_plus(const lexeme& time, query_scanner behind) {
  const auto zone = behind.value();
  return zone && ascii::is_digit(zone->text.empty() ? ' ' : zone->text.front()) &&
         parse_rfc3339(time.text + '+' + zone->text);
}

} // namespace

std::optional<query_problem> foreign_predicate(const lexeme& name, query_scanner in) {
  const bool is_word = name.tag == lexeme::type::word;
  if (is_word && (name.text == "WHERE" || (name.text == "ORDER" && query_scanner{in}.take_capitals("BY"))))
    return query_problem{
        "A filter has only conditions, such as price<20 colour=red; the order is sort=price:desc.",
        name.begin, name.end};
  if (is_membership(name, in))
    return query_problem{"An element of an array is found with the field first: tags=\"red\".", name.begin,
                         name.end};
  if (is_call(name, in.rest()) || is_pattern_operator(in))
    return query_problem{no_patterns, name.begin, name.end};
  return std::nullopt;
}

std::optional<query_problem> foreign_value(const lexeme& name, std::string_view sign, const lexeme& value,
                                           query_scanner before, query_scanner behind) {
  if (value.tag != lexeme::type::word) return std::nullopt;
  const auto wrong = [&](const char* detail) { return query_problem{detail, name.begin, value.end}; };
  const std::string_view text = value.text;
  const bool touches = before.at() == value.begin;
  auto second = before;
  if (sign == "=" && touches && (second.take("<") || second.take(">")) && begins_with_digit(second))
    return wrong("The operators are <= and >=. A string that starts this way goes into quotation marks.");
  if (touches && (text == "~" || text.starts_with("~'") || text.starts_with("~/^")))
    return wrong(no_patterns);
  if (behind.rest().starts_with('(')) return wrong(no_patterns);
  if (text.starts_with('[') && (text.find_first_of(",'") != std::string_view::npos || !text.ends_with(']')))
    return wrong(
        "One of several values is written as colour IN [red, blue]. A string that begins with a bracket "
        "goes into quotation marks.");
  if (hides_a_condition(before))
    return wrong("Conditions are joined with a space, AND or OR. A string with such characters goes into "
                 "quotation marks.");
  if (has_lost_its_plus(value, behind))
    return wrong("The time zone lacks its sign; in a URL, + is written as %2B.");
  if (is_json_number(text) &&
      (behind.take("+ ") || behind.take("- ") || behind.take("* ") || behind.take("/ ")) &&
      begins_with_digit(behind))
    return wrong("There is no arithmetic: compare with one number, as in price<20.");
  return std::nullopt;
}

} // namespace troupe::search
