#include "net/rest/import_advice.hpp"

#include <algorithm>
#include <array>

namespace troupe::net {

namespace {

constexpr std::array<std::string_view, 18> import_flags{
    "type",        "format",  "encoding",    "key-field",  "row-numbers", "delimiter",
    "header-line", "columns", "records",     "sheet",      "prefix",      "point",
    "header-rows", "member",  "max-deletes", "collection", "replace",     "merge"};
/// After a flag they continue the sentence.
constexpr std::array<std::string_view, 6> words_after_flags{"and", "does", "if", "must", "names", "or"};
constexpr std::string_view columns_example = "A,B,C";

std::string_view take_front(std::string_view& rest, std::size_t size) {
  const auto front = rest.substr(0, size);
  rest.remove_prefix(front.size());
  return front;
}

std::string_view take_json_string(std::string_view& rest) {
  std::size_t end = 1;
  while (end < rest.size() && rest[end] != '"')
    end += rest[end] == '\\' ? 2 : 1;
  return take_front(rest, end + 1);
}

/// As flag_with() writes it.
std::string take_shell_word(std::string_view& rest) {
  if (!rest.starts_with('\'')) {
    auto size = std::min(rest.find_first_of(" ;\n"), rest.size());
    if (size > 0 && (rest[size - 1] == ',' || rest[size - 1] == '.')) --size;
    return std::string{take_front(rest, size)};
  }
  std::string word;
  for (;;) {
    take_front(rest, 1);
    word += take_front(rest, rest.find('\''));
    take_front(rest, 1);
    if (!rest.starts_with("\\''")) return word;
    word += take_front(rest, 2).back();
  }
}

/// `rest` follows the flag.
void add_parameter(std::string name, std::string_view& rest, import_advice& out) {
  std::ranges::replace(name, '-', '_');
  out.text += name;
  std::string value = "true";
  if (name != "row_numbers" && name != "replace" && name != "merge") {
    if (!rest.starts_with(' ')) return;
    auto after = rest.substr(1);
    const bool quoted = after.starts_with('\'');
    value = take_shell_word(after);
    if (!quoted && (value.empty() || std::ranges::count(words_after_flags, value) > 0)) return;
    rest = after;
  }
  out.text += "=" + value;
  if (value != columns_example) out.suggestions.emplace_back(std::move(name), std::move(value));
}

} // namespace

import_advice as_parameters(std::string_view message) {
  import_advice out;
  while (!message.empty()) {
    const auto flag = std::ranges::find_if(import_flags, [&](std::string_view name) {
      return message.starts_with("--") && message.substr(2).starts_with(name);
    });
    if (flag != import_flags.end())
      add_parameter(std::string{take_front(message, 2 + flag->size()).substr(2)}, message, out);
    else
      out.text += message.starts_with('"') ? take_json_string(message) : take_front(message, 1);
  }
  return out;
}

} // namespace troupe::net
