#pragma once

#include "command/access.hpp"

namespace troupe::test {

/// A signed token without cryptography: it is signed by every key whose `public_key` is "right".
class unverified_token final : public signed_token {
public:
  using signed_token::signed_token;

  std::optional<bool> is_signed_by(const signing_key& key) const override {
    return key.public_key == "right";
  }
  bool verify(const shared_signing_key& key) const override { return key->public_key == "right"; }
  std::string mismatch_with(const signing_key&) const override { return "wrong"; }
};

/// Returns a caller with a token of the user "app" and its key "k".
inline principal tenant(std::vector<std::string> read, std::string filter = {}, std::string subject = "s") {
  return {signed_caller,
          std::make_shared<unverified_token>(token_claims{
              "app", "k", std::move(subject), 1'000, 0, key_ranges{std::move(read)}, std::move(filter), {}})};
}

} // namespace troupe::test
