#pragma once

// Finds out why a server refuses a client's certificate, which OpenSSL tells only the client.

#include <openssl/types.h>

#include <functional>
#include <string>

namespace troupe::net {

/// Gets a sentence in printable ASCII with the client's address and the reason. Called during the handshake,
/// on the thread of its connection.
using refusal_handler = std::function<void(const std::string& why)>;

/// Has `handler` called whenever a server with these settings refuses a client because its certificate is
/// invalid or missing. Does not change who is refused. Call it after SSL_CTX_set_verify(), because it
/// replaces the verify and info callbacks. The settings own the handler. Returns false if memory is
/// exhausted.
bool report_refusals(SSL_CTX* settings, refusal_handler handler);

} // namespace troupe::net
