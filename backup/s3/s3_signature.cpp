#include "backup/s3/s3_signature.hpp"

#include "base/utc_text.hpp"

#include <absl/strings/escaping.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include <array>

namespace troupe::backup {

namespace {

/// Takes a few milliseconds.
constexpr std::size_t hashed_slice_bytes = std::size_t{2} << 20;

/// Zeros if OpenSSL fails; the server then refuses the signature.
std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::string out(SHA256_DIGEST_LENGTH, '\0');
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(),
       reinterpret_cast<unsigned char*>(out.data()), nullptr);
  return out;
}

} // namespace

std::optional<std::string> payload_hash(std::string_view body, const std::function<bool()>& cancelled) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> state{EVP_MD_CTX_new(), &EVP_MD_CTX_free};
  if (!state || EVP_DigestInit_ex(state.get(), EVP_sha256(), nullptr) != 1) return std::nullopt;
  for (std::size_t at = 0; at < body.size(); at += hashed_slice_bytes) {
    const auto slice = body.substr(at, hashed_slice_bytes);
    if ((cancelled && cancelled()) || EVP_DigestUpdate(state.get(), slice.data(), slice.size()) != 1)
      return std::nullopt;
  }
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  if (EVP_DigestFinal_ex(state.get(), reinterpret_cast<unsigned char*>(digest.data()), nullptr) != 1)
    return std::nullopt;
  return absl::BytesToHexString(digest);
}

std::string content_md5(std::string_view body) {
  std::array<unsigned char, 16> digest{};
  if (EVP_Digest(body.data(), body.size(), digest.data(), nullptr, EVP_md5(), nullptr) != 1) return {};
  std::array<unsigned char, 25> text{};
  return {text.begin(), text.begin() + EVP_EncodeBlock(text.data(), digest.data(), 16)};
}

void sign_request(s3_http_request& request, const std::string& body_hash, const s3_credentials& keys,
                  const std::string& region, std::int64_t unix_time) {
  auto time = utc_text(unix_time);
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  request.headers["x-amz-date"] = time;
  request.headers["x-amz-content-sha256"] = body_hash;
  if (!keys.session_token.empty()) request.headers["x-amz-security-token"] = keys.session_token;

  std::string canonical = request.method + "\n" + request.path + "\n" + request.query + "\n";
  std::string names;
  for (const auto& [name, value] : request.headers) {
    canonical.append(name).append(":").append(value).append("\n");
    names.append(names.empty() ? "" : ";").append(name);
  }
  canonical += "\n" + names + "\n" + body_hash;

  const auto day = time.substr(0, 8);
  const auto scope = day + "/" + region + "/s3/aws4_request";
  auto key = "AWS4" + keys.secret;
  for (const auto part : std::initializer_list<std::string_view>{day, region, "s3", "aws4_request"})
    key = hmac_sha256(key, part);
  const auto text =
      "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + payload_hash(canonical, {}).value_or("");
  request.headers["authorization"] = "AWS4-HMAC-SHA256 Credential=" + keys.key_id + "/" + scope +
                                     ", SignedHeaders=" + names +
                                     ", Signature=" + absl::BytesToHexString(hmac_sha256(key, text));
}

} // namespace troupe::backup
