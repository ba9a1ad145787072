#include "command/ranking_options.hpp"

#include "base/ascii.hpp"
#include "base/excess.hpp"
#include "base/json_cursor.hpp"
#include "base/utf8.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <charconv>

namespace troupe {

result<score_boost> read_boost(std::string_view text) {
  const auto wrong = [text](const char* why) {
    return error{errc::invalid_argument, quoted_key(text) + why};
  };
  score_boost boost;
  if (const auto sign = text.rfind('^'); sign != std::string_view::npos && !text.ends_with('"')) {
    const auto weight = ascii::trimmed(text.substr(sign + 1));
    const auto* const end = std::to_address(weight.end());
    const auto read = std::from_chars(std::to_address(weight.begin()), end, boost.weight);
    if (read.ec != std::errc{} || read.ptr != end ||
        !(boost.weight >= 1 / limits::boost_weight_max && boost.weight <= limits::boost_weight_max))
      return wrong(" needs a weight from 0.001 to 1000 after the ^: 2 doubles a score, and 0.5 halves it");
    text = text.substr(0, sign);
  }
  text = ascii::trimmed(text);
  json_cursor quoted{text};
  if (quoted.string(); quoted.finish())
    boost.field = unescaped(text);
  else if (text.find_first_of("=<>:()\" ") == std::string_view::npos && !text.starts_with('-'))
    boost.field = text;
  else
    boost.condition = text;
  if (boost.field.empty() && boost.condition.empty())
    return wrong(" needs a field or a condition, as in rating^1.5 or in_stock=true^2");
  return boost;
}

std::string problem_of_boosts(std::span<const std::string> boosts) {
  if (boosts.size() > limits::boosts_max)
    return describe_excess("the list", boosts.size(), limits::boosts_max, "boosts");
  for (const auto& text : boosts) {
    if (text.size() > limits::search_query_bytes_max)
      return describe_excess("a boost", text.size(), limits::search_query_bytes_max);
    if (!is_utf8(text)) return "it is not valid UTF-8";
    if (const auto read = read_boost(text); !read) return read.error().detail;
  }
  return {};
}

std::string problem_of_collation(std::string_view tag) {
  const auto fits = [](char c) { return ascii::is_letter(c) || ascii::is_digit(c) || c == '-' || c == '_'; };
  const auto language = tag.substr(0, tag.find_first_of("-_"));
  if (tag.empty() || (tag.size() <= limits::collation_bytes_max && std::ranges::all_of(tag, fits) &&
                      (language.size() == 2 || language.size() == 3)))
    return {};
  return quoted_key(tag) + " is not a language tag such as en, sv or de-u-co-phonebk";
}

} // namespace troupe
