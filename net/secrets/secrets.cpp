#include "net/secrets/secrets.hpp"

#include "base/assert.hpp"

#include <argon2.h>
#include <openssl/crypto.h>
#include <openssl/sha.h>

#include <unistd.h>

namespace troupe::net {

namespace {

constexpr std::string_view token_beginning = "troupe_";

// What OWASP's Password Storage Cheat Sheet recommends for argon2id.
constexpr std::uint32_t argon2_passes = 2;
constexpr std::uint32_t argon2_kib = 19 * 1024;
constexpr std::uint32_t argon2_lanes = 1;

template <class T, std::size_t N>
void draw_bytes(std::array<T, N>& into) {
  TROUPE_ASSERT(::getentropy(into.data(), sizeof into) == 0, "the kernel gives random bytes");
}

result<password_hash> with_salt_of(password_hash out, std::string_view password) {
  const int code =
      ::argon2id_hash_raw(argon2_passes, argon2_kib, argon2_lanes, password.data(), password.size(),
                          out.salt.data(), out.salt.size(), out.hash.data(), out.hash.size());
  if (code != ARGON2_OK)
    return error{errc::unavailable, std::string{"argon2: "} + ::argon2_error_message(code)};
  return out;
}

} // namespace

// Every request is hashed. EVP_Digest, which OpenSSL 3 prefers, allocates a context each time, and took 7 %
// of the time of the HTTP thread.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
token_hash hash_of_token(std::string_view token) {
  token_hash hash;
  SHA256_CTX state;
  ::SHA256_Init(&state);
  ::SHA256_Update(&state, token.data(), token.size());
  ::SHA256_Final(reinterpret_cast<unsigned char*>(hash.words.data()), &state);
  return hash;
}
#pragma GCC diagnostic pop

credentials credentials_of_header(std::string_view token) {
  auto from = credentials_of(token);
  from.maybe_for_proxy = !looks_like_token(token);
  return from;
}

std::int64_t unix_now_ms() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1};
}

add_token token_from_now(const token_hash& hash, std::string user, std::string name,
                         std::chrono::milliseconds ttl) {
  const auto now_s = unix_now_ms() / 1000;
  const auto expires_s = now_s + std::chrono::ceil<std::chrono::seconds>(ttl).count();
  return {hash, std::move(user), std::move(name), now_s, expires_s};
}

drawn_token draw_token(std::string user, std::string name, std::chrono::milliseconds ttl) {
  std::array<std::uint64_t, 4> bits;
  draw_bytes(bits);
  const auto secret = std::string{token_beginning} + hex128(bits[0], bits[1]) + hex128(bits[2], bits[3]);
  return {secret, token_from_now(hash_of_token(secret), std::move(user), std::move(name), ttl)};
}

bool looks_like_token(std::string_view text) {
  return text.starts_with(token_beginning);
}

credentials credentials_of(std::string_view token) {
  return {anonymous_caller, hash_of_token(token), unix_now_ms()};
}

result<void> validate_password(std::string_view password) {
  if (password.size() >= password_bytes_min && password.size() <= password_bytes_max) return {};
  return error{errc::invalid_argument, "a password must have " + std::to_string(password_bytes_min) + " to " +
                                           std::to_string(password_bytes_max) + " bytes"};
}

result<password_hash> hash_password(std::string_view password) {
  password_hash fresh;
  draw_bytes(fresh.salt);
  return with_salt_of(fresh, password);
}

result<bool> verify_password(std::string_view password, const std::optional<password_hash>& known) {
  const auto expected = known.value_or(password_hash{});
  const auto given = with_salt_of(expected, password);
  if (!given) return given.error();
  return ::CRYPTO_memcmp(given->hash.data(), expected.hash.data(), expected.hash.size()) == 0 &&
         known.has_value();
}

} // namespace troupe::net
