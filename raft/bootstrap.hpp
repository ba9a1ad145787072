#pragma once

// Forms a cluster out of nodes with empty folders, once.
//
// Every node starts with the same list of peer addresses, its own member record, and what its data folder
// says. When all listed nodes have met, all with empty folders and the same list, the one with the lowest id
// proposes a membership V: a new cluster id and the member records of all nodes, storage ids included. Each
// node durably accepts the first V that names it exactly, and never another one. A node that knows that all
// members have accepted V records that V has formed, and starts its consensus core with V as entry 1.
//
// Safety. A core with membership V runs only on nodes whose folder says that V has formed. A node writes that
// only when it knows that every member of V has durably accepted V: a member's answer says so, and so does a
// message with V itself, because the proposer sends V only after it has durably accepted V. A folder accepts
// at most one membership in its life. Let V and W both have formed. Both were made of the same addresses,
// since each node checks a membership against its own list. At each address, either one folder accepted both,
// and then V = W, or two different folders did, and then one of the two was gone before the other was made.
// So while any folder of V exists, no W can form, because W would need an acceptance at that address. A node
// that lost its folder gets a new storage id, which no earlier membership names. The other nodes refuse it
// (replaced_storage), so it cannot contradict votes and acknowledgements that it has forgotten. No entry is
// committed before all members have durably accepted the same V.
//
// A cluster that has grown has members that are not on the list of its founders. If the founders lose their
// folders, only those members can tell. So a node listens before it proposes, and asks each formed node that
// calls whether its cluster knows another folder of this one.
//
// Liveness. If a folder is lost between the first acceptance and the last one, V can never form. The nodes
// report that, and an operator has to resolve it.
//
// Pure: the owner provides links, disk and random bits. Not thread-safe; one owner.

#include "raft/handshake.hpp"

#include <map>
#include <set>

namespace troupe::raft {

enum class bootstrap_state {
  waiting, ///< for nodes to connect or to answer; problem() may say what prevents that
  formed, ///< durably: start the core with first_hard_state() and first_entry() (or the log, if it has begun)
  replaced_storage, ///< the cluster knows another folder of this node: exit code 2
  foreign_folder,   ///< this folder belongs to another node or another cluster: exit code 2
};

struct bootstrap_output {
  /// Persist this, then call persisted(). There is at most one unfinished write at a time. Messages that
  /// depend on the write are returned after it.
  std::optional<bootstrap_record> persist;
  std::vector<handshake_envelope> messages;
  /// state(), problem() or missing() may have changed since the last output.
  bool changed = false;
};

/// Needed from the start of the process until state() is no longer `waiting`. Memory is bounded by the number
/// of listed addresses.
class bootstrap {
public:
  /// `addresses` are sorted, unique and contain self.peer_address. `fresh_cluster` is random; it becomes the
  /// cluster id if this node proposes the membership. A list of one address forms a cluster as soon as the
  /// record is persisted. If it `listens`, this node proposes no membership before end_listening().
  bootstrap(member self, std::vector<std::string> addresses, bootstrap_record from_disk,
            cluster_id fresh_cluster, bool listens = false);

  /// Former peers have had the time to call.
  void end_listening();
  /// The link to this address is up. Sends a hello.
  void connected(const std::string& address);
  /// The link is down. The node there has to say hello again.
  void disconnected(const std::string& address);
  void step(const std::string& from_address, const handshake_message& m);
  /// To be called about once a second: repeats messages that may have been lost.
  void tick();
  void persisted();
  bootstrap_output ready();

  bootstrap_state state() const { return state_; }
  /// One sentence for the operator that names the other node; also the exit message. Empty: no problem.
  const std::string& problem() const { return problem_; }
  /// Listed addresses whose nodes have not said hello, or have gone since.
  std::vector<std::string> missing() const;
  /// The node at this listed address, as it described itself; null: it is missing.
  const member* met(const std::string& address) const;
  /// The durable content of the folder.
  const bootstrap_record& record() const { return durable_; }

private:
  void receive(const std::string& from, const hello& m);
  void receive(const std::string& from, const propose_membership& m);
  void receive(const std::string& from, const accepted_membership& m);
  void receive(const std::string& from, const formed_membership& m);
  void receive(const std::string& from, const hello_refused& m);

  void receive_unlisted(const std::string& from, const handshake_message& m);
  void consider(const std::string& from, const membership& offered);
  void learn_formed(const std::string& from, const membership& formed);
  bool knows_another_folder(const std::string& from, const membership& theirs);
  bool fits(const membership& offered) const;
  void note_acceptance(const std::string& address, const membership& accepted);
  void form_if_all_accepted();
  void propose_if_all_met();
  std::string obstacle() const;
  std::string obstacle_at(const std::string& address, const hello& theirs) const;
  void review();
  void set(bootstrap_state state, std::string problem);
  void write(bootstrap_record record);
  void send(const std::string& to, handshake_message m);
  void send_to_others(const handshake_message& m);
  void greet(const std::string& address);
  bool is_listed(const std::string& address) const;

  const member self_;
  const std::vector<std::string> addresses_;
  const cluster_id fresh_cluster_;

  bool listens_;
  std::set<std::string> callers_; ///< formed nodes that are not listed, and have not answered the hello yet
  bootstrap_record durable_;
  std::optional<bootstrap_record> writing_;     ///< not durable yet
  bool handed_out_ = false;                     ///< ready() has returned writing_
  std::map<std::string, hello> met_;            ///< newest hello of each connected node, by address
  std::map<std::string, std::string> refusals_; ///< why a listed node refused this one, by address
  std::set<std::string> accepted_by_; ///< addresses known to have durably accepted durable_.accepted
  bootstrap_state state_ = bootstrap_state::waiting;
  std::string problem_;
  std::vector<handshake_envelope> messages_;
  bool changed_ = true;
};

/// The first entry of every log of the cluster: index 1, term 1, kind membership.
entry first_entry(const membership& formed);
hard_state first_hard_state();

} // namespace troupe::raft
