#pragma once

// The supervisor: starts a node's actors in dependency order, restarts those that may be restarted, and stops
// them in reverse order. The actors themselves are listed in node/actor_specs.cpp.

#include "actors/messages/supervisor_messages.hpp"

#include <caf/all.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace troupe {

struct child_spec {
  std::string name;
  /// Spawns the actor. Called in the order of supervisor_options::children, and again for each restart, on
  /// the supervisor's thread.
  std::function<caf::actor(const supervisor_actor& supervisor)> start;
  /// How often the actor may be restarted until the node ends. After that, and with 0, its end ends the node.
  unsigned restarts_max = 0;
  /// Called after each restart, to send the new handle to the actors that need it.
  std::function<void()> restarted = {};
  /// How much longer than supervisor_options::child_end_ms it may take to end, if the node was asked to stop.
  /// After a failure such a child is killed, so that it writes nothing to a disk that is in doubt.
  std::int64_t clean_end_ms = 0;
  /// Takes the place of the exit message, if the node was asked to stop.
  std::function<void()> ask_to_end = {};
};

struct supervisor_options {
  std::vector<child_spec> children;
  /// A child that has not ended this long after its exit message is killed.
  std::int64_t child_end_ms = 500;
  /// Has this node record log time and transfer its leadership before it stops; ready_to_stop answers. Empty:
  /// the node stops at once.
  std::function<void(const supervisor_actor& supervisor)> prepare_stop = {};
  /// How long to wait for ready_to_stop.
  std::int64_t prepare_stop_ms = 300;
  /// Called once, when all children have ended. The process may then exit.
  std::function<void(exit_code, const std::string& why)> ended;
};

struct supervisor_state {
  static inline const char* name = "supervisor";

  struct child {
    caf::actor handle; ///< null: not running
    unsigned restarts = 0;
  };

  supervisor_options options;
  std::vector<child> children; ///< in the order of options.children
  bool stopping = false;
  std::size_t stopping_at = 0; ///< the children from this position on have ended
  exit_code code = exit_code::clean;
  std::string why;
};
using supervisor_pointer = supervisor_actor::stateful_pointer<supervisor_state>;

supervisor_actor::behavior_type supervisor_behavior(supervisor_pointer self, supervisor_options options);

} // namespace troupe
