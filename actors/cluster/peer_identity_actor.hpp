#pragma once

// The actor that forms or joins a cluster, checks who is on each connection, and writes node.id. Each of
// these jobs is a class, and identity_driver passes the messages to them.

#include "actors/cluster/folder_record.hpp"
#include "actors/cluster/start_advice.hpp"
#include "actors/messages/peer_identity_messages.hpp"
#include "actors/messages/raft_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "base/file.hpp"
#include "storage/folder/node_id_file.hpp"

#include <caf/all.hpp>

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace troupe {

struct peer_identity_options {
  file_system* files = nullptr;
  std::string data_folder;
  storage::node_identity identity;
  folder_record record;
  member self;                        ///< this node's record in the membership
  std::vector<std::string> addresses; ///< of all nodes of the cluster file, sorted
  std::map<std::string, node_id> ids; ///< of these nodes by address, as far as they are configured
  /// Of the others, by address: the HTTP address, by which --peers names a node.
  std::map<std::string, std::string> http_addresses;
  cluster_id fresh_cluster;           ///< random
  bool rebuilt = false;               ///< the folder was made from one of another cluster (node/recover.hpp)
  bool join = false;         ///< with an empty folder: wait to be added to a cluster instead of forming one
  bool form_or_join = false; ///< likewise, but only after this node has met a cluster that exists
  build_info build;          ///< of this node
  restart_commands restart = {};
  std::int64_t listen_ms = 0; ///< for former peers, before this node founds a cluster
};

class peer_identity_parts;

struct peer_identity_state {
  static inline const char* name = "peer_identity";
  std::shared_ptr<peer_identity_parts> parts;
};
using peer_identity_pointer = peer_identity_actor::stateful_pointer<peer_identity_state>;

peer_identity_actor::behavior_type peer_identity_behavior(peer_identity_pointer self,
                                                          peer_identity_options options, raft_actor raft,
                                                          supervisor_actor supervisor);

} // namespace troupe
