#include "formats/import/lists.hpp"

#include "formats/import/fields.hpp"
#include "formats/json/json.hpp"
#include "formats/json/writer.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

constexpr std::size_t list_depth_max = 16;

/// Takes an element in quotation marks from the front, if there is one.
std::optional<std::string> take_quoted(std::string_view& rest) {
  if (!rest.starts_with('\'') && !rest.starts_with('"')) return std::nullopt;
  std::string element;
  for (std::size_t at = 1; at < rest.size(); ++at) {
    if (rest[at] == rest.front()) {
      rest.remove_prefix(at + 1);
      return element;
    }
    if (rest[at] == '\\' && at + 1 < rest.size() && (rest[at + 1] == rest.front() || rest[at + 1] == '\\'))
      ++at;
    element += rest[at];
  }
  return std::nullopt;
}

} // namespace

bool is_bracketed(std::string_view cell) {
  if (cell.starts_with('{') && cell.ends_with('}'))
    return cell.size() == 2 || !net::check_json(cell, list_depth_max);
  return cell.starts_with('[') && cell.ends_with(']') &&
         (cell.find(']') == cell.size() - 1 || cell.find_first_of("'\"") != std::string_view::npos);
}

void append_list(std::string& out, std::string_view cell, char separator) {
  const bool bracketed = is_bracketed(cell);
  const bool has_braces = bracketed && cell.starts_with('{');
  if (bracketed && !has_braces && net::check_json(cell, list_depth_max)) {
    out += net::compact_json(cell);
    return;
  }
  net::json_writer list{out};
  list.array([&] {
    for (auto rest = bracketed ? cell.substr(1, cell.size() - 2) : cell; !(rest = trimmed(rest)).empty();) {
      // PostgreSQL's arrays may have several dimensions, which become one, and NULL for a missing element.
      if (has_braces) rest.remove_prefix(std::min(rest.find_first_not_of('{'), rest.size()));
      auto element = bracketed ? take_quoted(rest).value_or("") : "";
      const auto plain = rest.substr(0, rest.find(bracketed ? ',' : separator));
      const auto text = trimmed(has_braces ? plain.substr(0, plain.find_last_not_of('}') + 1) : plain);
      if (!has_braces || text != "NULL") element += text;
      if (!element.empty()) list.add(element);
      rest.remove_prefix(std::min(plain.size() + 1, rest.size()));
    }
  });
}

} // namespace troupe::importer
