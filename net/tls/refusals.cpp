#include "net/tls/refusals.hpp"

#include "base/utc_text.hpp"
#include "net/tls/certificates.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <netdb.h>
#include <sys/socket.h>

#include <array>
#include <memory>
#include <utility>

namespace troupe::net {

namespace {

int handler_index() {
  static const int index = SSL_CTX_get_ex_new_index(
      0, nullptr, nullptr, nullptr, [](void*, void* handler, CRYPTO_EX_DATA*, int, long, void*) {
        delete static_cast<refusal_handler*>(handler);
      });
  return index;
}

/// Without the port, so that the attempts of one client have the same text.
std::string address_of_client(const SSL* connection) {
  const auto socket = static_cast<int>(BIO_get_fd(::SSL_get_rbio(connection), nullptr));
  sockaddr_storage storage{};
  auto* address = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  std::array<char, NI_MAXHOST> host{};
  const bool known = ::getpeername(socket, address, &size) == 0 &&
                     ::getnameinfo(address, size, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) == 0;
  return known ? host.data() : "a disconnected client";
}

void report_refusal(const SSL* connection, const std::string& why) {
  const auto* handler =
      static_cast<refusal_handler*>(::SSL_CTX_get_ex_data(::SSL_get_SSL_CTX(connection), handler_index()));
  (*handler)("refused " + address_of_client(connection) + ": " + why);
}

/// Leaves the verdict as it is.
int on_verification(int accepted, X509_STORE_CTX* verification) {
  const auto* connection =
      static_cast<SSL*>(::X509_STORE_CTX_get_ex_data(verification, ::SSL_get_ex_data_X509_STORE_CTX_idx()));
  if (accepted != 0 || !connection || ::SSL_is_server(connection) == 0) return accepted;
  const auto* shown = ::X509_STORE_CTX_get0_cert(verification);
  const auto* at_fault = ::X509_STORE_CTX_get_current_cert(verification);
  const auto info = describe_certificate(shown);
  auto why = std::string{::X509_verify_cert_error_string(::X509_STORE_CTX_get_error(verification))};
  if (at_fault && at_fault != shown) why += " (the CA \"" + describe_certificate(at_fault).subject + "\")";
  report_refusal(connection, why + "; subject=\"" + info.subject + "\" issuer=\"" + info.issuer +
                                 "\" serial=" + info.serial + " expires=" + utc_text(info.expires));
  return accepted;
}

/// Without a certificate nothing is verified.
void on_handshake_step(const SSL* connection, int step, int returned) {
  if (step != SSL_CB_ACCEPT_EXIT || returned > 0) return;
  const auto code = ::ERR_peek_error();
  if (ERR_GET_LIB(code) == ERR_LIB_SSL && ERR_GET_REASON(code) == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE)
    report_refusal(connection, "it presented no certificate");
}

} // namespace

bool report_refusals(SSL_CTX* settings, refusal_handler handler) {
  auto kept = std::make_unique<refusal_handler>(std::move(handler));
  if (handler_index() < 0 || ::SSL_CTX_set_ex_data(settings, handler_index(), kept.get()) != 1) return false;
  static_cast<void>(kept.release()); // NOLINT(bugprone-unused-return-value): the settings own it
  ::SSL_CTX_set_verify(settings, ::SSL_CTX_get_verify_mode(settings), on_verification);
  ::SSL_CTX_set_info_callback(settings, on_handshake_step);
  return true;
}

} // namespace troupe::net
