#include "node/initial_token.hpp"

#include "config/read_file.hpp"
#include "formats/files/secret_file.hpp"
#include "net/secrets/secrets.hpp"

#include <algorithm>
#include <string_view>

namespace troupe {

namespace {

constexpr std::size_t initial_token_bytes_min = 32;
/// What the client protocol can carry.
constexpr std::size_t initial_token_bytes_max = 255;

error unusable_token(const std::string& why) {
  return {errc::invalid_argument, "--initial-admin-token-file: " + why};
}

/// Continues a sentence that begins with the name of the file; empty if the token is fine.
std::string flaw_of(std::string_view token) {
  if (!std::ranges::all_of(token, [](char c) { return c >= ' ' && c <= '~'; }))
    return "has a character that is not printable ASCII";
  if (token.size() >= initial_token_bytes_min && token.size() <= initial_token_bytes_max) return {};
  return "has " + std::to_string(token.size()) + " characters; a token needs " +
         std::to_string(initial_token_bytes_min) + " to " + std::to_string(initial_token_bytes_max) +
         " (openssl rand -hex 32 makes one)";
}

} // namespace

result<std::function<add_token()>> read_initial_token(const std::string& file) {
  if (file.empty()) return std::function<add_token()>{};
  const auto text = config::read_file(file);
  if (!text)
    return unusable_token(text.error().code == errc::too_large ? file + " is too long for a token"
                                                               : text.error().detail);
  const auto token = files::read_sole_token(files::byte_source::of_bytes(*text, file));
  if (!token) return unusable_token(token.error().detail);
  if (const auto flaw = flaw_of(*token); !flaw.empty()) return unusable_token(file + " " + flaw);
  // The time counts from the proposal, which may be long after the start.
  return std::function<add_token()>{[hash = net::hash_of_token(*token)] {
    return net::token_from_now(hash, std::string{admin_name}, "initial-admin-token-file",
                               net::token_ttl_default);
  }};
}

} // namespace troupe
