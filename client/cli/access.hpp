#pragma once

// troupe user, role, token and whoami.

#include "client/cli/commands.hpp"
#include "formats/json/documents.hpp"

namespace troupe::client {

/// Asks the cluster for the change, and shows `text` or `json` if it was made.
exit_code change_access(const cli_options& o, access_change change, const std::string& text = "done",
                        std::string_view json = net::access_changed_document);

/// The first line of `file`, or without one the variable TROUPE_TOKEN; empty if there is neither. A token is
/// no argument, because other users of the machine can read those.
result<std::string> read_token(const std::string& file);
/// The first line of `file`; "-" is standard input.
result<std::string> read_password_file(const std::string& file);

} // namespace troupe::client
