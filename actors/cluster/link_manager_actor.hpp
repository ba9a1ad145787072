#pragma once

// The link manager owns the links of a node. It creates them for the wanted addresses and for nodes that
// connect from other ones, restarts them when they fail, and ends those that are not wanted any more.

#include "actors/cluster/log_pace.hpp"
#include "actors/messages/link_manager_messages.hpp"
#include "actors/messages/peer_identity_messages.hpp"
#include "base/deadline.hpp"

#include <caf/all.hpp>

#include <functional>
#include <map>
#include <set>
#include <string>

namespace troupe {

struct link_manager_options {
  std::set<std::string> addresses; ///< wanted from the start on
  /// Spawns a link to this peer address; null if the text is no valid address. Runs on the manager's thread.
  std::function<peer_link_actor(const std::string& address)> make;
  /// Limit of links to nodes that are not wanted; further ones are refused.
  std::size_t strangers_max = 32;
  /// A link that is not wanted ends after this time. A node that connects has to identify itself until then.
  std::int64_t unwanted_ms = 10'000;
  /// How often one link may be restarted. After that the manager ends, and its supervisor decides.
  unsigned restarts_max = 5;
};

struct link_manager_state {
  static inline const char* name = "link_manager";

  struct kept {
    peer_link_actor link;
    unsigned restarts = 0;
    deadline unwanted; ///< it ends then, unless it is wanted
  };

  link_manager_options options;
  peer_identity_actor peer_identity;
  std::map<std::string, kept> links; ///< by peer address
  std::set<caf::actor_addr> made;    ///< links whose exit message has not arrived yet
  std::set<std::string> wanted;
  log_pace refused; ///< warnings of strangers
  std::int64_t now_ms = 0;
};
using link_manager_pointer = link_manager_actor::stateful_pointer<link_manager_state>;

link_manager_actor::behavior_type link_manager_behavior(link_manager_pointer self,
                                                        link_manager_options options,
                                                        peer_identity_actor peer_identity);

} // namespace troupe
