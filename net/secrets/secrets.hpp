#pragma once

// Tokens and passwords in the clear. Only their hashes go further into a node. Any thread.

#include "command/access.hpp"

#include <chrono>

namespace troupe::net {

/// How long a token is valid unless its request says so.
inline constexpr std::chrono::days token_ttl_default{30};
inline constexpr std::chrono::hours login_ttl_default{12};
inline constexpr std::chrono::days login_ttl_max{30};
inline constexpr std::chrono::minutes local_login_ttl{15}; ///< also the most

token_hash hash_of_token(std::string_view token);
/// Valid from now on, by the wall clock; `ttl` is rounded up to seconds.
add_token token_from_now(const token_hash& hash, std::string user, std::string name,
                         std::chrono::milliseconds ttl);

struct drawn_token {
  std::string secret; ///< "troupe_" and 256 random bits as 64 hexadecimal digits
  add_token command;
};
/// Valid as by token_from_now().
drawn_token draw_token(std::string user, std::string name, std::chrono::milliseconds ttl);

/// Whether the text begins like a drawn token. Other text in a header may be meant for a proxy.
bool looks_like_token(std::string_view text);
/// The sender of a request that arrives now with this token.
credentials credentials_of(std::string_view token);
/// The same for a token from an Authorization header, where one that no node drew may be meant for a proxy.
credentials credentials_of_header(std::string_view token);
std::int64_t unix_now_ms();

inline constexpr std::size_t password_bytes_min = 8;
inline constexpr std::size_t password_bytes_max = 1'024;
/// errc::invalid_argument for a new password of another length.
result<void> validate_password(std::string_view password);

// These two take 19 MiB and some tens of milliseconds (argon2id, RFC 9106). errc::unavailable: no memory.

/// With a new random salt.
result<password_hash> hash_password(std::string_view password);
/// Takes equally long whatever is wrong, also if no hash is `known`.
result<bool> verify_password(std::string_view password, const std::optional<password_hash>& known);

} // namespace troupe::net
