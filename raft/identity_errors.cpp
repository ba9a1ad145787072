#include "raft/identity_errors.hpp"

#include "raft/membership.hpp"
#include "raft/peer_identity.hpp"

namespace troupe::raft::identity_error {

namespace {

std::string join(const std::vector<std::string>& addresses) {
  std::string out;
  for (auto& a : addresses) {
    if (!out.empty()) out += ", ";
    out += a;
  }
  return out;
}

std::string name(const member& m) {
  return m.id.name + " at " + m.peer_address;
}

} // namespace

std::string replaced(const member& node, const membership& known, bool is_self) {
  auto text = "cluster " + known.cluster.to_string() + " knows " + name(node);
  for (auto& m : known.members)
    if (m.id == node.id || m.peer_address == node.peer_address) {
      text += " with storage " + m.storage.to_string();
      break;
    }
  text += is_self ? ", but this data directory is " : ", but its data directory is ";
  text += node.storage.to_string();
  return text +
         ": a replaced directory has lost the node's votes and must not take part; restore the old "
         "directory, or start with --join and replace the node as docs/operate/recovery.md says, or, if this "
         "cluster never held data, stop all nodes, remove all their data directories and start again";
}

std::string folder_of_another_node(const member& self, const membership& known) {
  for (auto& m : known.members)
    if (m.storage == self.storage)
      return "this data directory belongs to node " + m.id.name + " of cluster " + known.cluster.to_string() +
             ", but this node is " + self.id.name + ": give each node its own directory";
  return "this data directory belongs to cluster " + known.cluster.to_string() + ", of which " +
         self.id.name + " with storage " + self.storage.to_string() + " is not a member";
}

std::string foreign_folder(const std::string& data_folder, const cluster_id& cluster) {
  return data_folder + " belongs to cluster " + cluster.to_string() +
         ", but most nodes of the configuration file are in another one. Start this node with its own "
         "directory, or replace it as docs/operate/recovery.md says";
}

std::string second_cluster(const member& self, const std::string& mark) {
  return name(self) +
         " is a member of a cluster whose other nodes still run, but this data directory has a second "
         "cluster of "
         "its own. Start the node with its former directory, or replace it as docs/operate/recovery.md says; "
         "`troupe recover --backup` saves what was written here. To keep this cluster instead, stop the "
         "other "
         "nodes, and delete " +
         mark;
}

std::string replica_of_another_cluster(const member& node, const cluster_id& cluster) {
  return "the read replica " + name(node) + " has the data of cluster " + cluster.to_string() +
         ", but its voters are in another one. If they were restored or recovered, stop the read replica, "
         "delete its data directory, and start it again. If it may have writes that they lack, save those "
         "first with `troupe recover --backup`";
}

std::string acceptance_lost(const member& self, const std::string& address) {
  return "the node at " + address + " knows that storage " + self.storage.to_string() + " of " +
         self.id.name +
         " accepted its cluster, but this data directory does not: it is damaged or was put together from "
         "parts";
}

std::string another_cluster(const std::string& address, const membership& theirs) {
  return "the node at " + address + " belongs to cluster " + theirs.cluster.to_string() +
         " with other data directories than those found here: check that each node has its own directory and "
         "none is left over";
}

std::string not_in_list(const member& self, const std::vector<std::string>& ours, const std::string& address,
                        const hello& theirs) {
  return name(self) + " does not list " + theirs.self.id.name + " at " + address + "; it lists " + join(ours);
}

std::string lists_differ(const member& self, const std::vector<std::string>& ours, const std::string& address,
                         const hello& theirs) {
  return theirs.self.id.name + " at " + address + " lists " + join(theirs.addresses) + ", but " + name(self) +
         " lists " + join(ours);
}

std::string list_changed(const member& self, const std::vector<std::string>& accepted,
                         const std::vector<std::string>& ours) {
  return name(self) + " accepted a cluster of " + join(accepted) + ", but now lists " + join(ours) +
         ": the list must not change while the cluster forms";
}

std::string joining(const std::string& address, const hello& theirs) {
  return theirs.self.id.name + " at " + address +
         " was started with --join or has found an existing cluster, so it waits to be added. If there is no "
         "cluster and a new one is to form, restart that node (without --join), or take it off the list";
}

std::string not_formed(const std::string& address, const membership& theirs) {
  return "the node at " + address + " accepted cluster " + theirs.cluster.to_string() +
         " without this data directory, and does not know that it has formed: if this cluster never held "
         "data, stop all nodes, remove all their data directories and start again";
}

std::string waiting(const member& node, const membership& known) {
  auto text = name(node) + " waits to be added to cluster " + known.cluster.to_string() + ": ";
  if (is_read_replica(node.storage)) {
    auto with_it = known;
    const auto why =
        find_storage(known, node) ? change_refusal::none : apply_change(with_it, add_learner{node});
    if (why != change_refusal::none) return text.append(to_string(why));
    return text + "that needs a leader, which does it if its file has [read_replicas] allow = true";
  }
  auto* before = known.find(node.id);
  return text +
         (before && before->storage != node.storage ? "a member of this id had another data directory; if "
                                                      "the others are a majority, troupe member replace "
                                                    : "troupe member add ") +
         node.id.name;
}

std::string id_taken(const member& node, const member& holder, const membership& known) {
  bool is_member = find_storage(known, holder) != nullptr;
  return name(node) + " cannot be added to cluster " + known.cluster.to_string() + " under the id " +
         node.id.name + ": the node at " + holder.peer_address +
         (is_member ? " is a member under it" : " waits to be added under it") +
         "; start this one with an id of its own, or stop the other one";
}

std::string removed(const member& node, const membership& known) {
  return node.id.name + " with storage " + node.storage.to_string() + " was removed from cluster " +
         known.cluster.to_string() +
         (is_read_replica(node.storage) ? ": it starts again without its data"
                                        : ": its data directory can no longer be used; to rejoin, start it "
                                          "with an empty directory and --join");
}

std::string lost_log(const member& node, const membership& known) {
  if (is_read_replica(node.storage))
    return "the log of the read replica " + node.id.name + " contradicts that of cluster " +
           known.cluster.to_string() +
           ", so it stops, and keeps its data directory. If the voters were put back to an earlier state, "
           "that may hold the only copy of later writes: `troupe recover --data-dir` saves them as a backup "
           "or a new cluster (docs/operate/read-replicas.md). To discard them, or if its own disk has lost "
           "entries, start it with an empty directory";
  return "the disk of " + node.id.name + " has lost entries of the log that " + node.id.name +
         " had acknowledged as durable to the leader of cluster " + known.cluster.to_string() +
         ", so neither its acknowledgements nor its votes can be trusted: check the disk, start the node "
         "with an empty directory and --join, then troupe member replace " +
         node.id.name;
}

std::string old_version(const hello& theirs, feature_level level, const membership& known) {
  return "cluster " + known.cluster.to_string() + " is at feature level " + std::to_string(level) + ", but " +
         name(theirs.self) + " runs trouped " + theirs.version + ", which supports levels up to " +
         std::to_string(theirs.known_level) + ": install a later version there";
}

std::string below_floor(const hello& theirs) {
  return name(theirs.self) + " runs trouped " + theirs.version +
         ", and this version works only with nodes of 0.7.0 and later: stop all nodes and upgrade them "
         "together, or start the earlier version here again";
}

std::string copied(const member& node, const std::string& holder) {
  return name(node) + " runs with a copy of a data directory (storage " + node.storage.to_string() +
         ") with which the node at " + holder +
         " runs. Only that one takes part, since this one does not know what it has promised meanwhile. "
         "Stop one of them, and see \"A copied data directory\" in docs/operate/recovery.md";
}

std::string wrong_address(const std::string& address, const hello& theirs) {
  return "the node reached at " + address + " is " + theirs.self.id.name + " and says its address is " +
         theirs.self.peer_address;
}

std::string same_id(const member& node, const std::string& other_address) {
  return "node id " + node.id.name + " is claimed by both " + node.peer_address + " and " + other_address;
}

std::string same_storage(const member& a, const member& b) {
  return name(a) + " and " + name(b) + " have the same storage id " + a.storage.to_string() +
         ": a data directory was copied";
}

} // namespace troupe::raft::identity_error
