#pragma once

// The peer identity actor writes node.id, talks to the links and knows the time. Three classes in raft/ make
// the decisions:
//
//   raft::bootstrap      forms the cluster, once, if the folder is empty
//   raft::peer_table     decides which connected nodes take part, once the cluster has formed
//   raft::own_identity   decides whether this node may go on, once the cluster has formed
//
// A node that was started with --join has none of them until it is added to a cluster. With
// --form-or-join a node gives up its bootstrap when it meets a cluster that exists, and then waits likewise.

#include "actors/cluster/folder_record.hpp"
#include "actors/cluster/log_pace.hpp"
#include "actors/cluster/start_advice.hpp"
#include "actors/messages/peer_identity_messages.hpp"
#include "actors/messages/raft_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "base/file.hpp"
#include "raft/bootstrap.hpp"
#include "raft/own_identity.hpp"
#include "raft/peer_table.hpp"
#include "storage/folder/node_id_file.hpp"

#include <caf/all.hpp>

#include <map>
#include <optional>
#include <set>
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
  cluster_id fresh_cluster;           ///< random
  bool rebuilt = false;               ///< the folder was made from one of another cluster (node/recover.hpp)
  bool join = false;         ///< with an empty folder: wait to be added to a cluster instead of forming one
  bool form_or_join = false; ///< likewise, but only after this node has met a cluster that exists
  build_info build;          ///< of this node
  restart_commands restart = {};
};

struct peer_identity_state {
  static inline const char* name = "peer_identity";

  peer_identity_options options;
  raft_actor raft;
  supervisor_actor supervisor;

  folder_record record;                           ///< as in node.id
  std::optional<raft::bootstrap> bootstrap;       ///< until the cluster has formed
  std::optional<raft::peer_table> peers;          ///< once it has formed
  std::optional<raft::own_identity> own_identity; ///< likewise

  link_manager_actor manager;                   ///< null: the links never change
  std::map<std::string, peer_link_actor> links; ///< by peer address
  std::map<std::string, link_state> connected;  ///< by address, as the links reported last
  std::set<std::string> wanted;                 ///< the addresses that were last sent to the manager
  std::set<std::string> member_addresses;       ///< of the cluster that this node waits to join

  std::int64_t now_ms = 0;
  std::int64_t next_hello_ms = 0;
  std::string last_problem;         ///< of the bootstrap; it is logged when it changes
  cluster_forming forming;          ///< as last sent to raft
  std::string last_missing;         ///< as last logged
  std::int64_t next_missing_ms = 0; ///< when it may next be logged
  log_pace warnings;
  std::optional<start_advice> advice; ///< It is set at the start.
  bool is_alone = false;              ///< The newest membership in the log has only this node.
  /// A read replica greets nobody until it knows its last committed entry, which decides whether it may be
  /// erased.
  bool awaits_log = false;
};
using peer_identity_pointer = peer_identity_actor::stateful_pointer<peer_identity_state>;

peer_identity_actor::behavior_type peer_identity_behavior(peer_identity_pointer self,
                                                          peer_identity_options options, raft_actor raft,
                                                          supervisor_actor supervisor);

} // namespace troupe
