// The reader of signed tokens. Zero bytes divide the input into the header, the payload and the signature,
// which are encoded here. An input without any is the token itself.

#include "base/utf8.hpp"
#include "formats/json/text.hpp"
#include "net/jwt/keys.hpp"
#include "net/jwt/tokens.hpp"
#include "search/engine/value_filter.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

namespace troupe::fuzzing {

namespace token_text_target {
namespace {

std::string token_in(std::string_view input) {
  if (input.find('\0') == std::string_view::npos) return std::string{input};
  std::string token;
  for (int part = 0; part < 2; ++part) {
    const auto end = std::min(input.find('\0'), input.size());
    token += net::to_base64url(input.substr(0, end)) + '.';
    input.remove_prefix(std::min(end + 1, input.size()));
  }
  return token + net::to_base64url(input);
}

void run(std::string_view input) {
  static const auto key =
      std::make_shared<const signing_key>(net::read_public_key(net::generate_key_pair()->public_key).value());
  static auto filters = search::value_filter::for_tokens();
  const auto text = token_in(input);
  if (!net::looks_signed(text)) return;
  const auto token = net::read_signed_token(text, [](std::string_view filter) {
    const auto parsed = filters.parse(filter);
    return parsed ? std::string{} : parsed.error().detail;
  });
  const auto& claims = token->claims;
  require(!token->verify(key), "nothing is signed by a key whose private half is gone");
  require(is_utf8(claims.problem_at(0)) && is_utf8(token->mismatch_with(*key)), "a refusal is UTF-8");
  require(!claims.problem.empty() ||
              (!claims.user.empty() && !claims.key_id.empty() && claims.expires_ms >= 0),
          "a token without a problem names its key and its end");
}

} // namespace
} // namespace token_text_target

constinit const target token_text{"token_text", token_text_target::run};

} // namespace troupe::fuzzing
