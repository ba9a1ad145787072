#pragma once

// trouped --admin-token-file: gives the operator of a node a token when no administrator can log in.

#include "messages/requests.hpp"

#include <caf/actor_system.hpp>

namespace troupe {

struct admin_token {
  std::string file;
  reset_administrator command;
};

/// Replaces the file by one that only its owner can read. errc::inaccessible.
result<void> write_token_file(const std::string& path, const std::string& secret);

/// Draws a token and writes it beside `file`, for the owner alone to read. Nothing if `file` is empty, or
/// exists: a flag that stays in a unit file must not undo a revocation at each start. errc::inaccessible.
result<std::optional<admin_token>> prepare_admin_token(const std::string& file);

/// An actor that proposes the command until it is applied, and then gives the file its name.
caf::actor spawn_admin_token(caf::actor_system& system, admin_token token, request_handler_actor raft);

} // namespace troupe
