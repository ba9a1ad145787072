#include "formats/import/options.hpp"

#include "base/utf8.hpp"
#include "formats/import/fields.hpp"

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

constexpr std::array<std::string_view, 7> format_names{"csv",  "tsv",       "json", "jsonl",
                                                       "dump", "directory", "xlsx"};
constexpr std::array<std::string_view, 9> type_names{
    "text", "boolean", "number", "decimal-comma", "date", "date-dmy", "date-mdy", "list", "point"};

} // namespace

void apply_write_options(std::vector<operation>& item, former_vector vector, existing_records existing) {
  auto* put = item.size() == 1 ? std::get_if<put_operation>(&item.front()) : nullptr;
  // A line of a dump may say itself what the vector is.
  if (put == nullptr || put->keep_vector || put->drop_vector) return;
  put->keep_vector = vector == former_vector::keep;
  put->drop_vector = vector == former_vector::drop;
  if (existing == existing_records::merge && put->type == media_type::json &&
      put->value.view().starts_with('{'))
    item.front() = merge_patch_operation{std::move(put->key), std::move(put->value)};
}

std::string_view to_string(format form) {
  return format_names.at(static_cast<std::size_t>(form));
}

std::string_view to_string(column_type type) {
  return type_names.at(static_cast<std::size_t>(type));
}

result<format> parse_format(std::string_view name) {
  if (same_name(name, "ndjson")) return format::jsonl;
  for (std::size_t i = 0; i < format_names.size(); ++i)
    if (same_name(name, format_names[i])) return static_cast<format>(i);
  return refusal("--format must be csv, tsv, xlsx, json, jsonl, dump or directory, not " + in_quotes(name));
}

result<type_option> parse_type_option(std::string_view text) {
  const auto sign = text.rfind('=');
  if (sign != std::string_view::npos && sign > 0) {
    const std::string column{trimmed(text.substr(0, sign))};
    const auto name = trimmed(text.substr(sign + 1));
    if (same_name(name, "string")) return type_option{column, column_type::text};
    for (std::size_t i = 0; i < type_names.size(); ++i)
      if (same_name(name, type_names[i])) return type_option{column, static_cast<column_type>(i)};
  }
  return refusal("--type must be COLUMN=TYPE, with text, boolean, number, decimal-comma, date, date-dmy, "
                 "date-mdy, list or point, not " +
                 in_quotes(text));
}

result<point_option> parse_point_option(std::string_view text) {
  const auto sign = text.find('=');
  if (const auto comma = text.find(',', sign); comma != std::string_view::npos && is_utf8(text)) {
    point_option read{std::string{trimmed(text.substr(0, sign))},
                      std::string{trimmed(text.substr(sign + 1, comma - sign - 1))},
                      std::string{trimmed(text.substr(comma + 1))}};
    if (!read.field.empty() && !read.lat.empty() && !read.lng.empty() && read.lat != read.lng) return read;
  }
  return refusal("--point must name a new field and two columns, as in at=lat,lng, not " + in_quotes(text));
}

result<char> parse_delimiter(std::string_view text) {
  if (text == "\t" || text == "\\t" || same_name(text, "tab")) return '\t';
  const auto is_usable = [](unsigned char c) { return c < 0x80 && c != '"' && c != '\n' && c != '\r'; };
  if (text.size() == 1 && is_usable(text.front())) return text.front();
  return refusal("--delimiter must be one ASCII character, or tab, not " + in_quotes(text));
}

} // namespace troupe::importer
