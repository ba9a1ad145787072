#pragma once

// Signs the requests to one bucket, repeats those that may succeed later, and words the errors.

#include "backup/s3/s3_credentials.hpp"
#include "backup/s3/s3_http.hpp"
#include "backup/s3/s3_xml.hpp"

#include <random>

namespace troupe::backup {

/// Enough for 1,000 keys of 1,024 bytes, each byte encoded.
inline constexpr std::size_t s3_document_bytes_max = std::size_t{8} << 20;

/// It must do no harm if it is carried out twice.
struct s3_request {
  std::string method;
  std::string key = {}; ///< with the prefix; empty for the bucket
  s3_fields query = {};
  s3_fields headers = {};
  std::string_view body = {};
  /// The root of the document that a success has; empty if it has none.
  std::string_view root = {};
  std::size_t answer_bytes_max = s3_document_bytes_max;
};

struct s3_answer {
  s3_http_answer http;
  s3_element document; ///< the one that was expected, or that of an error
  /// Of the last attempt. Never errc::not_found: only the caller knows what is missing.
  std::optional<error> failure;

  /// S3's name for the error, such as "NoSuchKey"; else empty.
  std::string code() const { return document.name == "Error" ? document["Code"] : ""; }
};

/// One thread at a time.
class s3_client {
public:
  s3_client(s3_options options, s3_location location, s3_credential_source credentials,
            std::unique_ptr<s3_http> http);

  const s3_location& location() const { return location_; }
  const s3_limits& limits() const { return options_.limits; }

  /// For the request that creates an object.
  s3_fields encryption_headers() const;

  s3_answer call(const s3_request& request) { return call(request, limits().attempts); }
  s3_answer call(const s3_request& request, int attempts);

  /// An error that names the key.
  error problem(errc code, std::string_view key, const std::string& why) const;

private:
  bool is_cancelled() const { return options_.cancelled && options_.cancelled(); }
  s3_answer attempt(const s3_request& request, const std::string& body_hash, const s3_credentials& keys);
  std::string cause_of(const s3_answer& answer, const s3_request& request, const s3_credentials& keys) const;
  bool corrects(const s3_answer& refusal);
  void pause_after(int attempts);

  s3_options options_;
  s3_location location_;
  s3_credential_source credentials_;
  std::unique_ptr<s3_http> http_;
  std::int64_t skew_seconds_ = 0; ///< the time of the server less that of this machine
  std::minstd_rand jitter_{std::random_device{}()};
};

} // namespace troupe::backup
