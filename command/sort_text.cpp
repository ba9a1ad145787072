#include "command/sort_text.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace troupe {

namespace {

constexpr std::pair<std::string_view, std::string_view> quotes_of_names[]{
    {"\"", "\""}, {"'", "'"}, {"`", "`"}, {"\u201C", "\u201D"}, {"\u2018", "\u2019"}};

/// Removes a name in quotation marks from the front.
std::optional<std::string> take_quoted_name(std::string_view& text) {
  for (const auto& [opening, closing] : quotes_of_names) {
    if (!text.starts_with(opening)) continue;
    std::string name;
    for (auto rest = text.substr(opening.size()); !rest.empty(); rest.remove_prefix(1)) {
      if (rest.starts_with(closing)) {
        text = rest.substr(closing.size());
        return name;
      }
      if (rest.size() > 1 && rest.front() == '\\') rest.remove_prefix(1);
      name += rest.front();
    }
  }
  return std::nullopt;
}

/// Removes the last word and the separator before it, if it is this one in any letter case.
bool take_last_word(std::string_view& text, std::string_view word, std::string_view separators = " ") {
  if (text.size() <= word.size() || !ascii::equal_ignoring_case(text.substr(text.size() - word.size()), word))
    return false;
  auto before = text.substr(0, text.size() - word.size());
  const auto words = before.substr(0, before.find_last_not_of(' ') + 1);
  if (words.ends_with(':') && separators.find(':') != std::string_view::npos) before = words;
  if (separators.find(before.back()) == std::string_view::npos) return false;
  before.remove_suffix(1);
  text = before.substr(0, before.find_last_not_of(' ') + 1);
  return true;
}

/// Whether the order is descending; nothing if the text does not say.
std::optional<bool> take_direction(std::string_view& text) {
  if (take_last_word(text, "desc", " :") || take_last_word(text, "descending", " :") ||
      take_last_word(text, "-1", ":"))
    return true;
  if (take_last_word(text, "asc", " :") || take_last_word(text, "ascending", " :") ||
      take_last_word(text, "1", ":"))
    return false;
  return std::nullopt;
}

/// Not every name with parentheses: "weight(kg)" is a column of many tables.
bool is_sort_function(std::string_view name) {
  const auto open = name.find('(');
  if (open == std::string_view::npos) return false;
  return name.starts_with('_') || name.substr(open).starts_with("(missing_values") ||
         std::ranges::any_of(
             std::initializer_list<const char*>{"asc", "desc", "lower", "upper", "rand", "random"},
             [&](const char* known) { return ascii::equal_ignoring_case(name.substr(0, open), known); });
}

/// Removes one key and its comma from the front. Returns what is wrong with it.
std::string take_sort_key(std::string_view& rest, sort_key& key) {
  rest = ascii::trimmed(rest);
  std::optional<bool> by_sign;
  if (rest.starts_with('-') || rest.starts_with('+')) {
    by_sign = rest.front() == '-';
    rest.remove_prefix(1);
  }
  const auto quoted = take_quoted_name(rest);
  const auto comma = std::min(rest.find(','), rest.size());
  auto text = rest.substr(0, comma);
  text = text.substr(0, text.find_last_not_of(' ') + 1);
  rest.remove_prefix(std::min(comma + 1, rest.size()));
  if (take_last_word(text, "nulls first")) return "cannot put values without the field first: they come last";
  take_last_word(text, "nulls last");
  const auto direction = take_direction(text);
  if ((quoted && !text.empty()) || (by_sign && direction && by_sign != direction))
    return "has a field and then its direction, as in price:desc,name";
  if (is_sort_function(text)) return "has no functions, only fields, as in price:desc,name";
  const bool is_score = text == sort_by_score || text == "_text_match" || text == "_score";
  key.field = quoted ? *quoted : std::string{is_score ? sort_by_score : text};
  key.descending = direction.value_or(by_sign.value_or(is_score));
  return key.field.empty() ? "needs the name of a field" : "";
}

/// The whole text as a name, but for ":asc" or ":desc".
sort_key literal_key(std::string_view text) {
  const bool descending = text.ends_with(":desc");
  if (descending || text.ends_with(":asc")) text = text.substr(0, text.rfind(':'));
  return {std::string{text}, descending};
}

} // namespace

std::string read_sort(std::string_view text, search_request& into) {
  auto rest = ascii::trimmed(text);
  if (rest.starts_with("[\"") || rest.starts_with("{\""))
    return "has commas between its fields, as in price:desc,name";
  if (constexpr std::string_view order_by = "order by ";
      ascii::equal_ignoring_case(rest.substr(0, order_by.size()), order_by))
    rest.remove_prefix(order_by.size());
  std::vector<sort_key> keys;
  do {
    if (auto wrong = take_sort_key(rest, keys.emplace_back()); !wrong.empty()) return wrong;
  } while (!rest.empty());
  into.literal_sort.reset();
  if (auto literal = literal_key(text); keys != std::vector{literal} && !text.starts_with('@'))
    into.literal_sort = std::move(literal);
  into.sort = std::move(keys.front().field);
  into.descending = keys.front().descending;
  into.then_by.assign(keys.begin() + 1, keys.end());
  return {};
}

std::vector<sort_key> sort_keys_of(const search_request& request) {
  if (request.sort.empty()) return {};
  std::vector<sort_key> keys{{request.sort, request.descending}};
  keys.insert(keys.end(), request.then_by.begin(), request.then_by.end());
  return keys;
}

} // namespace troupe
