#include "net/mcp/tool_page.hpp"

#include "base/utf8.hpp"
#include "formats/json/json.hpp"

namespace troupe::net {

void copy_members(json_writer& out, std::string_view from, std::initializer_list<std::string> names) {
  for (const auto& name : names)
    if (const auto value = json_member(from, name); !value.empty() && value != "null")
      out.add(name, json_raw{value});
}

std::optional<std::size_t> add_entry(json_writer& out, std::string_view entry, std::size_t offset,
                                     std::size_t bytes_max) {
  copy_members(out, entry, {"key", "score", "ttl_ms", "lease"});
  out.add("revision", json_raw{json_member(entry, "mod_revision")});
  const auto value = json_member(entry, "value");
  if (value.empty()) return std::nullopt;
  const auto text = json_as_text(value);
  if (offset == 0 && text.size() <= bytes_max) return out.add("value", json_raw{value}), std::nullopt;
  const auto begin = cut_utf8(text, offset).size();
  const auto part = cut_utf8(std::string_view{text}.substr(begin), bytes_max);
  out.add("value_part", part).add("value_bytes", text.size());
  return begin + part.size() < text.size() ? std::optional{begin + part.size()} : std::nullopt;
}

void add_listed_entry(json_writer& out, std::string_view entry, bool is_selection) {
  const auto rest = add_entry(out, entry, 0, tool_page::row_value_bytes_max);
  if (!rest) return;
  out.add("next_offset", is_selection ? 0 : *rest);
  const auto highlights = json_member(entry, "highlights");
  if (highlights.size() <= 2) return;
  // The match may lie beyond the part.
  std::size_t count = 0;
  out.member("snippets").array([&] {
    each_json_part(highlights, [&](auto&, std::string_view one) {
      if (count++ < 3) out.add(json_raw{json_member(one, "text")});
    });
  });
}

void add_next_offset(json_writer& out, std::uint64_t offset) {
  out.add("next_offset", offset).add("more", "call again with offset " + std::to_string(offset));
}

void add_cursor(json_writer& out, std::string_view answer) {
  if (const auto cursor = json_string_member(answer, "cursor"))
    out.add("cursor", *cursor).add("more", "call again with this cursor");
}

std::string cause_in(std::string_view problem) {
  auto text = json_string_member(problem, "detail").value_or("");
  const auto part = json_string_member(problem, "part");
  if (part == "q" && text.starts_with("q:")) text.replace(0, 1, "query");
  // The route's own remedy follows a colon, and a tool cannot pass a vector.
  return part == "vector" ? text.substr(0, text.find(": pass ")) : text;
}

} // namespace troupe::net
