#pragma once

// Reads flags and environment variables into a draft. Used inside config/ only.

#include "config/draft.hpp"
#include "config/load.hpp"

namespace troupe::config {

/// Reads the options that describe no node: the log level into the draft, and the rest into the result.
/// Notices unknown variables.
start_arguments with_variables(start_arguments flags, const environment& env, draft& into);

/// Adds the nodes of the start line to a draft without nodes: this node first, then its peers, known by
/// address only.
void add_start_line_nodes(const start_arguments& flags, const environment& env, draft& into);

/// Finds this process among the nodes of the file and applies the flags and variables that may override its
/// own settings. Returns its index in the draft, or nothing and adds a problem.
std::optional<std::size_t> select_file_node(const start_arguments& flags, const environment& env, draft& in);

} // namespace troupe::config
