#include "formats/import/summary.hpp"

#include "base/utf8.hpp"
#include "formats/json/json.hpp"

namespace troupe::importer {

namespace {

std::string format_text(const description& about) {
  std::string text{to_string(about.form)};
  const auto& origin = about.origin;
  if (!origin.compression.empty()) text += " in " + origin.compression;
  if (!origin.member.empty()) text += ", file " + in_quotes(origin.member);
  if (!origin.sheets.empty()) text += ", sheet " + in_quotes(origin.sheet);
  if (!about.encoding.empty()) text += ", " + about.encoding;
  if (!about.records.empty()) text += ", records in " + in_quotes(about.records);
  if (about.form == format::csv) text += ", delimiter " + in_quotes({&about.delimiter, 1});
  if (about.header_line != 0) text += ", header in " + to_string(place{about.header_line});
  return text;
}

std::string key_text(const description& about) {
  if (about.form == format::directory) return "relative path";
  if (about.form == format::dump) return "\"key\" of each line";
  if (!about.key_field) return "row number";
  return (about.delimiter != 0 || about.form == format::xlsx ? "column " : "field ") +
         in_quotes(*about.key_field);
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

void add_summary(net::json_writer& out, const description& about) {
  out.add("format", to_string(about.form));
  const auto& origin = about.origin;
  if (!origin.compression.empty()) out.add("compression", origin.compression);
  if (!origin.member.empty()) out.add("member", origin.member);
  if (!origin.members.empty()) out.add("members", origin.members);
  if (!origin.sheets.empty()) out.add("sheet", origin.sheet).add("sheets", origin.sheets);
  if (!about.records.empty()) out.add("records", about.records);
  if (!about.encoding.empty()) out.add("encoding", about.encoding);
  if (about.delimiter != 0) out.add("delimiter", std::string_view{&about.delimiter, 1});
  if (about.header_line != 0) out.add("header_line", about.header_line);
  out.add("key", about.form == format::directory                 ? "path"
                 : about.key_field || about.form == format::dump ? "field"
                                                                 : "row number");
  if (about.key_field) out.add("key_field", *about.key_field);
  if (about.columns.empty()) return;
  out.member("columns").object([&] {
    for (const auto& [name, type] : about.columns)
      out.add(name, to_string(type));
  });
}

std::string suggestions_text(const checked_input& checked) {
  std::string text;
  for (const auto& one : checked.suggestions)
    text += "hint     " + one.label + ": " + flag_with(one.flag, one.value) + "\n";
  return text;
}

void add_suggestions(net::json_writer& out, const checked_input& checked) {
  if (!checked.suggestions.empty()) add_choices(out, "suggestions", checked.suggestions);
}

void add_choices(net::json_writer& out, net::json_name name, const std::vector<choice>& choices) {
  out.objects(name, choices, [&](const choice& one) {
    auto parameter = one.flag.substr(2);
    std::ranges::replace(parameter, '-', '_');
    out.add("name", parameter).add("value", one.value).add("label", one.label);
  });
}

std::string sync_text(const sync_counts& counts, bool dry_run) {
  auto text = "sync     " + std::to_string(counts.created) + " new, " + std::to_string(counts.updated) +
              " changed, " + std::to_string(counts.unchanged) + " unchanged, " +
              std::to_string(counts.deleted) + (dry_run ? " to delete" : " deleted");
  if (dry_run && counts.deleted > 0) text += ", such as " + listed_names(counts.first_deleted);
  if (counts.kept > 0) text += "; " + std::to_string(counts.kept) + " written meanwhile and kept";
  return text + "\n";
}

void add_sync(net::json_writer& out, const sync_counts& counts, bool dry_run) {
  out.member("sync").object([&] {
    out.add("created", counts.created).add("updated", counts.updated).add("unchanged", counts.unchanged);
    out.add("deleted", counts.deleted).add("kept", counts.kept);
    if (!dry_run) return;
    out.add("revision", counts.begun.value);
    out.member("first_deleted").array([&] {
      for (const auto& key : counts.first_deleted)
        out.add(net::json_bytes{key});
    });
  });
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

void add_preview(net::json_writer& out, const checked_input& checked) {
  out.objects("first", checked.first_items, [&](const auto& one) {
    if (one.put())
      out.add("key", net::json_bytes{one.key()}).add("value", net::json_raw{value_json(*one.put())});
    else
      out.add("delete", net::json_bytes{one.key()});
  });
}

} // namespace troupe::importer
