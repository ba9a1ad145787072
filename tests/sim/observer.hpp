#pragma once

// Reads the messages between the actors of all nodes and checks the guarantees of Raft (figure 3 of the
// paper), and that equal logs lead to equal states.

#include "storage/snapshots/state_hash.hpp"
#include "tests/sim/durable_image.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace troupe::simulation {

class observer {
public:
  observer() = default;
  /// Of a cluster that begins with a snapshot at this index.
  explicit observer(index_t beginning) : before_(beginning.value), majority_has_(beginning) {}

  /// The first violation that was found; empty: none. It is not thrown, because CAF would catch it.
  const std::string& violation() const { return violation_; }
  void violated(std::string what) {
    if (violation_.empty() && judges_) violation_ = std::move(what);
  }
  /// One node may have lost acknowledged entries and its vote, and only the present leader can detect that.
  /// If another leader is elected before all_trusted(), nothing is checked any more.
  void trust_only_present_leader() { distrusts_ = true; }
  void all_trusted() { distrusts_ = false; }
  bool judges() const { return judges_; }

  /// A node starts with the log that it recovered; null: no log.
  void restarted(const std::string& node, const raft::recovered* found);
  /// A node gets an empty disk.
  void forget(const std::string& node) {
    auto had = std::move(nodes_[node].durable);
    nodes_[node] = {};
    nodes_[node].lost = std::move(had);
  }
  /// A node gets a copy of another node's disk.
  void copied(const std::string& node, const std::string& original) { nodes_[node] = nodes_[original]; }
  /// A node hands this batch to its log writer.
  void persisting(const std::string& node, const raft::persist_batch& batch);
  void resetting(const std::string& node, const log_reset& reset);
  /// A node's log writer reports what is durable.
  template <class Notice>
  void durable(const std::string& node, const Notice& notice) {
    nodes_[node].durable.durable(notice);
  }
  /// A message leaves a node: everything it promises must be durable.
  void sending(const std::string& from, const std::string& to, const raft::message& m);
  /// Committed entries are sent to a node's storage.
  void applying(const std::string& node, const std::vector<entry>& entries);
  void leading(const std::string& node, term_t term);
  /// Empty: nobody has led it yet.
  std::string leader_of(term_t term) const {
    auto found = leaders_.find(term);
    return found == leaders_.end() ? std::string{} : found->second;
  }
  /// Entries that the leader of this term considers committed must be durable on a majority of `voters`.
  void committing(const std::string& leader, term_t term, index_t commit,
                  const std::vector<std::string>& voters);
  /// A node's key space after an entry, as storage::digest_of().
  void state_reached(const std::string& node, index_t index, const std::string& digest);

  /// The last index known to be on the node's disk.
  index_t last_durable(const std::string& node) { return nodes_[node].durable.last(); }
  index_t applied_anywhere() const { return index_t{before_ + committed_.size()}; }
  std::uint64_t states_compared() const { return states_compared_; }

private:
  struct logs {
    durable_image durable;
    durable_image written;
    std::set<index_t> memberships; ///< of `written`, above its snapshot
    durable_image lost; ///< what the previous disk held: an acknowledgement of it may still be on its way
  };
  struct known_entry {
    std::uint64_t hash;
    term_t previous_term; ///< 0: not known
  };
  struct committed_entry {
    term_t term;
    std::uint64_t hash;
  };
  struct reached_state {
    std::string digest;
    std::string node;
  };

  void writing(const std::string& node, const entry& e, term_t previous);
  void changing_members(const std::string& leader, const entry& e);
  static bool holds_as_written(const logs& node, index_t index, term_t term);

  std::string violation_;
  std::uint64_t before_ = 0; ///< indexes up to here are in the snapshot with which the cluster began
  bool distrusts_ = false;
  bool judges_ = true;
  std::map<std::string, logs> nodes_;
  index_t majority_has_;             ///< durability on a majority was checked up to here
  std::vector<term_t> committed_in_; ///< [i]: the term in which index before_ + i + 1 was committed
  std::map<term_t, std::string> leaders_;
  std::map<std::pair<index_t, term_t>, known_entry> entries_; ///< every entry ever written anywhere
  std::vector<committed_entry> committed_;                    ///< [i] is index before_ + i + 1
  std::map<index_t, reached_state> states_;
  std::uint64_t states_compared_ = 0;
};

} // namespace troupe::simulation
