#pragma once

// Signed tokens: JSON Web Tokens (RFC 7519) that an application signs itself, and the public keys by which a
// node trusts them. net/jwt reads and verifies them. Part of feature level 29.

#include "command/key_ranges.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace troupe {

enum class signature_algorithm : std::uint8_t { eddsa = 0, es256 = 1, rs256 = 2 };
/// Returns the name that the `alg` of a token has for it.
std::string_view to_string(signature_algorithm algorithm);

/// The public half of a key with which a user signs tokens. As a command it adds the key, and is refused if
/// the user has another key with this id.
struct signing_key {
  std::string user;
  std::string id; ///< the `kid` of its tokens
  signature_algorithm algorithm = signature_algorithm::eddsa;
  std::string public_key = {}; ///< a SubjectPublicKeyInfo in DER (RFC 5280)

  friend bool operator==(const signing_key&, const signing_key&) = default;
};
using shared_signing_key = std::shared_ptr<const signing_key>;

/// Ends the tokens that were signed with the key.
struct remove_signing_key {
  std::string user;
  std::string id;

  friend bool operator==(const remove_signing_key&, const remove_signing_key&) = default;
};

/// What a token says. None of it can be trusted until its signature is verified.
struct token_claims {
  std::string user;            ///< `iss`
  std::string key_id;          ///< `kid`
  std::string subject;         ///< `sub`; may be empty
  std::int64_t expires_ms = 0; ///< Unix time
  std::int64_t not_before_ms = 0;
  key_ranges read;
  std::string filter; ///< empty: the token has `*`
  /// Why no key can make the token valid; empty if one may. Only `user` and `key_id` mean anything then.
  std::string problem;

  /// Returns why the token is not valid at this Unix time, whoever has signed it, or an empty string.
  std::string problem_at(std::int64_t unix_ms) const;
};

/// Any thread may use a token.
class signed_token {
public:
  explicit signed_token(token_claims read) : claims(std::move(read)) {}
  signed_token(const signed_token&) = delete;
  signed_token& operator=(const signed_token&) = delete;
  virtual ~signed_token() = default;

  /// Returns whether the key has signed the token, or nothing if that needs a call of verify().
  virtual std::optional<bool> is_signed_by(const signing_key& key) const = 0;
  /// Checks the signature, unless is_signed_by() knows the answer, and returns that answer. A check takes
  /// about 0.1 ms.
  virtual bool verify(const shared_signing_key& key) const = 0;
  /// Returns one sentence for a caller whose token this key has not signed.
  virtual std::string mismatch_with(const signing_key& key) const = 0;

  const token_claims claims;
};

} // namespace troupe
