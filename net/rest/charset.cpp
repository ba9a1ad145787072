#include "net/rest/charset.hpp"

#include "base/assert.hpp"
#include "base/utf8.hpp"
#include "formats/files/decoder.hpp"
#include "formats/json/media_types.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

namespace troupe::net::api {

namespace {

charset charset_named(std::string_view label) {
  std::string name; // without quotes, hyphens and the like
  for (const char c : label)
    if (absl::ascii_isalnum(static_cast<unsigned char>(c)))
      name += absl::ascii_tolower(static_cast<unsigned char>(c));
  for (const std::string_view known : {"utf8", "usascii", "ascii", "utf8sig", ""})
    if (name == known) return charset::utf8;
  for (const std::string_view known : {"iso88591", "latin1", "l1", "windows1252", "cp1252"})
    if (name == known) return charset::latin1;
  return charset::other;
}

} // namespace

std::string_view charset_label(std::string_view content_type) {
  for (auto at = content_type.find(';'); at != std::string_view::npos;) {
    const auto end = content_type.find(';', at + 1);
    const auto parameter = content_type.substr(0, end).substr(at + 1);
    const auto equals = parameter.find('=');
    const auto name = trim(parameter.substr(0, equals));
    if (equals != std::string_view::npos && absl::EqualsIgnoreCase({name.data(), name.size()}, "charset")) {
      const auto label = trim(parameter.substr(equals + 1));
      const bool is_quoted = label.size() > 1 && label.starts_with('"') && label.ends_with('"');
      return is_quoted ? label.substr(1, label.size() - 2) : label;
    }
    at = end;
  }
  return {};
}

charset charset_of(std::string_view content_type) {
  return charset_named(charset_label(content_type));
}

std::string latin1_to_utf8(std::string_view text) {
  std::string bytes{text};
  std::string converted;
  const bool is_whole = files::decoder::open("latin1").value().decode(bytes, true, converted);
  TROUPE_ASSERT(is_whole, "every byte is a character of Windows-1252");
  return converted;
}

std::optional<std::string> json_from_latin1(std::string_view content_type, std::string_view json) {
  if (charset_of(content_type) != charset::latin1 || is_utf8(json)) return std::nullopt;
  return latin1_to_utf8(json);
}

} // namespace troupe::net::api
