#pragma once

#include "actors/cluster/start_advice.hpp"
#include "config/config.hpp"

namespace troupe {

/// Makes the commands that start this process again, with its working directory, its variables and its
/// `arguments`, of which the first is the program.
restart_commands restart_commands_of(const config::node_config& config,
                                     const std::vector<std::string>& arguments);

} // namespace troupe
