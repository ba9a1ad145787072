#pragma once

// Error texts for the operator, when a cluster does not form or a node is refused. Each one names the nodes
// concerned and says what to do.

#include "base/entry.hpp"
#include "raft/handshake.hpp"

#include <string>
#include <vector>

namespace troupe::raft::identity_error {

/// `known` names another storage id for `node`. `is_self`: `node` is this node.
std::string replaced(const member& node, const membership& known, bool is_self);
std::string folder_of_another_node(const member& self, const membership& known);
/// Most nodes of the cluster file belong to another cluster than this folder.
std::string foreign_folder(const std::string& data_folder, const cluster_id& cluster);
/// `self` runs a cluster of one in the place of a member of another cluster. The file `mark` says so.
std::string second_cluster(const member& self, const std::string& mark);
/// The read replica `node` has the data of `cluster`, and meets another one.
std::string replica_of_another_cluster(const member& node, const cluster_id& cluster);
std::string acceptance_lost(const member& self, const std::string& address);
std::string another_cluster(const std::string& address, const membership& theirs);
std::string not_in_list(const member& self, const std::vector<std::string>& ours, const std::string& address,
                        const hello& theirs);
std::string lists_differ(const member& self, const std::vector<std::string>& ours, const std::string& address,
                         const hello& theirs);
std::string list_changed(const member& self, const std::vector<std::string>& accepted,
                         const std::vector<std::string>& ours);
/// This node is to form a cluster with a node that waits to be added to one.
std::string joining(const std::string& address, const hello& theirs);
/// This node waits to be added, but the node at `address` has only accepted its cluster.
std::string not_formed(const std::string& address, const membership& theirs);
/// `node` waits to be added to the cluster of `known`.
std::string waiting(const member& node, const membership& known);
/// `node` waits to be added, but `holder` is connected, has the same id, and is a member or waits as well.
std::string id_taken(const member& node, const member& holder, const membership& known);
/// `known` no longer names `node`.
std::string removed(const member& node, const membership& known);
/// The disk of `node` lost entries that `node` had acknowledged to a leader of the cluster. A read replica
/// may instead have entries that the voters have lost.
std::string lost_log(const member& node, const membership& known);
/// The build of the node does not know the feature level of the cluster.
std::string old_version(const hello& theirs, feature_level level, const membership& known);
/// The build of the node does not know feature_level_floor.
std::string below_floor(const hello& theirs);
/// `node` and the process at the address `holder` run with the same data folder, or copies of it.
std::string copied(const member& node, const std::string& holder);
std::string wrong_address(const std::string& address, const hello& theirs);
std::string same_id(const member& node, const std::string& other_address);
std::string same_storage(const member& a, const member& b);

} // namespace troupe::raft::identity_error
