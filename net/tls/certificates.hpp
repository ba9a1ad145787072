#pragma once

// What operators are told about certificates.

#include "base/result.hpp"

#include <openssl/types.h>

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

namespace troupe::net {

/// The texts are printable ASCII of at most 256 bytes, whatever the certificate has.
struct certificate_info {
  std::int64_t expires = 0; ///< Unix time in seconds
  std::string subject;      ///< as in RFC 2253
  std::string issuer;
  std::string serial; ///< hexadecimal

  // NOLINTNEXTLINE(modernize-use-nullptr): the comparison with 0 that the compiler writes
  friend auto operator<=>(const certificate_info&, const certificate_info&) = default;
};

/// Returns the expiry, names and serial number of a certificate. Escapes the names, and cuts long texts.
certificate_info describe_certificate(const X509* certificate);

/// Converts a time of a certificate to Unix time in seconds. Returns 0 if it is not valid.
std::int64_t unix_time(const ASN1_TIME* time);

/// Describes all certificates that are loaded into the store. Skips revocation lists.
std::vector<certificate_info> certificates_in(X509_STORE* store);

/// Describes the certificates in a PEM file. Fails with errc::invalid_argument if the file cannot be read, or
/// has no certificate.
result<std::vector<certificate_info>> read_ca_file(const std::string& path);

} // namespace troupe::net
