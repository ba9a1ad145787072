#pragma once

// The certificate, key and authorities of a process, for the connections of one port.

#include "base/result.hpp"
#include "net/tls/certificates.hpp"
#include "net/tls/refusals.hpp"

#include <openssl/ssl.h>

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace troupe::net {

enum class tls_port {
  peer,   ///< both sides must have a certificate of the authority
  client, ///< as `peer`, with another authority
  http,   ///< clients must have one only if there is an authority
  etcd,   ///< as `http`
};

/// Names of PEM files. Each file may have several certificates: `certificate` those that lead to its
/// authority, `authority` all that are trusted.
struct tls_files {
  std::string certificate;
  std::string key;
  std::string authority; ///< of the other side. May be empty for tls_port::http and tls_port::etcd
  tls_port port = tls_port::peer;
  /// Of the client port for tls_port::peer, and of the peer port for all others, to keep them apart. Empty:
  /// there is none.
  std::string other_certificate = {};
  std::string other_authority = {};
  refusal_handler on_refusal = {}; ///< none: nobody asks why a client was refused
};

/// The table of the cluster file that names the files, for messages.
constexpr const char* table_of(tls_port port) {
  switch (port) {
  case tls_port::peer: return "tls";
  case tls_port::client: return "client_tls";
  case tls_port::etcd: return "etcd.tls";
  default: return "http.tls";
  }
}

/// The key in that table for tls_files::authority.
constexpr const char* ca_key_of(tls_port port) {
  return port == tls_port::peer || port == tls_port::client ? "ca" : "client_ca";
}

/// The CAs in use, by their file.
struct ca_certificates {
  std::vector<certificate_info> chain;   ///< in tls_files::certificate, after the first
  std::vector<certificate_info> trusted; ///< in tls_files::authority
};

struct free_ssl {
  void operator()(SSL* connection) const { ::SSL_free(connection); }
  void operator()(SSL_CTX* settings) const { ::SSL_CTX_free(settings); }
};
using ssl_pointer = std::unique_ptr<SSL, free_ssl>;

/// What the files contain. It can be read again while connections are open, which keep what they began with.
/// Thread-safe.
class tls_credentials {
public:
  /// errc::invalid_argument, with a sentence that names the file: it cannot be read, the key is not that of
  /// the certificate, or the certificate or its authority has expired or is not valid yet.
  static result<std::shared_ptr<tls_credentials>> read(tls_files files);

  /// Reads the files again. After an error, as for read(), the former content stays in use.
  result<void> refresh();

  /// For one connection, without a socket. Null if memory is exhausted. As a server it agrees to the
  /// first protocol in `alpn`, a string literal with commas, that the client offers. It refuses clients that
  /// offer only others (RFC 7301).
  ssl_pointer new_connection(const char* alpn = nullptr) const;

  /// Unix time in seconds at which the certificate ends, or its authority if that is earlier.
  std::int64_t expires() const;
  ca_certificates cas() const;
  tls_port port() const { return files_.port; }

private:
  struct content {
    std::unique_ptr<SSL_CTX, free_ssl> settings;
    std::int64_t expires = 0;
    ca_certificates cas = {};
  };
  static result<content> read_files(const tls_files& files);
  tls_credentials(tls_files files, content now) : files_(std::move(files)), now_(std::move(now)) {}

  const tls_files files_;
  mutable std::mutex lock_;
  content now_;
};

} // namespace troupe::net
