#include "net/http/target.hpp"

#include "config/url.hpp"
#include "formats/json/guesses.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <boost/url/url_view.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::net {

namespace {

constexpr std::array<bool, 256> table_of(std::string_view characters) {
  std::array<bool, 256> table{};
  for (char c : characters)
    table[static_cast<unsigned char>(c)] = true;
  return table;
}

/// What stands for itself in a path (RFC 3986 §3.3), and the slash.
constexpr auto plain =
    table_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~!$&'()*+,;=:@/");

/// The other printable characters but `%`, `?` and `#`. RFC 3986 forbids them, but browsers send some of them
/// as they are, and curl all.
constexpr auto forbidden = table_of("\"<>[\\]^`{|}");

bool is_plain(char c) {
  return plain[static_cast<unsigned char>(c)];
}
bool is_forbidden(char c) {
  return forbidden[static_cast<unsigned char>(c)];
}

/// Whether split_plain() does what Boost.URL would do, which ignores a first segment ".".
bool is_plain_path(std::string_view target) {
  return target.starts_with('/') && !target.starts_with("/./") &&
         std::ranges::all_of(target, [](char c) { return is_plain(c); });
}

/// The segments of a path that has nothing to decode. Most targets are no more than that.
std::vector<std::string> split_plain(std::string_view path) {
  std::vector<std::string> segments;
  if (path == "/") return segments;
  segments.reserve(4); // as many as the longest routes have
  while (!path.empty()) {
    path.remove_prefix(1);
    const auto segment = path.substr(0, path.find('/'));
    segments.emplace_back(segment);
    path.remove_prefix(segment.size());
  }
  return segments;
}

/// Encodes all but what means the same whether or not it is encoded (RFC 3986 §2.3).
std::string percent_encoded(std::string_view text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars);
}

} // namespace

std::optional<std::string_view> http_target::parameter(std::string_view name) const {
  for (auto& [given, value] : parameters)
    if (given == name) return value;
  return std::nullopt;
}

result<void> http_target::allow(std::span<const std::string_view> known) const {
  for (auto it = parameters.begin(); it != parameters.end(); ++it) {
    const auto& name = it->first;
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      std::vector<std::string> given;
      for (const auto& parameter : parameters)
        given.push_back(parameter.first);
      return error{errc::invalid_argument,
                   "there is no query parameter \"" + name + "\" here" + advice_for_names(given, known)};
    }
    const auto same = [&](auto& other) { return other.first == name; };
    if (std::any_of(parameters.begin(), it, same))
      return error{errc::invalid_argument, "the query parameter \"" + name + "\" is given twice"};
  }
  return {};
}

std::string http_target::canonical() const {
  std::string url;
  for (auto& segment : segments)
    url += '/' + percent_encoded(segment);
  char before = '?';
  for (auto& [name, value] : parameters)
    url += std::exchange(before, '&') + percent_encoded(name) + '=' + percent_encoded(value);
  return url;
}

result<http_target> parse_target(std::string_view text) {
  if (is_plain_path(text)) return http_target{split_plain(text), {}};
  // Requests to proxies have an absolute URI (RFC 9112 §3.2.2).
  std::string of_proxy;
  if (!text.starts_with('/'))
    if (const auto url = config::split_url(text)) {
      of_proxy.append(url->rest.starts_with('/') ? "" : "/").append(url->rest);
      text = of_proxy;
    }
  std::string encoded;
  if (std::ranges::any_of(text, is_forbidden)) {
    for (const char c : text)
      encoded += is_forbidden(c) ? percent_encoded({&c, 1}) : std::string{c};
    text = encoded;
  }
  const auto parsed = boost::urls::parse_origin_form(text);
  if (!parsed)
    return error{errc::invalid_argument,
                 "the request target is not a valid path and query (RFC 3986): " + parsed.error().message() +
                     (text.find('%') == text.npos ? "" : "; a percent sign itself is written %25")};
  http_target target;
  for (auto segment : parsed->encoded_segments())
    target.segments.push_back(segment.decode());
  for (auto parameter : parsed->params())
    if (!parameter.key.empty() || parameter.has_value) // not of "/a?" or "/a?b=1&"
      target.parameters.emplace_back(parameter.key, parameter.value);
  return target;
}

} // namespace troupe::net
