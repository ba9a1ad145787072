#pragma once

// Exchanges a password for a token at POST /v1/login. A client port takes no passwords, because the limits on
// guessing them are kept by the HTTP front end.

#include "client/cli/commands.hpp"

namespace troupe::client {

/// Returns the URL of the HTTP port of the node at `endpoint`, whose client port has answered with `refusal`.
/// Fails if the password would travel without the TLS of the client port, or if no node answers at that URL.
result<std::string> http_url_of(const cli_options& o, const std::string& endpoint, const failure& refusal);

result<std::string> token_for_password(const cli_options& o, std::string url, const std::string& user,
                                       const std::string& password);

} // namespace troupe::client
