#pragma once

// Debian gives a machine's own name the address 127.0.1.1. A port under that name is closed to other
// machines.

#include "config/config.hpp"

namespace troupe {

/// Logs a warning for each such port. Returns that of the peer port, unless all nodes are on this machine.
/// May wait for name servers.
std::string warn_of_loopback_names(const config::node_config& config);

} // namespace troupe
