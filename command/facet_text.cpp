#include "command/facet_text.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

using type = facet_value::type;

/// Whether a filter reads it as something else than a string.
bool is_literal(std::string_view text) {
  return ascii::equal_ignoring_case(text, "true") || ascii::equal_ignoring_case(text, "false") ||
         ascii::equal_ignoring_case(text, "null");
}

/// Whether the query language reads a text without quotation marks as one name or word. Others also pass, but
/// quotation marks are never wrong.
bool is_plain(std::string_view text) {
  auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; };
  auto part = [&](char c) { return letter(c) || (c >= '0' && c <= '9') || c == '-' || c == '.'; };
  return !text.empty() && letter(text.front()) && std::all_of(text.begin(), text.end(), part);
}

std::string as_literal(std::string_view text) {
  std::string out = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out += '"';
}

} // namespace

std::string operand_text(const facet_value& v) {
  const bool as_it_is = v.tag != type::string || (is_plain(v.value) && !is_literal(v.value));
  return as_it_is ? v.value : as_literal(v.value);
}

std::string filter_text(std::string_view field, const facet_value& v, std::string_view sign) {
  const auto name = is_plain(field) ? std::string{field} : as_literal(field);
  if (!v.to) return name + std::string{sign} + operand_text(v);
  if (v.value.empty()) return name + '<' + *v.to;
  // This spelling wants one element of an array within both bounds.
  return v.to->empty() ? name + ">=" + v.value : v.value + "<=" + name + '<' + *v.to;
}

} // namespace troupe
