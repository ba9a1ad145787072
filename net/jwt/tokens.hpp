#pragma once

// Reads and writes signed tokens: JSON Web Tokens in the compact form of RFC 7515. Any thread.

#include "base/result.hpp"
#include "command/signed_token.hpp"

#include <functional>
#include <vector>

namespace troupe::net {

/// Returns whether the text has the three parts of a signed token.
bool looks_signed(std::string_view text);

/// Returns why the text is no filter for a token, or an empty string.
using token_filter_check = std::function<std::string(std::string_view filter)>;

/// Reads a token without verifying it. Whatever is wrong with it is in token_claims::problem.
/// If it names audiences, one of them must be "troupe" or `cluster_name`. Precondition: looks_signed().
std::shared_ptr<const signed_token> read_signed_token(std::string_view text,
                                                      const token_filter_check& check = {},
                                                      std::string_view cluster_name = {});

struct token_to_sign {
  std::string user;
  std::string key_id;
  std::string subject;
  std::int64_t expires_s = 0;
  std::vector<std::string> read;
  std::string filter;
};
/// Signs with a private key in PEM. The errors are those of net/jwt/keys.hpp.
result<std::string> sign_token(const token_to_sign& claims, std::string_view private_key);

} // namespace troupe::net
