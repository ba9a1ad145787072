#include "command/access_advice.hpp"

#include "command/key_ranges.hpp"

#include <charconv>
#include <set>

namespace troupe {

namespace {

std::string_view before_login_port(bool https) {
  return https ? "passwords go to HTTPS port " : "passwords go to HTTP port ";
}

} // namespace

std::string client_port_needs_token(login_port port) {
  return "this port needs a token (" + std::string{before_login_port(port.https)} +
         std::to_string(port.number) + ")";
}

std::optional<login_port> login_port_in(std::string_view text) {
  for (const bool https : {true, false}) {
    const auto at = text.find(before_login_port(https));
    if (at == std::string_view::npos) continue;
    const auto digits = text.substr(at + before_login_port(https).size());
    login_port port{https};
    if (std::from_chars(digits.data(), digits.data() + digits.size(), port.number).ec == std::errc{})
      return port;
  }
  return std::nullopt;
}

std::vector<std::string> prefix_warnings(const access_role& role) {
  std::set<std::string_view> prefixes{role.read.begin(), role.read.end()};
  prefixes.insert(role.write.begin(), role.write.end());
  std::vector<std::string> warnings;
  for (const auto prefix : prefixes) {
    std::string why;
    if (prefix.find(',') != std::string_view::npos)
      why += "; a comma makes no list, so give each prefix separately";
    if (prefix.find('*') != std::string_view::npos)
      why += "; * is no wildcard, and a prefix needs none to include all keys that begin with it";
    if (prefix == "*") why += "; all keys are the empty prefix, or --read-all and --write-all";
    if (!why.empty()) warnings.push_back(quoted_key(prefix) + " is one literal prefix" + why);
  }
  return warnings;
}

} // namespace troupe
