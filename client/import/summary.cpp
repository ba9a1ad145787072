#include "client/import/summary.hpp"

#include "base/utf8.hpp"
#include "net/json/json.hpp"
#include "net/json/text.hpp"

namespace troupe::importer {

namespace {

std::string format_text(const description& about) {
  std::string text{to_string(about.form)};
  if (!about.encoding.empty()) text += ", " + about.encoding;
  if (about.form == format::csv) text += ", delimiter " + in_quotes({&about.delimiter, 1});
  if (about.header_line != 0) text += ", header in " + to_string(place{about.header_line});
  return text;
}

std::string key_text(const description& about) {
  if (about.form == format::directory) return "relative path";
  if (about.form == format::dump) return "\"key\" of each line";
  if (!about.key_field) return "row number";
  return (about.delimiter != 0 ? "column " : "field ") + in_quotes(*about.key_field);
}

/// On one line.
std::string value_json(const put_operation& put) {
  std::string json;
  net::append_json_value(json, put.value.view(), put.type);
  return json.find_first_of("\r\n") == std::string::npos ? json : net::compact_json(json);
}

} // namespace

std::string summary_text(const description& about, const std::string& prefix) {
  auto text = "format   " + format_text(about) + "\nkey      " + key_text(about);
  if (!prefix.empty()) text += ", after " + in_quotes(prefix);
  const char* before = "\ncolumns  ";
  for (const auto& [name, type] : about.columns)
    text += std::exchange(before, ", ") + name + " (" + std::string{to_string(type)} + ")";
  return text + "\n";
}

std::string summary_json(const description& about) {
  std::string json;
  const auto add = [&json](std::string_view label, std::string_view text) {
    json += label;
    net::append_json_text(json, text);
  };
  add(",\"format\":", to_string(about.form));
  if (!about.encoding.empty()) add(",\"encoding\":", about.encoding);
  if (about.delimiter != 0) add(",\"delimiter\":", {&about.delimiter, 1});
  if (about.header_line != 0) net::append_field(json, ",\"header_line\":", about.header_line);
  add(",\"key\":", about.form == format::directory                 ? "path"
                   : about.key_field || about.form == format::dump ? "field"
                                                                   : "row number");
  if (about.key_field) add(",\"key_field\":", *about.key_field);
  const char* before = ",\"columns\":{";
  for (const auto& [name, type] : about.columns) {
    add(std::exchange(before, ","), name);
    add(":", to_string(type));
  }
  return about.columns.empty() ? json : json + "}";
}

std::string preview_text(const checked_input& checked) {
  constexpr std::size_t value_bytes_max = 500;
  std::string text;
  for (const auto& one : checked.first_items) {
    const auto value = one.put() ? value_json(*one.put()) : "(deleted)";
    const auto shown = cut_utf8(value, value_bytes_max);
    text += one.key() + "\t" + std::string{shown} + (shown.size() < value.size() ? "...\n" : "\n");
  }
  return text;
}

std::string preview_json(const checked_input& checked) {
  std::string json = "[";
  for (const auto& one : checked.first_items) {
    if (json.size() > 1) json += ',';
    json += one.put() ? "{\"key\":" : "{\"delete\":";
    net::append_json_bytes(json, one.key());
    if (one.put()) json += ",\"value\":" + value_json(*one.put());
    json += '}';
  }
  return json + "]";
}

} // namespace troupe::importer
