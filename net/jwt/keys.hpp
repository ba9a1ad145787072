#pragma once

// The keys and signatures of JSON Web Signatures (RFC 7515), by OpenSSL: EdDSA with Ed25519 (RFC 8037), ES256
// and RS256 (RFC 7518). Any thread. Errors are errc::invalid_argument, and quote nothing of a key.

#include "base/result.hpp"
#include "command/signed_token.hpp"

namespace troupe::net {

/// Reads a public key in PEM. Its type decides the algorithm. The user and the id of the result are empty.
result<signing_key> read_public_key(std::string_view pem);

/// Returns false too if the key is not one that read_public_key() returns.
bool is_signature_of(const signing_key& key, std::string_view message, std::string_view signature);

/// Both halves are in PEM.
struct key_pair {
  std::string private_key;
  std::string public_key;
};
/// Draws a key for EdDSA.
result<key_pair> generate_key_pair();

/// Returns the algorithm of a private key in PEM.
result<signature_algorithm> algorithm_of_private_key(std::string_view pem);
/// Returns the signature of the message by such a key.
result<std::string> signature_by(std::string_view pem, std::string_view message);

} // namespace troupe::net
