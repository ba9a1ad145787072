#include "search/words/query_leaf.hpp"

#include "base/ascii.hpp"
#include "search/documents/canonical_text.hpp"
#include "search/documents/document.hpp"
#include "search/documents/scalars.hpp"
#include "search/documents/times.hpp"
#include "search/words/word_break.hpp"

#include <utility>

namespace troupe::search {

namespace {

using type = query_node::type;
using comparison = query_node::comparison;

query_node make_node(type tag, const lexeme& from, std::string_view field) {
  query_node node;
  node.tag = tag;
  node.field = field;
  node.implied = from.implied;
  node.begin = from.begin;
  node.end = from.end;
  return node;
}

query_problem problem(std::string detail, std::uint32_t begin, std::uint32_t end) {
  return {std::move(detail), begin, end};
}

/// The terms of a text as a phrase, or as a word if there is only one.
query_node terms_leaf(std::string_view text, const lexeme& from, std::string_view field, analyzer& words) {
  std::vector<token> tokens;
  words.analyze_query(text, tokens);
  if (tokens.empty()) return make_node(type::nothing, from, field);
  auto node = make_node(type::word, from, field);
  set_terms(node, tokens);
  return node;
}

/// The error if `beginning`, the part of a word in front of `sign`, is not exactly one word; else empty.
std::string why_not_one_word(std::string_view beginning, std::string_view sign) {
  word_range first, second;
  if (!find_word(beginning, 0, first)) return std::string{sign} + " needs a word in front of it.";
  if (find_word(beginning, first.end, second))
    return std::string{sign} + " goes with a single word, and this is several: " + std::string{beginning};
  return {};
}

leaf prefix_leaf(const lexeme& word, std::string_view field, analyzer& words) {
  const auto beginning = std::string_view{word.text}.substr(0, word.text.size() - 1);
  if (auto why = why_not_one_word(beginning, "*"); !why.empty())
    return problem(std::move(why), word.begin, word.end);
  const auto folded = words.fold(beginning);
  if (folded.empty()) return make_node(type::nothing, word, field);
  auto node = make_node(type::prefix, word, field);
  node.text = folded;
  node.terms = words.other_beginnings(folded, beginning);
  return node;
}

leaf fuzzy_leaf(const lexeme& word, std::size_t tilde, std::string_view field, analyzer& words) {
  const auto text = std::string_view{word.text};
  const auto place = word.begin + static_cast<std::uint32_t>(tilde);
  const auto edits = text.substr(tilde + 1);
  if (edits != "1" && edits != "2")
    return problem("~ stands at the end of a word, with 1 or 2 edits after it: word~1.", place, word.end);
  const auto beginning = text.substr(0, tilde);
  if (auto why = why_not_one_word(beginning, "~"); !why.empty())
    return problem(std::move(why), word.begin, word.end);
  auto node = make_node(type::fuzzy, word, field);
  node.text = words.fold(beginning);
  node.distance = edits == "1" ? 1 : 2;
  if (node.text.empty()) node.tag = type::nothing;
  return node;
}

comparison comparison_of(std::string_view op) {
  if (op == "!=") return comparison::not_equal;
  if (op == "<") return comparison::less;
  if (op == "<=") return comparison::less_equal;
  if (op == ">") return comparison::greater;
  if (op == ">=") return comparison::greater_equal;
  return comparison::equal;
}

leaf relative_time_leaf(query_node node, const lexeme& value, std::optional<std::int64_t> now_ms) {
  const auto shift = std::string_view{value.text}.substr(3);
  const auto duration = shift.empty() ? 0 : duration_of(shift.substr(1));
  if (!duration)
    return problem("Write a time as now, now-7d or now+1h. The units are s, m, h, d, w and y, up to 10000y.",
                   value.begin, value.end);
  if (!now_ms)
    return problem(
        "A watch or a token cannot compare with now, because time passes without a change; give a time such "
        "as 2024-06-01T12:00:00Z.",
        value.begin, value.end);
  node.tag = type::time;
  node.number =
      (static_cast<double>(*now_ms) + static_cast<double>(shift.starts_with('-') ? -*duration : *duration)) *
      1000;
  return node;
}

} // namespace

leaf word_leaf(const lexeme& word, std::string_view field, analyzer& words) {
  const std::string_view text = word.text;
  if (text == "*" && field.empty()) return make_node(type::everything, word, {});
  if (const auto star = text.find('*'); star != std::string_view::npos) {
    if (text == "*:*" && field.empty()) return make_node(type::everything, word, {}); // as in Lucene
    if (star + 1 == text.size()) return prefix_leaf(word, field, words);
    const auto place = word.begin + static_cast<std::uint32_t>(star);
    return problem("* stands at the end of a word only; put the words into quotation marks to look for them "
                   "as they are.",
                   place, place + 1);
  }
  if (const auto tilde = text.find('~'); tilde != std::string_view::npos && tilde > 0)
    return fuzzy_leaf(word, tilde, field, words);
  return terms_leaf(text, word, field, words);
}

query_node phrase_leaf(const lexeme& quoted, std::string_view field, analyzer& words) {
  auto node = terms_leaf(quoted.text, quoted, field, words);
  node.quoted = true;
  return node;
}

void set_terms(query_node& node, std::span<const token> terms) {
  if (terms.size() == 1) {
    node.tag = type::word;
    node.text = terms.front().term;
    if (!terms.front().second_term.empty()) node.terms.emplace_back(terms.front().second_term);
    return;
  }
  node.tag = type::phrase;
  for (const auto& t : terms) {
    node.terms.emplace_back(t.term);
    node.positions.push_back(t.position - terms.front().position);
  }
  if (std::ranges::all_of(terms, [](const token& t) { return t.second_term.empty(); })) return;
  for (const auto& t : terms)
    set_terms(node.parts.emplace_back(), {&t, 1});
}

leaf comparison_leaf(std::string_view field, const lexeme& op, const lexeme& value,
                     std::optional<std::int64_t> now_ms) {
  lexeme whole;
  whole.begin = op.begin;
  whole.end = value.end;
  auto node = make_node(type::keyword, whole, field);
  node.op = comparison_of(op.text);
  node.implied = value.implied;
  node.quoted = value.tag == lexeme::type::quoted;
  node.written = value.written;
  const bool ordered = node.op != comparison::equal && node.op != comparison::not_equal;
  const bool bare = value.tag == lexeme::type::word || value.loose;
  if (bare && is_json_number(value.text)) {
    const auto number = number_of_string(value.text);
    // The digits of a long code in quotation marks are no rounded number.
    const bool may_be_code = !ordered && (node.quoted || value.implied);
    if (number && (!may_be_code || keeps_its_digits(value.text))) {
      node.tag = type::number;
      node.number = *number;
      if (!keeps_its_digits(value.text)) node.number.beyond = 0; // as stored numbers are rounded
      if (!ordered) node.text = value.text;
      return node;
    }
    if (!number && (!value.loose || ordered))
      return problem("The number " + value.text + " is too large or too small to compare with." +
                         (ordered ? "" : " A string goes into quotation marks."),
                     value.begin, value.end);
  }
  // "infinity" is a word too, and as that it equals the same strings.
  const bool may_be_time = value.text.ends_with("infinity") ? bare && ordered : bare || ordered;
  if (const auto time = may_be_time ? time_of_string(value.text) : std::nullopt) {
    node.tag = type::time;
    node.number = static_cast<double>(*time);
    node.text = value.text; // it may be finer than a microsecond
    return node;
  }
  if (ordered && is_relative_time(value)) return relative_time_leaf(std::move(node), value, now_ms);
  // As a text, "now-7d" would come after all times.
  const auto unquoted = lexeme{lexeme::type::word, value.text};
  if (ordered && is_relative_time(unquoted) && (value.text.size() == 3 || duration_of(value.text.substr(4))))
    return problem("Write " + value.text + " without double quotation marks.", value.begin, value.end);
  if (ordered && !node.quoted)
    return problem(op.text + " compares with a number, such as 20 or 1.5e3, with a time, such as 2024-06-01, "
                             "2024-06-01T12:00:00Z or now-7d, or with a string in quotation marks.",
                   value.begin, value.end);
  if (const bool truth = ascii::equal_ignoring_case(value.text, "true");
      bare && !ordered && (truth || ascii::equal_ignoring_case(value.text, "false"))) {
    node.tag = type::boolean;
    node.number = truth ? 1 : 0;
    node.text = value.text;
    return node;
  }
  node.text = to_nfc(value.text);
  return node;
}

} // namespace troupe::search
