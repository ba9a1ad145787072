#include "backup/s3/s3_text.hpp"

#include "base/ascii.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::backup {

namespace {

void append_hex_byte(char c, std::string_view digits, std::string& out) {
  const auto byte = static_cast<unsigned char>(c);
  out += digits[byte >> 4];
  out += digits[byte & 15];
}

bool is_alphanumeric_or(char c, std::string_view others) {
  return ascii::is_letter(c) || ascii::is_digit(c) || others.find(c) != std::string_view::npos;
}

} // namespace

std::string uri_encoded(std::string_view text, std::string_view kept) {
  std::string out;
  for (const char c : text) {
    if (is_alphanumeric_or(c, "-._~") || kept.find(c) != std::string_view::npos) {
      out += c;
    } else {
      out += '%';
      append_hex_byte(c, "0123456789ABCDEF", out);
    }
  }
  return out;
}

std::string query_text(const s3_fields& query) {
  std::string out;
  // No name of S3 needs encoding, so the map has the order that the signature wants.
  for (const auto& [name, value] : query)
    out.append(out.empty() ? "" : "&").append(name).append("=").append(uri_encoded(value));
  return out;
}

std::optional<std::string> url_decoded(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      out += text[at] == '+' ? ' ' : text[at];
      continue;
    }
    const auto byte = whole_number(text.substr(at + 1, 2), 16);
    if (!byte || at + 2 >= text.size()) return std::nullopt;
    out += static_cast<char>(*byte);
    at += 2;
  }
  return out;
}

std::string hex_text(std::string_view bytes) {
  std::string out;
  for (const char c : bytes)
    append_hex_byte(c, "0123456789abcdef", out);
  return out;
}

std::optional<std::uint64_t> whole_number(std::string_view text, int base) {
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (read.ec != std::errc{} || read.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

bool is_made_of(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [others](char c) { return is_alphanumeric_or(c, others); });
}

} // namespace troupe::backup
