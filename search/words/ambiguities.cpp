#include "search/words/ambiguities.hpp"

#include "command/facet_text.hpp"
#include "search/documents/scalars.hpp"
#include "search/words/query_scanner.hpp"

#include <absl/strings/str_split.h>

#include <array>
#include <charconv>

namespace troupe::search {

namespace {

using lexeme_type = lexeme::type;

/// Returns the word `all[at]` with the free words that follow it.
std::string run_of_words(std::span<const lexeme> all, std::size_t at) {
  const auto is_free_word = [&](std::size_t i) {
    return all[i].tag == lexeme_type::word && all[i + 1].tag != lexeme_type::compare &&
           all[i + 1].tag != lexeme_type::colon;
  };
  auto words = all[at].text;
  while (is_free_word(++at))
    words += ' ' + all[at].text;
  return words;
}

std::string advice_for_stray_word(std::span<const lexeme> all, std::size_t at) {
  const auto& word = all[at].text;
  if (is_connective(word) || word == "&" || word == "|")
    return "The operators are AND, OR and NOT, as in colour=red OR colour=blue.";
  if (word.ends_with(':')) return "This field lacks a value.";
  if (word.starts_with('!'))
    return "Write name=false for a boolean, -has:name for a missing field, and -\"word\" to exclude a word.";
  const auto words = run_of_words(all, at);
  auto advice = "Write \"" + word + "\" to look for the word";
  if (at >= 3 && all[at - 1].tag == lexeme_type::word && all[at - 2].tag == lexeme_type::compare &&
      all[at - 2].text.find_first_of("<>") == std::string::npos)
    advice += ", or " + filter_text(all[at - 3].text, {all[at - 1].text + ' ' + words}, all[at - 2].text) +
              " for a value with spaces";
  else if (is_field_name(word))
    advice += ", or " + word + "=true or has:" + word + " for a field";
  return advice + '.';
}

/// Returns the fewest digits that give this double. Without an exponent, a large one would have more.
std::string scientific(double number) {
  std::array<char, 32> text{};
  return {text.data(),
          std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::scientific).ptr};
}

/// Returns `colour IN [red, blue]` for the comparison `colour=red,blue`.
std::string as_list(const query_node& read) {
  std::string values;
  for (const auto part : absl::StrSplit(read.text, absl::ByAnyChar{",|;[]{}"}, absl::SkipEmpty{})) {
    const std::string one{part};
    values += (values.empty() ? "" : ", ") + (is_json_number(one) ? one : operand_text({one}));
  }
  return filter_text(read.field, {'[' + values + ']', 0, facet_value::type::number},
                     read.op == query_node::comparison::equal ? " IN " : " NOT IN ");
}

/// Returns whether the text begins as `-price<5` does. Base64, which ends in `=`, does not.
bool begins_comparison(query_scanner in) {
  if (!in.take("-")) in.take("!");
  return in.name() && !in.comparison().empty() && !in.at_boundary();
}

} // namespace

std::optional<query_problem> stray_word(std::span<const lexeme> all, std::size_t at, bool has_field) {
  const auto& word = all[at];
  const std::string_view text = word.text;
  if (has_field) {
    if (!is_connective(text) || all[at - 1].tag == lexeme_type::colon) return std::nullopt;
    return query_problem{"The operators AND, OR and NOT are written in capitals. Write \"" + word.text +
                             "\" to look for the word.",
                         word.begin, word.end};
  }
  const bool is_pattern = text.find('*') != text.npos || text.find('~', 1) != text.npos;
  if ((is_pattern && !text.starts_with('!')) || text == "," || text == ";") return std::nullopt;
  return query_problem{"In a filter, a word needs a field or quotation marks. " +
                           advice_for_stray_word(all, at),
                       word.begin, word.end};
}

std::optional<query_problem> ambiguous_value(const query_node& read, const lexeme& sign,
                                             const lexeme& value) {
  const std::string_view text = value.text;
  const bool is_equality = sign.text.find_first_of("<>") == std::string::npos;
  const auto problem = [&](const std::string& detail) {
    const auto as_string = ", or " + filter_text(read.field, {value.text}, sign.text) + " for this string";
    return query_problem{detail + (is_equality ? as_string : "") + '.', value.begin, value.end};
  };
  // Rounding the last places of a fraction does not harm a bound.
  if (read.tag == query_node::type::number && (is_equality || text.find('.') == text.npos) &&
      !keeps_its_digits(text))
    return problem("This number has too many digits to be compared exactly. Write " +
                   scientific(read.number.nearest) + " for all numbers that are rounded to it");
  if (read.tag != query_node::type::keyword || read.quoted) return std::nullopt;
  if (query_scanner in{read.written, 0}; in.skip_space() && begins_comparison(in))
    return problem(sign.text + " has no value, since another comparison follows. Write " +
                   filter_text(read.field, {""}, sign.text) + " for an empty string");
  if (text.find('*') != text.npos || text.ends_with("~1") || text.ends_with("~2"))
    return problem("A comparison has no patterns. Write name:begin* or name:word~1 for words in a field, "
                   "has:name for any value");
  if (text.starts_with('[') || text.starts_with('{'))
    return problem("A list follows IN or NOT IN. Write " + as_list(read));
  if (text.find_first_of(",|;") != text.npos)
    return problem("This value has a separator. Write " + as_list(read) + " for a list");
  return std::nullopt;
}

} // namespace troupe::search
