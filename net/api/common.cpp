#include "net/api/common.hpp"

#include "command/limits.hpp"
#include "net/json/json.hpp"
#include "net/json/text.hpp"

#include <openssl/evp.h>

#include <algorithm>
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

/// Whether a value that came without a Content-Type is text. Binary data is seldom UTF-8 by chance, and then
/// hardly ever without a control character.
bool looks_like_text(std::string_view body) {
  const auto is_control = [](char c) {
    return (static_cast<unsigned char>(c) < 0x20 && c != '\t' && c != '\n' && c != '\r') || c == 0x7F;
  };
  return std::ranges::none_of(body, is_control) && is_utf8(body);
}

/// The parameter `embed`.
parsed<bool> read_embed(const http_target& target) {
  const auto given = target.parameter("embed");
  if (!given) return false;
  if (*given == "sync") return true;
  return problem(problems::bad_parameter, "embed is sync, or left out");
}

} // namespace

parsed<void> check_parameters(const http_target& target, std::initializer_list<std::string_view> known) {
  if (auto allowed = target.allow(known); !allowed)
    return problem(problems::bad_parameter, allowed.error().detail);
  return {};
}

parsed<consistency> read_mode(const http_target& target) {
  const auto given = target.parameter("consistency");
  if (!given || *given == "linearizable") return consistency::linearizable;
  if (*given == "stale") return consistency::stale;
  return problem(problems::bad_parameter, "consistency is linearizable or stale");
}

parsed<std::optional<revision_t>> read_revision(const http_target& target) {
  const auto given = target.parameter("revision");
  if (!given) return std::nullopt;
  const auto number = parse_u64(*given);
  if (!number || *number == 0)
    return problem(problems::bad_parameter, "revision is a whole number from 1 on");
  return revision_t{*number};
}

parsed<bool> read_flag(const http_target& target, std::string_view name, bool if_not_given) {
  const auto given = target.parameter(name);
  if (!given) return if_not_given;
  if (*given == "true" || *given == "false") return *given == "true";
  return problem(problems::bad_parameter, std::string{name} + " is true or false");
}

parsed<std::uint32_t> read_limit(const route_request& request) {
  const auto given = request.target.parameter("limit");
  if (!given) return request.options.range_limit_default;
  const auto number = parse_u64(*given);
  if (!number || *number == 0 || *number > request.options.range_limit_max)
    return problem(problems::bad_parameter,
                   "limit is a whole number from 1 to " + std::to_string(request.options.range_limit_max));
  return static_cast<std::uint32_t>(*number);
}

parsed<http_call> write_call(route_request& request, decltype(command::body)&& what,
                             answer_renderer&& renderer) {
  auto embed = read_embed(request.target);
  if (!embed) return std::move(embed).response();
  command proposed;
  proposed.body = std::move(what);
  if (const auto& key = request.http.idempotency_key) {
    if (key->empty() || key->size() > limits::idempotency_key_bytes_max)
      return problem(problems::bad_header, "an Idempotency-Key has 1 to 255 bytes");
    idempotency_stamp stamp{*key, 0, 0};
    fingerprint(request.http, request.target, stamp);
    proposed.idempotency = std::move(stamp);
  }
  if (auto valid = validate(proposed, request.options.bounds); !valid) {
    const auto& why = valid.error();
    return problem(why.code == errc::too_large ? problems::too_large : problems::bad_body, why.detail);
  }
  auto encoded = encode_command(proposed);
  if (encoded.size() > request.options.bounds.command_bytes_max)
    return problem(problems::too_large, "the whole request is larger than a command may be");
  return http_call{write_request{std::move(encoded), *embed}, request.options.timeout_ms,
                   std::move(renderer)};
}

parsed<media_type> classify(const std::optional<std::string>& content_type, std::string_view body,
                            std::size_t depth_max) {
  if (!content_type) return looks_like_text(body) ? media_type::text : media_type::bytes;
  std::string_view parameters;
  const auto name = essence(*content_type, &parameters);
  // curl sends this type by default, so it says nothing about the bytes.
  if (name == "application/x-www-form-urlencoded")
    return is_utf8(body) ? media_type::text : media_type::bytes;
  if (name.find('/') == std::string::npos)
    return problem(problems::unsupported_media_type, "the Content-Type is no media type");
  const auto type = name == "application/json"  ? media_type::json
                    : name.starts_with("text/") ? media_type::text
                                                : media_type::bytes;
  if (type == media_type::text) {
    const auto charset = essence(parameters);
    if (charset.starts_with("charset=") && charset != "charset=utf-8" && charset != "charset=\"utf-8\"" &&
        charset != "charset=us-ascii")
      return problem(problems::unsupported_media_type,
                     "text is UTF-8 here; other charsets can be put as bytes");
  }
  if (auto valid = check_value(type, body, depth_max); !valid) return std::move(valid).response();
  return type;
}

parsed<void> check_value(media_type type, std::string_view body, std::size_t depth_max) {
  if (auto valid = validate_value(type, body, depth_max); !valid)
    return problem(type == media_type::text ? problems::not_utf8 : problems::malformed_json,
                   valid.error().detail);
  return {};
}

parsed<void> check_body_headers(const http_request& request) {
  // The fragment would replace the whole (RFC 9110, section 14.5). Other methods must ignore the header.
  if (request.content_range && request.method == http_method::put)
    return problem(problems::bad_header, "Content-Range is not supported: a PUT carries the whole value");
  if (!request.length_known)
    return problem(problems::length_required,
                   "the request needs a body with Content-Length or chunked encoding");
  if (request.content_encoding && essence(*request.content_encoding) != "identity")
    return problem(problems::unsupported_media_type, "compressed bodies are not understood");
  return {};
}

parsed<void> check_no_body(const http_request& request) {
  if (!request.body.empty()) return problem(problems::bad_body, "this request takes no body");
  return {};
}

http_response json_response(unsigned status, std::string&& body, std::string&& headers) {
  body += '\n';
  return {status, "application/json", std::move(headers), std::move(body)};
}

std::string revision_header(revision_t revision) {
  std::string header = "Troupe-Revision: ";
  append_number(header, revision.value);
  header += "\r\n";
  return header;
}

void append_replayed(std::string& headers, const command_result& result) {
  if (result.replayed) headers += "Idempotent-Replayed: true\r\n";
}

http_response write_response(const command_result& result, std::string&& document, unsigned status) {
  std::string headers = revision_header(result.revision);
  append_replayed(headers, result);
  return json_response(status, std::move(document), std::move(headers));
}

http_response render_query_refused(const query_result& result) {
  if (result.code == query_outcome::compacted) {
    std::string detail = "the oldest revision that can still be read is ";
    append_number(detail, result.compacted.value);
    return problem(problems::compacted, detail, revision_header(result.revision));
  }
  std::string detail = "the newest revision is ";
  append_number(detail, result.revision.value);
  return problem(problems::revision_not_reached, detail, revision_header(result.revision));
}

} // namespace troupe::net::api
