// Signed tokens: their claims, their signatures and their cache.

#include "formats/json/text.hpp"
#include "net/jwt/keys.hpp"
#include "net/jwt/token_cache.hpp"
#include "net/secrets/secrets.hpp"

#include <gmock/gmock.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

namespace troupe::net::jwt_tests {
namespace {

using ::testing::HasSubstr;

constexpr std::int64_t now_ms = 1'000'000;

key_pair pair_of(EVP_PKEY* key) {
  const auto text_of = [](auto write) {
    BIO* memory = ::BIO_new(::BIO_s_mem());
    write(memory);
    char* text = nullptr;
    const auto size = ::BIO_ctrl(memory, BIO_CTRL_INFO, 0, static_cast<void*>(&text));
    std::string pem{text, static_cast<std::size_t>(size)};
    ::BIO_free(memory);
    return pem;
  };
  key_pair pair{
      text_of([&](BIO* to) { ::PEM_write_bio_PrivateKey(to, key, nullptr, nullptr, 0, nullptr, nullptr); }),
      text_of([&](BIO* to) { ::PEM_write_bio_PUBKEY(to, key); })};
  ::EVP_PKEY_free(key);
  return pair;
}
key_pair ec_pair(const char* curve) {
  return pair_of(::EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", curve));
}
key_pair rsa_pair(std::size_t bits) {
  return pair_of(::EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", bits));
}

shared_signing_key public_half(const key_pair& pair) {
  return std::make_shared<const signing_key>(read_public_key(pair.public_key).value());
}

std::string token_by(const key_pair& pair, std::string subject = "s") {
  return sign_token({"app", "k", std::move(subject), 2'000, {"a/"}, "team=a"}, pair.private_key).value();
}

std::string problem_of(const std::string& payload,
                       const std::string& header = R"({"alg":"EdDSA","kid":"k"})") {
  const auto check = [](std::string_view filter) { return std::string{filter == "bad" ? "it is bad" : ""}; };
  return read_signed_token(to_base64url(header) + '.' + to_base64url(payload) + ".c2ln", check, "shop")
      ->claims.problem_at(now_ms);
}

TEST(jwt, a_token_is_valid_only_for_the_key_that_has_signed_it) {
  const std::vector pairs{generate_key_pair().value(), generate_key_pair().value(), ec_pair("P-256"),
                          ec_pair("P-256"), rsa_pair(2'048)};
  for (const auto& signer : pairs)
    for (const auto& other : pairs)
      EXPECT_EQ(read_signed_token(token_by(signer))->verify(public_half(other)), &signer == &other);
}

TEST(jwt, no_character_of_a_token_can_be_altered) {
  for (const auto& pair : {generate_key_pair().value(), ec_pair("P-256")}) {
    const auto key = public_half(pair);
    const auto token = token_by(pair);
    for (std::size_t at = 0; at < token.size(); ++at) {
      if (token[at] == '.') continue;
      auto altered = token;
      altered[at] = static_cast<char>(token[at] + 1);
      EXPECT_FALSE(looks_signed(altered) && read_signed_token(altered)->verify(key)) << at;
    }
    EXPECT_FALSE(read_signed_token(token + "=")->verify(key));
  }
}

TEST(jwt, the_key_decides_the_algorithm) {
  const auto pair = generate_key_pair().value();
  const auto key = public_half(pair);
  for (const std::string algorithm : {"EdDSA", "Ed25519", "HS256", "ES256", "none"}) {
    const auto message = to_base64url(R"({"kid":"k","alg":")" + algorithm + "\"}") + '.' +
                         to_base64url(R"({"iss":"app","exp":2000,"read":[],"filter":"*"})");
    const auto token =
        read_signed_token(message + '.' + to_base64url(*signature_by(pair.private_key, message)));
    EXPECT_EQ(token->verify(key), algorithm.starts_with("Ed")) << algorithm;
  }
}

TEST(jwt, each_refusal_names_its_cause) {
  EXPECT_EQ(problem_of(R"({"iss":"app","exp":1000.5,"read":["a/"],"filter":"*","other":{"x":[]}})"), "");
  const std::vector<std::pair<std::string, std::string>> payloads{
      {R"({"exp":2000,"read":["a/"],"filter":"*"})", "needs iss"},
      {R"({"iss":"app","read":["a/"],"filter":"*"})", "needs exp"},
      {R"({"iss":"app","exp":"2000","read":["a/"],"filter":"*"})", "needs exp"},
      {R"({"iss":"app","exp":1000,"read":["a/"],"filter":"*"})", "expired"},
      {R"({"iss":"app","exp":90000,"read":["a/"],"filter":"*"})", "24 hours"},
      {R"({"iss":"app","exp":1e300,"read":["a/"],"filter":"*"})", "24 hours"},
      {R"({"iss":"app","exp":2000,"nbf":1500,"read":["a/"],"filter":"*"})", "not valid before"},
      {R"({"iss":"app","exp":2000,"reed":["a"],"filter":"*"})", "needs read"},
      {R"({"iss":"app","exp":2000,"read":"a","filter":"*"})", "needs read"},
      {R"({"iss":"app","exp":2000,"read":["a/","t/acme"],"filter":"*"})", "ends in a letter or digit"},
      {R"({"iss":"app","exp":2000,"read":[null],"filter":"*"})", "needs read"},
      {R"({"iss":"app","exp":2000,"read":["a/"],"filters":"a=1"})", "needs filter"},
      {R"({"iss":"app","exp":2000,"read":["a/"],"filter":""})", "needs filter"},
      {R"({"iss":"app","exp":2000,"read":["a/"],"filter":"bad"})", "filter is invalid: it is bad"},
      {R"({"iss":"app","sub":7,"exp":2000,"read":["a/"],"filter":"*"})", "needs sub"},
      {"[]", "payload is no JSON object"},
      {std::string(8'192, ' ') + "{}", "8"}};
  for (const auto& [payload, cause] : payloads)
    EXPECT_THAT(problem_of(payload), HasSubstr(cause));
  EXPECT_THAT(problem_of("{}", R"({"alg":"none","kid":"k"})"), HasSubstr("not signed"));
  EXPECT_THAT(problem_of("{}", R"({"alg":"EdDSA"})"), HasSubstr("needs kid"));
  EXPECT_THAT(problem_of("{}", R"({"alg":"EdDSA","kid":"k","crit":["b64"]})"), HasSubstr("crit"));
}

TEST(jwt, a_token_that_names_audiences_must_name_troupe_or_the_cluster) {
  const auto problem_with = [](const std::string& audience) {
    return problem_of(R"({"iss":"app","exp":2000,"read":["a/"],"filter":"*","aud":)" + audience + "}");
  };
  for (const auto* ours : {R"("troupe")", R"("shop")", R"(["billing","shop"])"})
    EXPECT_EQ(problem_with(ours), "") << ours;
  for (const auto* other : {R"("billing")", R"("Troupe")", R"("")", "[]", R"([["shop"]])", "null", "7"})
    EXPECT_THAT(problem_with(other), HasSubstr("another audience")) << other;
}

TEST(jwt, only_one_public_key_of_a_known_and_strong_type_is_read) {
  const auto pair = generate_key_pair().value();
  const auto refusal_of = [](const std::string& pem) { return read_public_key(pem).error().detail; };
  EXPECT_THAT(refusal_of(pair.private_key), HasSubstr("private key"));
  EXPECT_THAT(refusal_of(pair.public_key + pair.public_key), HasSubstr("more than one"));
  EXPECT_THAT(refusal_of("ssh-ed25519 AAAA"), HasSubstr("BEGIN PUBLIC KEY"));
  EXPECT_THAT(refusal_of(rsa_pair(1'024).public_key), HasSubstr("2,048"));
  EXPECT_THAT(refusal_of(ec_pair("P-384").public_key), HasSubstr("P-256"));
}

TEST(signed_token_cache, a_valid_token_is_read_once_while_it_is_used_and_others_are_not_kept) {
  const auto pair = generate_key_pair().value();
  signed_token_cache cache{
      [key = public_half(pair)](const token_claims&) { return key; }, {}, "shop", 16'384};
  const auto find = [&](const std::string& text) { return cache.find(text, hash_of_token(text), now_ms); };
  const auto used = token_by(pair, "used");
  const auto kept = find(used);
  EXPECT_EQ(kept->is_signed_by(*public_half(pair)), true);
  const std::weak_ptr unused = find(token_by(pair, "unused"));
  EXPECT_FALSE(unused.expired());
  for (int other = 0; other < 50; ++other) {
    find(token_by(pair, std::to_string(other)));
    ASSERT_EQ(find(used), kept);
  }
  EXPECT_TRUE(unused.expired());
  const std::weak_ptr forged = find(token_by(generate_key_pair().value()));
  EXPECT_TRUE(forged.expired());
}

} // namespace
} // namespace troupe::net::jwt_tests
