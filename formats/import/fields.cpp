#include "formats/import/fields.hpp"

#include "base/utf8.hpp"
#include "formats/json/text.hpp"

#include <absl/strings/ascii.h>

#include <algorithm>

namespace troupe::importer {

std::string listed_names(const std::vector<std::string>& names) {
  constexpr std::size_t listed_max = 30;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), listed_max); ++i)
    text += (i == 0 ? "" : ", ") + in_quotes(names[i]);
  return names.size() > listed_max ? text + " and more" : text;
}

error unknown_column(std::string_view flag, std::string_view wanted, const std::vector<std::string>& names) {
  return refusal(std::string{flag} + ": no column is named " + in_quotes(wanted) +
                 (names.empty() ? "" : "; there are " + listed_names(names)));
}

bool same_name(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b,
                            [](char x, char y) { return absl::ascii_tolower(x) == absl::ascii_tolower(y); });
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view no_break_space = "\xC2\xA0";
  const auto is_space = [](char c) { return c == ' ' || c == '\t' || c == '\n'; };
  while (!text.empty() && (is_space(text.front()) || text.starts_with(no_break_space)))
    text.remove_prefix(is_space(text.front()) ? 1 : no_break_space.size());
  while (!text.empty() && (is_space(text.back()) || text.ends_with(no_break_space)))
    text.remove_suffix(is_space(text.back()) ? 1 : no_break_space.size());
  return text;
}

std::string_view without_zero_fraction(std::string_view text) {
  const auto point = text.find_last_not_of('0');
  if (point == std::string_view::npos || point == 0 || text[point] != '.' || point + 1 == text.size())
    return text;
  return text.substr(0, point);
}

std::string_view without_formula(std::string_view text) {
  if (!text.starts_with("=\"") || text.find('"', 2) != text.size() - 1) return text;
  return text.substr(2, text.size() - 3);
}

std::optional<std::size_t> find_name(const std::vector<std::string>& names, std::string_view wanted) {
  auto found = std::ranges::find(names, wanted);
  if (found == names.end())
    found = std::ranges::find_if(names, [&](const std::string& name) { return same_name(name, wanted); });
  if (found == names.end()) return std::nullopt;
  return static_cast<std::size_t>(found - names.begin());
}

result<std::optional<std::size_t>> choose_key(const std::vector<std::string>& names, const options& given) {
  if (given.row_numbers) return std::optional<std::size_t>{};
  if (given.key_field.empty()) {
    for (const auto& field : given.stored_key_fields)
      if (const auto found = find_name(names, field)) return found;
    const auto id = find_name(names, "id");
    return id ? id : find_name(names, "key");
  }
  const auto found = find_name(names, given.key_field);
  if (!found) return unknown_column("--key-field", given.key_field, names);
  return found;
}

result<std::vector<std::optional<column_type>>> given_types(const std::vector<std::string>& names,
                                                            const options& given) {
  std::vector<std::optional<column_type>> types(names.size());
  for (const auto& option : given.types) {
    if (option.column == "*") {
      for (auto& type : types)
        if (!type) type = option.type;
    } else if (const auto found = find_name(names, option.column)) {
      types[*found] = option.type;
    } else {
      return unknown_column("--type", option.column, names);
    }
  }
  return types;
}

error ask(const options& given, const question& open, std::string_view advice) {
  given.on_question(open);
  return refusal(open.text + ". " + std::string{advice});
}

std::size_t words_in(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (text[i] != ' ' && (i == 0 || text[i - 1] == ' ')) ++count;
  return count;
}

bool name_has_word(std::string_view name, std::span<const std::string_view> words) {
  for (std::size_t begin = 0, end = 0; begin < name.size(); begin = std::max(end, begin + 1)) {
    end = begin;
    const auto begins_word = [&] {
      return absl::ascii_isupper(name[end]) && absl::ascii_islower(name[end - 1]);
    };
    while (end < name.size() && absl::ascii_isalpha(name[end]) && (end == begin || !begins_word()))
      ++end;
    const auto word = name.substr(begin, end - begin);
    if (std::ranges::any_of(words, [word](std::string_view one) { return same_name(one, word); }))
      return true;
  }
  return false;
}

std::string to_string(place where) {
  const auto line = "line " + std::to_string(where.line);
  return where.record == 0 ? line : line + " (record " + std::to_string(where.record) + ")";
}

std::string in_quotes(std::string_view text) {
  constexpr std::size_t shown_bytes_max = 80;
  std::string shown{cut_utf8(text, shown_bytes_max)};
  if (shown.size() < text.size()) shown += "...";
  std::string quoted;
  net::append_json_text(quoted, shown);
  return quoted;
}

std::string counted(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string{noun} + (count == 1 ? "" : "s");
}

std::string flag_with(std::string_view flag, std::string_view argument) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(c) || std::string_view{"_.,=-"}.find(c) != std::string_view::npos;
  };
  if (std::ranges::all_of(argument, is_plain) && !argument.ends_with('.') && !argument.ends_with(','))
    return std::string{flag} + " " + std::string{argument};
  auto quoted = std::string{flag} + " '";
  for (const char c : argument)
    quoted += c == '\'' ? std::string{"'\\''"} : std::string{c};
  return quoted + "'";
}

std::string type_flag(std::string_view column, column_type type) {
  return flag_with("--type", std::string{column} + "=" + std::string{to_string(type)});
}

} // namespace troupe::importer
