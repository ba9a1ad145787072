#pragma once

// AWS Signature Version 4 in the Authorization header. libcurl can sign too, but its versions differ in how
// they make the path and the query canonical.

#include "backup/s3/s3_credentials.hpp"
#include "backup/s3/s3_http.hpp"

namespace troupe::backup {

/// SHA-256 in hexadecimal. Nothing if `cancelled` has returned true meanwhile, or OpenSSL has failed.
std::optional<std::string> payload_hash(std::string_view body, const std::function<bool()>& cancelled);

/// In base64. Empty if OpenSSL has no MD5, as in FIPS mode.
std::string content_md5(std::string_view body);

/// Adds the headers of the signature. It covers all headers of the request, which include "host".
void sign_request(s3_http_request& request, const std::string& body_hash, const s3_credentials& keys,
                  const std::string& region, std::int64_t unix_time);

} // namespace troupe::backup
