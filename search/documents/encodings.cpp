#include "search/documents/encodings.hpp"

#include "base/utf8.hpp"

#include <algorithm>
#include <cstddef>

namespace troupe::search {

namespace {

bool is_blank_in_text(char32_t c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f';
}

bool is_control_in_text(char32_t c) {
  return (c < 0x20 && !is_blank_in_text(c)) || c == 0x7F;
}

/// Most characters of a short text or record in a Latin script, but an eighth of random bytes.
bool is_frequent_in_text(char32_t c) {
  return (c >= 'a' && c <= 'z') || is_blank_in_text(c) || c == '"' || c == ',' || c == '.' || c == ':';
}

} // namespace

bool looks_like_utf16(std::string_view bytes) {
  if (bytes.size() < 4 || bytes.size() % 2 != 0) return false;
  const bool marked = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
  if (!marked && (bytes[0] == '\0') == (bytes[1] == '\0')) return false;
  const std::size_t high = bytes[0] == (marked ? '\xFE' : '\0') ? 0 : 1;
  const auto units = std::min<std::size_t>(bytes.size(), 1024) / 2;
  std::size_t frequent = 0;
  for (std::size_t at = 0; at < 2 * units; at += 2) {
    const auto unit = static_cast<char32_t>(static_cast<unsigned char>(bytes[at + high]) << 8 |
                                            static_cast<unsigned char>(bytes[at + 1 - high]));
    if (is_control_in_text(unit) || unit >= 0xFFFE) return false;
    frequent += is_frequent_in_text(unit);
  }
  // Without the mark it may as well be an array of small numbers.
  return marked || (units >= 4 && 2 * frequent > units);
}

bool looks_like_legacy_text(std::string_view bytes) {
  // Maps and arrays of MessagePack and CBOR begin so, and hardly any text.
  if (bytes.empty() || (static_cast<unsigned char>(bytes[0]) & 0xC0) == 0x80) return false;
  if (is_control_in_text(static_cast<unsigned char>(bytes[0])) || is_utf8(bytes)) return false;
  std::size_t frequent = bytes[0] >= 'A' && bytes[0] <= 'Z';
  bool has_blank = false;
  for (const char byte : bytes) {
    const char32_t c = static_cast<unsigned char>(byte);
    if (is_control_in_text(c)) return false;
    frequent += is_frequent_in_text(c);
    has_blank = has_blank || is_blank_in_text(c);
  }
  // Of random values of this length one in 3,000 has no control character.
  constexpr std::size_t convincing_bytes = 64;
  return (bytes.size() >= convincing_bytes && has_blank) || 5 * frequent >= 3 * bytes.size();
}

} // namespace troupe::search
