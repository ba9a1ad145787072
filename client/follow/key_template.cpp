#include "client/follow/key_template.hpp"

#include "base/ascii.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <charconv>

namespace troupe::follow {

result<key_template> key_template::parse(std::string_view text) {
  const auto wrong = [](const std::string& why) {
    return failure{failure_kind::invalid, "--key " + why + ", as in --key '{tenant}/{id}'"};
  };
  key_template made;
  for (auto open = text.find('{'); open != std::string_view::npos; open = text.find('{')) {
    const auto close = text.find('}');
    if (close == std::string_view::npos || close <= open + 1)
      return wrong("needs a column in each pair of braces");
    made.texts_.emplace_back(text.substr(0, open));
    const std::string column{text.substr(open + 1, close - open - 1)};
    if (std::ranges::contains(made.columns_, column)) return wrong("names each column once");
    made.columns_.push_back(column);
    text.remove_prefix(close + 1);
    // These could be taken for a part of an escape, or would make most values unreadable.
    const auto next = text.empty() ? '/' : text.front();
    if (next == '{' || next == '%' || next < ' ' || ascii::is_letter(next) || ascii::is_digit(next))
      return wrong("needs a separator such as / or - after a column");
  }
  if (made.columns_.empty() || text.contains('}')) return wrong("has its columns in braces");
  made.texts_.emplace_back(text);
  return made;
}

key_template key_template::of_columns(const std::vector<std::string>& columns) {
  key_template made;
  made.columns_ = columns;
  made.texts_.assign(columns.size() + 1, "/");
  made.texts_.front() = made.texts_.back() = "";
  return made;
}

std::string key_template::text() const {
  auto out = texts_.front();
  for (std::size_t i = 0; i < columns_.size(); ++i)
    out += '{' + columns_[i] + '}' + texts_[i + 1];
  return out;
}

std::string key_template::key_of(const std::vector<std::string>& values) const {
  auto key = texts_.front();
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const auto& next = texts_[i + 1];
    for (const char c : values[i])
      if (!next.empty() && (c == next.front() || c == '%'))
        absl::StrAppendFormat(&key, "%%%02X", static_cast<unsigned char>(c));
      else
        key += c;
    key += next;
  }
  return key;
}

std::optional<std::vector<std::string>> key_template::values_in(std::string_view key) const {
  std::vector<std::string> values(columns_.size());
  std::size_t at = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& next = texts_[i + 1];
    for (at += texts_[i].size(); at < key.size() && (next.empty() || key[at] != next.front()); ++at) {
      auto byte = static_cast<unsigned char>(key[at]);
      if (!next.empty() && byte == '%') {
        const auto digits = key.substr(at + 1, 2);
        std::from_chars(digits.begin(), digits.end(), byte, 16);
        at += 2;
      }
      values[i] += static_cast<char>(byte);
    }
  }
  if (key_of(values) != key) return std::nullopt;
  return values;
}

} // namespace troupe::follow
