#pragma once

// The token of the first administrator: from --initial-admin-token-file, from an --admin-token-file that
// exists already, or drawn for a new store in a container.

#include "actors/raft/raft_actor.hpp"
#include "config/config.hpp"

namespace troupe {

/// Reads the token of --initial-admin-token-file, if that is given. It is the one line of the file, without a
/// byte order mark and blanks around it. An error is a sentence for the operator, and never shows the
/// content.
result<std::optional<first_token>> read_initial_token(const config::node_config& config);

/// For an --admin-token-file that exists. Its content matters only if access control is off.
first_token token_of_existing_file(const std::string& file);

/// For node_config::makes_administrator. A new store gets the file admin.token in its directory. Returns the
/// token in that file, or nothing for a store without one.
result<std::optional<first_token>> token_of_container(const std::string& data_dir, bool is_new_store);

} // namespace troupe
