#include "net/rest/values.hpp"

#include "base/utf8.hpp"
#include "formats/json/json.hpp"
#include "formats/json/media_types.hpp"
#include "net/http/problems.hpp"
#include "net/rest/charset.hpp"

#include <algorithm>

namespace troupe::net::api {

namespace {

/// Whether a value that came without a Content-Type is text. Binary data is seldom UTF-8 by chance, and then
/// hardly ever without a control character.
bool looks_like_text(std::string_view body) {
  const auto is_control = [](char c) {
    return (static_cast<unsigned char>(c) < 0x20 && c != '\t' && c != '\n' && c != '\r') || c == 0x7F;
  };
  return std::ranges::none_of(body, is_control) && is_utf8(body);
}

parsed<typed_value> checked_value(media_type type, std::string_view bytes, std::size_t depth_max) {
  if (auto valid = check_value(type, bytes, depth_max); !valid) return std::move(valid).response();
  return typed_value{blob{bytes}, type};
}

parsed<typed_value> text_in_body(std::string_view content_type, std::string_view body) {
  switch (charset_of(content_type)) {
  case charset::utf8: return checked_value(media_type::text, body, 0);
  case charset::latin1:
    // As in browsers, a byte order mark overrides the label.
    if (without_byte_order_mark(body).size() < body.size()) return checked_value(media_type::text, body, 0);
    return typed_value{blob{latin1_to_utf8(body)}, media_type::text};
  case charset::other: break;
  }
  return problem(problems::unsupported_media_type,
                 "the charset of text must be UTF-8, ISO-8859-1 or Windows-1252; convert it to UTF-8, or put "
                 "it as application/octet-stream, which is not searched");
}

} // namespace

parsed<typed_value> value_in_body(const std::optional<std::string>& content_type, std::string_view body,
                                  std::size_t depth_max) {
  const auto text_if = [body](bool is_text) {
    return typed_value{blob{body}, is_text ? media_type::text : media_type::bytes};
  };
  if (!content_type) return text_if(looks_like_text(body));
  const auto name = essence(*content_type);
  // curl sends this type by default, so it says nothing about the bytes.
  if (name == "application/x-www-form-urlencoded") return text_if(is_utf8(body));
  if (name.find('/') == std::string::npos)
    return problem(problems::unsupported_media_type, "the Content-Type is not a valid media type");
  if (name.starts_with("text/")) return text_in_body(*content_type, body);
  if (name != "application/json") return text_if(false);
  const auto converted = json_from_latin1(*content_type, body);
  return checked_value(media_type::json,
                       converted ? std::string_view{*converted} : without_byte_order_mark(body), depth_max);
}

parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max) {
  if (auto valid = validate_value(type, body, depth_max); !valid)
    return problem(type == media_type::text ? problems::not_utf8 : problems::malformed_json,
                   valid.error().detail);
  return {};
}

} // namespace troupe::net::api
