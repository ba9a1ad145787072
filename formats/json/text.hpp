#pragma once

// Numbers, base64 and JSON output for the HTTP interface.

#include "base/utf8.hpp"
#include "command/transaction.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace troupe::net {

/// A decimal number of 64 bits. None when there is anything else, such as a sign or blanks.
std::optional<std::uint64_t> parse_u64(std::string_view text);

/// Calls use(part) for each part of a list with commas between.
template <class Use>
void each_part(std::string_view list, Use use) {
  for (;;) {
    const auto comma = list.find(',');
    use(list.substr(0, comma));
    if (comma == std::string_view::npos) return;
    list.remove_prefix(comma + 1);
  }
}

/// The standard alphabet (RFC 4648 §4), for values in JSON.
std::string to_base64(std::string_view bytes);
std::optional<std::string> from_base64(std::string_view text);
/// The alphabet for URLs (RFC 4648 §5), for cursors.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> from_base64url(std::string_view text);

/// Appends `text`, which must be valid UTF-8, as a JSON string with its quotes.
void append_json_string(std::string& out, std::string_view text);
/// The same for text that may not be UTF-8. If it is not, each byte beyond ASCII becomes a question mark.
void append_json_text(std::string& out, std::string_view text);
/// Appends a key: a string when the bytes are UTF-8, {"base64":...} otherwise.
void append_json_bytes(std::string& out, std::string_view bytes);
/// Appends a stored value: text as a string, JSON unchanged, bytes as {"base64":...}. Clients of other
/// interfaces can store bytes that do not match their media type; they are appended as bytes, so that the
/// whole document is valid JSON.
void append_json_value(std::string& out, std::string_view value, media_type type);
void append_number(std::string& out, std::uint64_t number);
void append_number(std::string& out, std::int64_t number);
/// Appends the shortest text that reads back as the same number; null for infinity and NaN.
void append_number(std::string& out, double number);
/// The same for a float, which must be finite.
void append_number(std::string& out, float number);
/// For headers and log lines: appends `name`, punctuation included, and then the number.
template <class Number>
void append_field(std::string& out, std::string_view name, Number number) {
  out += name;
  append_number(out, number);
}

/// The member "media_type" of JSON documents, like "text/plain".
std::string_view media_type_name(media_type type);
/// The value of a Content-Type header, with a charset for text.
std::string_view content_type_of(media_type type);

} // namespace troupe::net
