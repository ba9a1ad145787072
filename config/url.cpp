#include "config/url.hpp"

#include <algorithm>

namespace troupe::config {

std::optional<url_parts> split_url(std::string_view text) {
  constexpr std::string_view mark = "://";
  const auto colon = text.find(':');
  if (colon == 0 || colon == std::string_view::npos || !text.substr(colon).starts_with(mark))
    return std::nullopt;
  url_parts parts;
  for (const char c : text.substr(0, colon))
    parts.scheme += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  const auto behind = text.substr(colon + mark.size());
  const auto end = std::min(behind.find_first_of("/?#"), behind.size());
  parts.authority = behind.substr(0, end);
  parts.rest = behind.substr(end);
  return parts;
}

std::string without_query(std::string_view url) {
  const auto mark = url.find('?');
  return std::string{url.substr(0, mark)} + (mark == std::string_view::npos ? "" : "?***");
}

} // namespace troupe::config
