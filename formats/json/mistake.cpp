#include "formats/json/mistake.hpp"

#include "base/json_cursor.hpp"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <vector>

namespace troupe::net {

namespace {

using found_mistake = std::optional<json_mistake>;

std::string in_hex(const char* format, char32_t value) {
  char text[16];
  std::snprintf(text, sizeof text, format, static_cast<unsigned>(value));
  return text;
}

std::string not_utf8_cause(char32_t byte) {
  return "the byte " + in_hex("0x%02X", byte) + " is not UTF-8; save the text as UTF-8";
}

/// Why letters or digits outside of a string are no value.
std::string word_cause(std::string_view word) {
  constexpr std::size_t shown_max = 24;
  const auto shown = std::string{word.substr(0, shown_max)} + (word.size() > shown_max ? "..." : "");
  const auto lower = absl::AsciiStrToLower(shown);
  for (const auto* name : {"nan", "infinity", "-infinity", "inf", "-inf"})
    if (lower == name) return "JSON has no " + shown + "; write null or a string";
  if (lower == "true" || lower == "false" || lower == "null") return "write " + lower + " for " + shown;
  if (lower == "none" || lower == "undefined") return "write null for " + shown;
  if (word.find_first_of("+-.0123456789") == 0)
    return shown + " is not a JSON number; write it like 7, -0.5 or 1e3, or in double quotes";
  return shown + " needs double quotes";
}

/// The UTF-16 code unit of an escape \uXXXX at the start of `rest`.
std::optional<std::uint32_t> escaped_unit(std::string_view rest) {
  if (rest.size() < 6 || !rest.starts_with("\\u")) return std::nullopt;
  std::uint32_t unit = 0;
  if (std::from_chars(rest.data() + 2, rest.data() + 6, unit, 16).ptr != rest.data() + 6) return std::nullopt;
  return unit;
}

/// Takes one token at a time from the cursor, and knows what may come next.
class mistake_finder {
public:
  mistake_finder(std::string_view text, std::size_t depth_max)
      : text_(text), in_(text), depth_max_(depth_max) {}

  found_mistake find() {
    for (;;) {
      in_.blanks();
      at_ = in_.place();
      if (at_ == text_.size()) return end_of_text();
      if (auto found = read_token()) return found;
      previous_ = at_;
    }
  }

private:
  enum class expected : std::uint8_t { value, name, colon, comma };
  static constexpr auto none = std::string_view::npos;

  found_mistake here(std::string cause) const { return json_mistake{at_, std::move(cause)}; }
  char previous() const { return previous_ == none ? '\0' : text_[previous_]; }
  bool in_object() const { return text_[open_.back()] == '{'; }

  found_mistake end_of_text() const {
    if (!open_.empty())
      return json_mistake{open_.back(),
                          std::string{"the text ends before this "} + text_[open_.back()] + " is closed"};
    return previous_ == none ? here("the text is empty") : std::nullopt;
  }

  found_mistake read_token() {
    const char c = text_[at_];
    if (auto foreign = foreign_character()) return foreign;
    if (next_ == expected::comma && open_.empty())
      return here("more text follows the document; several values belong in an array");
    if (next_ == expected::colon)
      return c == ':' ? pass(expected::value) : here("a colon is missing after the name");
    if (c == '}' || c == ']') return close(c);
    if (next_ == expected::comma)
      return c == ',' ? pass(in_object() ? expected::name : expected::value)
                      : here("a comma is missing, or a quote inside a string is not written as \\\"");
    if (c == ',' && previous() != ':') return here("a comma with nothing before it; remove it");
    if (c == '"') return read_string();
    if (next_ == expected::name) return here("the name of a member needs double quotes");
    if (c == '{' || c == '[') return open(c);
    return read_word();
  }

  /// What people write and JSON has nowhere outside of strings.
  found_mistake foreign_character() const {
    const auto rest = text_.substr(at_);
    if (rest.starts_with("//") || rest.starts_with("/*") || rest.starts_with('#'))
      return here("JSON has no comments");
    const auto c = decode_utf8(text_, at_);
    if (!c.valid) return here(not_utf8_cause(c.value));
    if (c.value == '\'') return here("a single quote; strings need double quotes");
    if (c.value >= 0x2018 && c.value <= 0x201E) return here("a typographic quote; strings need plain \"");
    if (c.value == '`') return here("a backtick; remove the fence of Markdown, or use double quotes");
    if (c.value == '<') return here("a < as in HTML or XML");
    if (c.value == 0xA0) return here("a no-break space; use a plain one");
    if (c.value == 0xFEFF) return here("a byte order mark; remove it");
    if (c.value >= 0x20 && c.value < 0x7F) return std::nullopt;
    return here("the character " + in_hex("U+%04X", c.value) + " is outside of a string");
  }

  found_mistake pass(expected next) {
    in_.take(text_[at_]);
    next_ = next;
    return std::nullopt;
  }

  found_mistake open(char c) {
    if (open_.size() == depth_max_)
      return json_mistake{at_, "more than " + std::to_string(depth_max_) + " arrays and objects are nested",
                          true};
    open_.push_back(at_);
    return pass(c == '{' ? expected::name : expected::value);
  }

  found_mistake close(char c) {
    if (previous() == ',') return json_mistake{previous_, "a trailing comma; remove it"};
    if (open_.empty() || previous() == ':') return here("a value is missing");
    if (in_object() != (c == '}')) return here(in_object() ? "a } is missing" : "a ] is missing");
    open_.pop_back();
    return pass(expected::comma);
  }

  found_mistake read_word() {
    const auto in_word = [](char c) {
      return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '+' || c == '-' || c == '.' ||
             c == '_';
    };
    const auto rest = text_.substr(at_);
    const std::string_view word{rest.begin(), std::ranges::find_if_not(rest, in_word)};
    if (word.empty()) return here("a value is missing");
    if (in_.value() != word || in_.failed()) return here(word_cause(word));
    next_ = expected::comma;
    return std::nullopt;
  }

  found_mistake read_string() {
    in_.string();
    const auto end = in_.failed() ? in_.mistake() : in_.place();
    if (auto found = broken_character(end)) return found;
    next_ = next_ == expected::name ? expected::colon : expected::comma;
    if (!in_.failed()) return std::nullopt;
    const auto rest = text_.substr(end);
    if (rest.empty() || rest == "\\") return here("the text ends before this string is closed");
    if (rest[0] == '\\')
      return json_mistake{end, "this backslash begins no escape; write \\\\ for a backslash"};
    if (rest[0] == '\n' || rest[0] == '\r')
      return json_mistake{end, "a line break in a string; write \\n, or close the string"};
    return json_mistake{end, "a control character in a string; write " +
                                 in_hex("\\u%04x", static_cast<unsigned char>(rest[0]))};
  }

  /// What the cursor lets pass in the current string, before `end`.
  found_mistake broken_character(std::size_t end) const {
    for (auto at = at_; at < end;) {
      const auto c = decode_utf8(text_, at);
      if (!c.valid) return json_mistake{at, not_utf8_cause(c.value)};
      const auto rest = text_.substr(at);
      const auto unit = escaped_unit(rest).value_or(0);
      const bool is_pair =
          unit >> 10 == 0xD800 >> 10 && escaped_unit(rest.substr(6)).value_or(0) >> 10 == 0xDC00 >> 10;
      if (unit >= 0xD800 && unit <= 0xDFFF && !is_pair)
        return json_mistake{at, std::string{rest.substr(0, 6)} +
                                    " is half a surrogate pair; was the text cut inside a character?"};
      at += is_pair ? 12 : c.value == '\\' ? 2 : c.size;
    }
    return std::nullopt;
  }

  std::string_view text_;
  json_cursor in_;
  std::size_t depth_max_;
  std::size_t at_ = 0;            ///< where the current token begins
  std::size_t previous_ = none;   ///< where the last token began
  std::vector<std::size_t> open_; ///< where the open arrays and objects began
  expected next_ = expected::value;
};

} // namespace

std::optional<json_mistake> find_json_mistake(std::string_view text, std::size_t depth_max) {
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF") ||
      (text.size() >= 2 && (text[0] == '\0') != (text[1] == '\0')))
    return json_mistake{0, "the text is UTF-16; save it as UTF-8"};
  return mistake_finder{text, depth_max}.find();
}

} // namespace troupe::net
