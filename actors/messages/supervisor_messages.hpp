#pragma once

// The supervisor: starts a node's actors, restarts them when they end, and stops the node. Local only.

#include "base/result.hpp"
#include "messages/local_message.hpp"

#include <caf/typed_actor.hpp>

#include <cstddef>
#include <string>

namespace troupe {

/// The exit status of trouped. Service managers and operators act on it (docs/reference/configuration.md).
enum class exit_code : int {
  clean = 0,
  refused = 2,  ///< wrong configuration, folder, port, permission or identity, or no space at the start: a
                ///< person must act
  storage = 3,  ///< a write or sync failed, or stored bytes are damaged: the disk is in doubt, do not restart
                ///< blindly
  internal = 4, ///< an actor that holds state ended in a way that should not happen, or could not start
  not_yet = 5 ///< an address of this machine does not exist yet, or a read replica was removed: a later start
              ///< can succeed
};

/// The exit code of a running node that has to stop after this error of a file. It depends on what the error
/// means, not on the actor that met it.
inline exit_code code_of_failure(const error& e) {
  const bool disk_works = e.code == errc::inaccessible || e.code == errc::foreign;
  return disk_works ? exit_code::refused : exit_code::storage;
}

/// This node must stop.
struct fatal_failure {
  exit_code code = exit_code::internal;
  std::string why;
};

/// Sent on SIGTERM or SIGINT. The second one stops the node without waiting for ready_to_stop.
struct stop_node {};

/// Answers prepare_stop: log time is recorded and another node leads, as far as that is possible.
struct ready_to_stop {};

/// The child at this position was told to end and has had supervisor_options::child_end_ms for it.
struct kill_child {
  std::size_t position = 0;
};

using supervisor_actor = caf::typed_actor<
    // from any actor of the node
    caf::reacts_to<fatal_failure>,
    // from main
    caf::reacts_to<stop_node>,
    // from the Raft actor, or from itself when that took too long
    caf::reacts_to<ready_to_stop>,
    // from itself
    caf::reacts_to<kill_child>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::fatal_failure)
TROUPE_LOCAL_MESSAGE(troupe::stop_node)
TROUPE_LOCAL_MESSAGE(troupe::ready_to_stop)
TROUPE_LOCAL_MESSAGE(troupe::kill_child)
