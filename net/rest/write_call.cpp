#include "net/rest/write_call.hpp"

#include "base/excess.hpp"
#include "command/check_vectors.hpp"
#include "command/limits.hpp"
#include "command/request_limits.hpp"
#include "net/http/problems.hpp"

#include <openssl/evp.h>

#include <cstring>

namespace troupe::net::api {

namespace {

/// Sets the fingerprint to the first 128 bits of a SHA-256 over everything that tells requests apart. Each
/// part is preceded by its length, so that different requests never hash the same bytes.
void fingerprint(const http_request& request, const http_target& target, idempotency_stamp& stamp) {
  EVP_MD_CTX* digest = EVP_MD_CTX_new();
  EVP_DigestInit_ex(digest, EVP_sha256(), nullptr);
  const auto add = [&](std::string_view part) {
    const std::uint64_t size = part.size();
    EVP_DigestUpdate(digest, &size, sizeof size);
    EVP_DigestUpdate(digest, part.data(), part.size());
  };
  const auto add_optional = [&](const std::optional<std::string>& part) {
    add(part ? "1" : "0");
    if (part) add(*part);
  };
  const auto method = static_cast<char>(request.method);
  add({&method, 1});
  add(target.canonical()); // a proxy may spell it otherwise, or need the key in the query
  add_optional(request.if_match);
  add_optional(request.if_none_match);
  add_optional(request.content_type);
  add(request.body);
  unsigned char sum[EVP_MAX_MD_SIZE];
  EVP_DigestFinal_ex(digest, sum, nullptr);
  EVP_MD_CTX_free(digest);
  std::memcpy(&stamp.fingerprint_high, sum, sizeof stamp.fingerprint_high);
  std::memcpy(&stamp.fingerprint_low, sum + sizeof stamp.fingerprint_high, sizeof stamp.fingerprint_low);
}

/// The parameter `embed`.
parsed<bool> read_embed(const http_target& target) {
  const auto given = target.parameter("embed");
  if (!given) return false;
  if (*given == "sync") return true;
  return problem(problems::bad_parameter, "embed must be sync, or omitted");
}

std::shared_ptr<const write_warnings> warnings_for(const route_request& request, const command& proposed) {
  const auto* write = std::get_if<transaction>(&proposed.body);
  if (!write || !request.options.review) return nullptr;
  value_source source{.utf8_checked = true};
  // With other methods the Content-Type is that of the document around the values.
  if (request.http.method == http_method::put && request.http.content_type)
    source.content_type = *request.http.content_type;
  return request.options.review(*write, source);
}

} // namespace

parsed<idempotency_stamp> idempotency_stamp_of(const http_request& request, const http_target& target) {
  const auto& key = *request.idempotency_key;
  if (key.empty()) return problem(problems::bad_header, "the Idempotency-Key is empty");
  if (key.size() > limits::idempotency_key_bytes_max)
    return problem(problems::bad_header,
                   describe_excess("the Idempotency-Key", key.size(), limits::idempotency_key_bytes_max));
  idempotency_stamp stamp{key, 0, 0};
  fingerprint(request, target, stamp);
  return stamp;
}

parsed<http_call> write_call(route_request& request, decltype(command::body)&& what,
                             answer_renderer&& renderer) {
  auto embed = read_embed(request.target);
  if (!embed) return std::move(embed).response();
  command proposed;
  proposed.body = std::move(what);
  if (request.http.idempotency_key) {
    auto stamp = idempotency_stamp_of(request.http, request.target);
    if (!stamp) return std::move(stamp).response();
    proposed.idempotency = *std::move(stamp);
  }
  auto encoded = encode_checked(proposed, request.options.bounds);
  if (!encoded) {
    const auto& why = encoded.error();
    return problem(why.code == errc::too_large ? problems::too_large : problems::bad_body, why.detail);
  }
  const auto* write = std::get_if<transaction>(&proposed.body);
  const auto checks = write && has_client_vectors(*write) ? checked_vectors::all : checked_vectors::none;
  return http_call{write_request{std::move(*encoded), *embed, warnings_for(request, proposed), checks},
                   request.options.timeout_ms, std::move(renderer)};
}

} // namespace troupe::net::api
