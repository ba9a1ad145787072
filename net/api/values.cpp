#include "net/api/values.hpp"

#include "base/utf8.hpp"
#include "net/api/problems.hpp"
#include "net/json/media_types.hpp"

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

} // namespace

parsed<media_type> classify(const std::optional<std::string>& content_type, std::string_view body,
                            std::size_t depth_max) {
  if (!content_type) return looks_like_text(body) ? media_type::text : media_type::bytes;
  std::string_view parameters;
  const auto name = essence(*content_type, &parameters);
  // curl sends this type by default, so it says nothing about the bytes.
  if (name == "application/x-www-form-urlencoded")
    return is_utf8(body) ? media_type::text : media_type::bytes;
  if (name.find('/') == std::string::npos)
    return problem(problems::unsupported_media_type, "the Content-Type is no media type");
  const auto type = name == "application/json"  ? media_type::json
                    : name.starts_with("text/") ? media_type::text
                                                : media_type::bytes;
  if (type == media_type::text) {
    const auto charset = essence(parameters);
    if (charset.starts_with("charset=") && charset != "charset=utf-8" && charset != "charset=\"utf-8\"" &&
        charset != "charset=us-ascii")
      return problem(problems::unsupported_media_type,
                     "text is UTF-8 here; other charsets can be put as bytes");
  }
  if (auto valid = check_value(type, body, depth_max); !valid) return std::move(valid).response();
  return type;
}

parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max) {
  if (auto valid = validate_value(type, body, depth_max); !valid)
    return problem(type == media_type::text ? problems::not_utf8 : problems::malformed_json,
                   valid.error().detail);
  return {};
}

} // namespace troupe::net::api
