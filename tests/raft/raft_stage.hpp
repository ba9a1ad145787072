#pragma once

// A few consensus cores. The test decides which message arrives and when writes become durable, and can read
// a transcript of all messages.

#include "raft/fsm.hpp"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::raft {

/// Nodes are named by strings. Committed entries are applied at once; entries and snapshots are loaded from
/// memory.
class stage {
public:
  struct actor {
    std::optional<fsm> brain;
    std::vector<entry> log;           ///< as written; [i] has the index before + i + 1
    index_t before;                   ///< the log starts after it
    std::deque<std::uint64_t> writes; ///< batches not durable yet
    std::vector<entry> applied;
    std::vector<read_ready> reads;
    std::vector<std::uint64_t> reads_failed;
    std::vector<lost_log> lost_logs;
    std::vector<event> events;
    snapshot_meta snapshot;
    hard_state state; ///< as written
  };
  struct packet {
    std::string from;
    std::string to;
    message body;
  };

  /// The logs of all nodes start with the membership of these voters and learners.
  explicit stage(std::vector<std::string> voters, std::vector<std::string> learners = {});

  settings limits;                              ///< to be changed before the first enter()
  std::map<std::string, settings> limits_of;    ///< for the next start of nodes with other settings
  std::int64_t clock_us = 1;                    ///< the argument of every ready()
  std::map<std::string, std::int64_t> clock_ms; ///< the time for ticks and proposals of each node; else 0

  /// Starts a node with this hard state and a log of entries of these terms. The first entry is the
  /// membership, of term 1.
  void enter(const std::string& name, std::vector<std::uint64_t> terms = {1}, std::uint64_t term = 0,
             const std::string& vote = {});
  /// Starts a node with an empty folder.
  void enter_empty(const std::string& name);
  /// Starts a node again with everything that it has written, durable or not.
  void restart(const std::string& name);
  /// The number of ticks for which a restarted node neither votes nor campaigns.
  unsigned silence() const;
  /// A node crashes and restarts with new links. Its disk has lost all entries after `last`.
  void crash_and_return(const std::string& name, std::uint64_t last = UINT64_MAX);
  /// Starts all members that do not run.
  void enter_all();
  void leave(const std::string& name) { actors_.erase(name); }

  actor& at(const std::string& name) { return actors_.at(name); }
  fsm& brain(const std::string& name) { return *actors_.at(name).brain; }
  std::vector<std::uint64_t> log_terms(const std::string& name);
  const membership& members() const { return members_; }

  void tick(const std::string& name, unsigned ticks = 1);
  /// Ticks until the node is no longer a follower.
  void campaign(const std::string& name);
  void propose(const std::string& name, const std::vector<std::string>& payloads);
  change_refusal change(const std::string& name, const membership_change& what);
  transfer_outcome transfer_leadership(const std::string& name, const std::string& to = {});
  void read(const std::string& name, std::uint64_t id);
  void unreachable(const std::string& name, const std::string& peer);
  void step(const std::string& from, const std::string& to, message m);
  void snapshot(const std::string& name, std::uint64_t index, std::uint64_t first_kept);

  /// Makes the writes of a node durable, all or those up to batch `number`.
  void persist(const std::string& name, std::uint64_t number = UINT64_MAX);
  /// Makes only the written hard states durable, as on a disk without space for entries.
  void persist_states(const std::string& name);
  /// Delivers the oldest message on this link; false if there is none.
  bool deliver(const std::string& from, const std::string& to);
  void drop(const std::string& from, const std::string& to);
  /// Makes writes durable and delivers messages until there are none left.
  void settle();
  /// From now on all messages between the node and the others are lost.
  void isolate(const std::string& name) { isolated_[name] = true; }
  void reconnect(const std::string& name) { isolated_.erase(name); }
  /// campaign() and settle(): afterwards the node leads.
  void elect(const std::string& name);

  /// Messages in flight, oldest first.
  const std::deque<packet>& flying() const { return flying_; }
  void lose_all_messages() { flying_.clear(); }
  /// The newest message of a kind in flight between two nodes; null: there is none.
  template <class Kind>
  const Kind* newest(const std::string& from, const std::string& to) const {
    for (auto p = flying_.rbegin(); p != flying_.rend(); ++p)
      if (p->from == from && p->to == to)
        if (auto* m = std::get_if<Kind>(&p->body)) return m;
    return nullptr;
  }

  /// The transcript since the last call: one line for each message, write and result.
  std::string take_transcript();

private:
  void emplace(const std::string& name, recovered r);
  void process_ready(const std::string& name);
  void carry_out(const std::string& name, output out);
  void load(const std::string& name, const load_request& request);
  void give_chunk(const std::string& name, const snapshot_request& request);
  void store_chunk(const std::string& name, const incoming_chunk& chunk);
  void say(std::string line) { transcript_ += line + "\n"; }

  membership members_;
  std::map<std::string, actor> actors_;
  std::deque<packet> flying_;
  std::map<std::string, bool> isolated_;
  std::string transcript_;
  std::uint64_t seed_ = 1;
};

/// One line of a transcript.
std::string describe(const message& m);

} // namespace troupe::raft
