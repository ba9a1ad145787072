#include "net/jwt/keys.hpp"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <array>
#include <map>

namespace troupe::net {

namespace {

/// Frees an object of OpenSSL.
struct openssl_release {
  void operator()(EVP_PKEY* key) const { ::EVP_PKEY_free(key); }
  void operator()(EVP_MD_CTX* context) const { ::EVP_MD_CTX_free(context); }
  void operator()(BIO* stream) const { ::BIO_free(stream); }
  void operator()(ECDSA_SIG* signature) const { ::ECDSA_SIG_free(signature); }
};
template <class T>
using openssl_owned = std::unique_ptr<T, openssl_release>;

/// TLS on the same thread would take the errors that a refused key or signature leaves for its own.
struct error_queue_guard {
  error_queue_guard() = default;
  error_queue_guard(const error_queue_guard&) = delete;
  error_queue_guard& operator=(const error_queue_guard&) = delete;
  ~error_queue_guard() { ::ERR_clear_error(); }
};

constexpr int rsa_bits_min = 2'048;
constexpr int rsa_bits_max = 8'192;
/// An ES256 signature is two numbers of this size.
constexpr int ecdsa_number_bytes = 32;
constexpr std::size_t pem_bytes_max = 16'384;

error unfit_key(std::string why) {
  return {errc::invalid_argument, std::move(why)};
}

const unsigned char* octets_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}
unsigned char* octets_in(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

/// Calls one of OpenSSL's functions i2d_TYPE.
template <class T>
std::string der_of(const T* object, int (*encode)(const T*, unsigned char**)) {
  std::string der(static_cast<std::size_t>(std::max(encode(object, nullptr), 0)), '\0');
  auto* next = octets_in(der);
  if (!der.empty()) encode(object, &next);
  return der;
}

/// Calls one of OpenSSL's functions PEM_read_bio_TYPE, which must not ask for a password on the terminal.
openssl_owned<EVP_PKEY> key_in_pem(std::string_view pem,
                                   EVP_PKEY* (*read)(BIO*, EVP_PKEY**, pem_password_cb*, void*)) {
  if (pem.empty() || pem.size() > pem_bytes_max) return nullptr;
  const openssl_owned<BIO> stream{::BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  return openssl_owned<EVP_PKEY>{read(
      stream.get(), nullptr, [](char*, int, int, void*) { return -1; }, nullptr)};
}

std::string text_in(BIO* memory) {
  char* text = nullptr;
  const auto size = ::BIO_ctrl(memory, BIO_CTRL_INFO, 0, static_cast<void*>(&text));
  return {text, static_cast<std::size_t>(size)};
}

result<signature_algorithm> algorithm_for(const EVP_PKEY* key) {
  if (::EVP_PKEY_is_a(key, "ED25519") == 1) return signature_algorithm::eddsa;
  if (::EVP_PKEY_is_a(key, "RSA") == 1) {
    const int bits = ::EVP_PKEY_get_bits(key);
    if (bits >= rsa_bits_min && bits <= rsa_bits_max) return signature_algorithm::rs256;
    return unfit_key("an RSA key needs 2,048 to 8,192 bits, and this one has " + std::to_string(bits));
  }
  if (std::array<char, 64> curve{};
      ::EVP_PKEY_get_group_name(key, curve.data(), curve.size(), nullptr) == 1 &&
      std::string_view{curve.data()} == SN_X9_62_prime256v1)
    return signature_algorithm::es256;
  return unfit_key("the key must be of the type Ed25519 (for EdDSA), P-256 (for ES256) or RSA (for RS256)");
}

const EVP_MD* digest_for(signature_algorithm algorithm) {
  return algorithm == signature_algorithm::eddsa ? nullptr : ::EVP_sha256();
}

/// Decoding a key takes longer than verifying a signature, so each thread keeps the ones that it has used.
EVP_PKEY* decoded(const signing_key& key) {
  constexpr std::size_t kept_max = 256;
  thread_local std::map<std::string, openssl_owned<EVP_PKEY>> kept;
  if (const auto known = kept.find(key.public_key); known != kept.end()) return known->second.get();
  if (kept.size() == kept_max) kept.clear();
  const auto* next = octets_of(key.public_key);
  auto& made = kept[key.public_key];
  made.reset(::d2i_PUBKEY(nullptr, &next, static_cast<long>(key.public_key.size())));
  return made.get();
}

/// A JSON Web Signature has the two numbers of ECDSA side by side, and OpenSSL has them in DER.
std::string ecdsa_to_der(std::string_view signature) {
  if (signature.size() != std::size_t{2} * ecdsa_number_bytes) return {};
  const openssl_owned<ECDSA_SIG> numbers{::ECDSA_SIG_new()};
  ::ECDSA_SIG_set0(numbers.get(), ::BN_bin2bn(octets_of(signature), ecdsa_number_bytes, nullptr),
                   ::BN_bin2bn(octets_of(signature) + ecdsa_number_bytes, ecdsa_number_bytes, nullptr));
  return der_of(numbers.get(), ::i2d_ECDSA_SIG);
}

std::string ecdsa_from_der(std::string_view der) {
  const auto* next = octets_of(der);
  const openssl_owned<ECDSA_SIG> numbers{::d2i_ECDSA_SIG(nullptr, &next, static_cast<long>(der.size()))};
  std::string signature(std::size_t{2} * ecdsa_number_bytes, '\0');
  ::BN_bn2binpad(::ECDSA_SIG_get0_r(numbers.get()), octets_in(signature), ecdsa_number_bytes);
  ::BN_bn2binpad(::ECDSA_SIG_get0_s(numbers.get()), octets_in(signature) + ecdsa_number_bytes,
                 ecdsa_number_bytes);
  return signature;
}

} // namespace

result<signing_key> read_public_key(std::string_view pem) {
  const error_queue_guard guard;
  if (pem.find("PRIVATE KEY") != std::string_view::npos)
    return unfit_key(
        "this is a private key, which must stay with the signer; `openssl pkey -in FILE -pubout` "
        "prints its public key");
  const auto key = key_in_pem(pem, ::PEM_read_bio_PUBKEY);
  if (!key)
    return unfit_key(
        "this is no public key in PEM, which begins with -----BEGIN PUBLIC KEY----- and has real line breaks "
        "and no indentation; `openssl pkey -in PRIVATE_KEY -pubout` prints one");
  if (pem.find("-----BEGIN") != pem.rfind("-----BEGIN"))
    return unfit_key("this is more than one key; add each with an id of its own");
  const auto algorithm = algorithm_for(key.get());
  if (!algorithm) return algorithm.error();
  return signing_key{{}, {}, *algorithm, der_of(key.get(), ::i2d_PUBKEY)};
}

bool is_signature_of(const signing_key& key, std::string_view message, std::string_view signature) {
  const error_queue_guard guard;
  auto* parsed = decoded(key);
  if (parsed == nullptr) return false;
  if (const auto algorithm = algorithm_for(parsed); !algorithm || *algorithm != key.algorithm) return false;
  const auto given =
      key.algorithm == signature_algorithm::es256 ? ecdsa_to_der(signature) : std::string{signature};
  const openssl_owned<EVP_MD_CTX> context{::EVP_MD_CTX_new()};
  return ::EVP_DigestVerifyInit(context.get(), nullptr, digest_for(key.algorithm), nullptr, parsed) == 1 &&
         ::EVP_DigestVerify(context.get(), octets_of(given), given.size(), octets_of(message),
                            message.size()) == 1;
}

result<key_pair> generate_key_pair() {
  const error_queue_guard guard;
  const openssl_owned<EVP_PKEY> key{::EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")};
  const openssl_owned<BIO> secret{::BIO_new(::BIO_s_mem())};
  const openssl_owned<BIO> shown{::BIO_new(::BIO_s_mem())};
  if (!key ||
      ::PEM_write_bio_PrivateKey(secret.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1 ||
      ::PEM_write_bio_PUBKEY(shown.get(), key.get()) != 1)
    return unfit_key("OpenSSL could not make an Ed25519 key");
  return key_pair{text_in(secret.get()), text_in(shown.get())};
}

result<signature_algorithm> algorithm_of_private_key(std::string_view pem) {
  const error_queue_guard guard;
  const auto key = key_in_pem(pem, ::PEM_read_bio_PrivateKey);
  if (!key) return unfit_key("this is no private key in PEM without a password");
  return algorithm_for(key.get());
}

result<std::string> signature_by(std::string_view pem, std::string_view message) {
  const auto algorithm = algorithm_of_private_key(pem);
  if (!algorithm) return algorithm.error();
  const error_queue_guard guard;
  const auto key = key_in_pem(pem, ::PEM_read_bio_PrivateKey);
  const openssl_owned<EVP_MD_CTX> context{::EVP_MD_CTX_new()};
  auto size = static_cast<std::size_t>(::EVP_PKEY_get_size(key.get()));
  std::string signature(size, '\0');
  if (::EVP_DigestSignInit(context.get(), nullptr, digest_for(*algorithm), nullptr, key.get()) != 1 ||
      ::EVP_DigestSign(context.get(), octets_in(signature), &size, octets_of(message), message.size()) != 1)
    return unfit_key("OpenSSL could not sign with this key");
  signature.resize(size);
  return *algorithm == signature_algorithm::es256 ? ecdsa_from_der(signature) : signature;
}

} // namespace troupe::net
