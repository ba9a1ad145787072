#include "config/origin.hpp"

#include "base/ascii.hpp"
#include "config/address.hpp"
#include "config/error_text.hpp"
#include "config/url.hpp"

#include <algorithm>

namespace troupe::config {

result<std::string> parse_origin(std::string_view text) {
  if (text == "*") return std::string{text};
  const auto refused = [text](std::string_view why) {
    return invalid(in_quotes(text) + " is not an origin" + std::string{why} +
                   "; write it as browsers send it, such as \"https://shop.example.com\" or "
                   "\"http://localhost:5173\"");
  };
  if (text.find('*') != std::string_view::npos) return refused(": * must be used alone, for all origins");
  const auto url = split_url(text);
  const auto in_scheme = [](char c) {
    return ascii::is_letter(c) || ascii::is_digit(c) || c == '+' || c == '-' || c == '.';
  };
  if (!url || !std::ranges::all_of(url->scheme, in_scheme)) return refused(": it has no scheme");
  if (!url->rest.empty() && url->rest != "/") return refused(": it has a path");

  const auto authority = url->authority;
  const bool has_port = authority.rfind(':') + 1 > authority.rfind(']') + 1; // npos + 1 is 0
  const auto parsed = parse_address(std::string{authority} + (has_port ? "" : ":80"));
  if (!parsed) return refused("");
  // Not the normalised host, because localhost and 127.0.0.1 are different origins.
  std::string host{has_port ? authority.substr(0, authority.rfind(':')) : authority};
  std::ranges::transform(host, host.begin(), ascii::to_lower);
  if (parsed->host.find(':') != std::string::npos) host = "[" + parsed->host + "]";
  const int usual = url->scheme == "http" ? 80 : url->scheme == "https" ? 443 : 0;
  return url->scheme + "://" + host +
         (has_port && parsed->port != usual ? ":" + std::to_string(parsed->port) : "");
}

} // namespace troupe::config
