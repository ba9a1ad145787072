#include "command/search.hpp"

#include "command/limits.hpp"

#include <charconv>

namespace troupe {

namespace {

void append_as_html(std::string& out, std::string_view text) {
  for (const char c : text) {
    switch (c) {
    case '&': out += "&amp;"; break;
    case '<': out += "&lt;"; break;
    case '>': out += "&gt;"; break;
    case '"': out += "&quot;"; break;
    case '\'': out += "&#39;"; break;
    default: out += c;
    }
  }
}

} // namespace

weighted_field read_weighted_field(std::string text) {
  const auto sign = text.rfind('^');
  if (sign == std::string::npos || sign == 0) return {std::move(text)};
  double weight = 0;
  const auto* const end = text.data() + text.size();
  const auto [behind, failed] = std::from_chars(text.data() + sign + 1, end, weight);
  if (failed != std::errc{} || behind != end || !(weight > 0) || weight > limits::field_weight_max)
    return {std::move(text)};
  text.resize(sign);
  return {std::move(text), weight};
}

bool is_sorted_by_field(const search_request& request) {
  return !request.sort.empty() && request.sort != sort_by_score;
}

std::uint32_t fill_of(const search_request& request) {
  constexpr std::uint32_t usual_page = 10;
  return request.fill.value_or(request.limit == 0 ? 0 : is_sorted_by_field(request) ? 1 : usual_page);
}

std::string_view name_of(plan_step::way way) {
  constexpr std::string_view names[]{"prefix", "keys", "words", "scan", "index", "test"};
  return names[static_cast<std::size_t>(way)];
}

std::string html_of(const search_snippet& snippet) {
  const std::string_view text = snippet.text;
  std::string out;
  std::size_t at = 0;
  for (const auto& [begin, end] : snippet.marks) {
    if (begin < at || end < begin || end > text.size()) continue;
    append_as_html(out, text.substr(at, begin - at));
    out += "<mark>";
    append_as_html(out, text.substr(begin, end - begin));
    out += "</mark>";
    at = end;
  }
  append_as_html(out, text.substr(at));
  return out;
}

} // namespace troupe
