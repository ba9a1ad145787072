#pragma once

// The main thread of a running node: it waits for signals and for the end, and watches the other threads.

#include "node/actor_specs.hpp"
#include "node/certificate_watch.hpp"
#include "node/log_writer.hpp"

namespace troupe {

/// Runs the actors until the node ends, and then ends the process.
[[noreturn]] void run_actors(std::shared_ptr<node_parts> parts, const char* program, log_writer& log,
                             certificate_watches& certificates);

} // namespace troupe
