#pragma once

// Runs a whole node: reads the data folder, spawns the actors and waits for the end.

#include "actors/messages/supervisor_messages.hpp"
#include "backup/object_format.hpp"
#include "config/config.hpp"

#include <functional>

#include <string>

namespace troupe {

/// Call first in main. Reading a large folder can take long, and until the actors run there is nothing to
/// hand over or to finish: SIGTERM and SIGINT end the process at once. SIGHUP waits for the node.
void prepare_signals();

/// Runs until SIGTERM, SIGINT or a failure; SIGHUP opens the log file anew. If the node cannot start or has
/// to stop, prints the reason in one line on standard error. Call once, from main, before any other thread
/// exists: signals are blocked for all threads that this function starts. `arguments` are those of main.
exit_code run_node(const config::node_config& config, const std::vector<std::string>& arguments);

/// Reads the key and the credentials of [backup], but sends no request. Nothing without a target.
result<std::optional<backup::archive_access>> open_backup_target(const config::node_config& config,
                                                                 std::function<bool()> cancelled = {});

} // namespace troupe
