#include "node/initial_token.hpp"

#include "base/file.hpp"
#include "config/read_file.hpp"
#include "formats/files/secret_file.hpp"
#include "net/secrets/secrets.hpp"
#include "node/admin_token.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>

namespace troupe {

namespace {

constexpr std::size_t initial_token_bytes_min = 32;
/// What the client protocol can carry.
constexpr std::size_t initial_token_bytes_max = 255;

/// Continues a sentence that begins with the name of the file; empty if the token is fine.
std::string flaw_of(std::string_view token) {
  if (!std::ranges::all_of(token, [](char c) { return c >= ' ' && c <= '~'; }))
    return "has a character that is not printable ASCII";
  if (token.size() >= initial_token_bytes_min && token.size() <= initial_token_bytes_max) return {};
  return "has " + std::to_string(token.size()) + " characters; a token needs " +
         std::to_string(initial_token_bytes_min) + " to " + std::to_string(initial_token_bytes_max) +
         " (openssl rand -hex 32 makes one)";
}

result<token_hash> read_token_file(const std::string& file) {
  const auto text = config::read_file(file);
  if (!text && text.error().code == errc::too_large)
    return error{errc::invalid_argument, file + " is too long for a token"};
  if (!text) return text.error();
  const auto token = files::read_sole_token(files::byte_source::of_bytes(*text, file));
  if (!token) return token.error();
  if (const auto flaw = flaw_of(*token); !flaw.empty())
    return error{errc::invalid_argument, file + " " + flaw};
  return net::hash_of_token(*token);
}

/// The token's time counts from its proposal, which may be long after the start.
first_token token_from(std::string source, const std::string& name, const result<token_hash>& hash,
                       bool expires = true) {
  return {std::move(source), [name, hash, expires]() -> result<add_token> {
            if (!hash) return hash.error();
            auto token = net::token_from_now(*hash, std::string{admin_name}, name, net::token_ttl_default);
            if (!expires) token.expires_s = add_token::never;
            return token;
          }};
}

} // namespace

result<std::optional<first_token>> read_initial_token(const config::node_config& config) {
  if (config.initial_admin_token_file.empty()) return std::nullopt;
  const auto hash = read_token_file(config.initial_admin_token_file);
  if (!hash) return error{errc::invalid_argument, "--initial-admin-token-file: " + hash.error().detail};
  return token_from("--initial-admin-token-file", "initial-admin-token-file", hash);
}

first_token token_of_existing_file(const std::string& file) {
  auto hash = read_token_file(file);
  if (!hash)
    hash = error{hash.error().code, hash.error().detail + "; without the file, a start makes a token"};
  return token_from("--admin-token-file", "admin-token-file", hash);
}

result<std::optional<first_token>> token_of_container(const std::string& data_dir, bool is_new_store) {
  std::error_code failed;
  const auto file = std::filesystem::absolute(data_dir + "/admin.token", failed).lexically_normal().string();
  if (is_new_store) {
    if (auto written = write_token_file(file, net::draw_token({}, {}, {}).secret); !written)
      return written.error();
    if (auto synced = real_file_system().sync_folder(data_dir); !synced) return synced.error();
  } else if (!std::filesystem::exists(file, failed)) {
    return std::nullopt;
  }
  return token_from(file, "container", read_token_file(file), /*expires=*/false);
}

} // namespace troupe
