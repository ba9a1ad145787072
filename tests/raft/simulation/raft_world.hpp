#pragma once

// One history: a cluster, its clients and its faults, all from one seed.

#include "tests/raft/simulation/raft_network.hpp"
#include "tests/raft/simulation/raft_node.hpp"

#include <memory>
#include <optional>
#include <vector>

namespace troupe::raft::simulation {

class world {
public:
  /// The clocks for leases run at `slowest_clock` to 1200 thousandths of the common time. Leases are safe
  /// down to slowest_clock_allowed. With a smaller value all clocks run at that speed.
  world(std::uint64_t seed, coverage& seen, unsigned slowest_clock = slowest_clock_allowed);
  static constexpr unsigned slowest_clock_allowed = 800;

  /// Throws `violation` if a guarantee is violated, or if the cluster does not recover after the faults.
  void run();

private:
  /// A control chooses the faults that lead to a stale read, which is rare otherwise.
  bool is_control() const { return slowest_clock_ < slowest_clock_allowed; }
  /// Each fault or request happens with a chance of 1 in N a time unit; 0: never.
  struct misfortunes {
    unsigned crash = 0;
    unsigned restart = 20;
    unsigned part = 0;
    unsigned heal = 25;
    unsigned compact = 0;
    unsigned transfer_leadership = 0;
    unsigned change = 0;
    unsigned forget = 0;
  };
  /// A follower whose disk lost acknowledged entries, and the leader that can detect it.
  struct lossy_follower {
    node* who;
    node* leader;
    term_t term;
    index_t acknowledged;
    std::uint64_t since;
    bool found = false;
  };

  void choose_faults();
  void build_cluster(std::size_t size, bool with_learner);
  void pass_time(bool calm);
  void strike();
  void use();
  void deliver();
  void observe(const message& m);
  void recover_and_settle();
  bool settled();
  void change_members(node& leader);
  node* find(const node_id& id);
  node* leading();
  void tell_unreachable(const node_id& lost, bool both);
  void start(node& n);
  settings settings_at_start();
  void lose_entries();
  bool watch_lossy();
  bool one_in(unsigned n) { return n != 0 && dice_.between(1, n) == 1; }

  random dice_;
  const unsigned slowest_clock_;
  coverage& seen_;
  checker check_;
  network network_{network::weather{}};
  misfortunes rate_;
  settings limits_;
  bool settings_differ_ = false;
  membership members_;
  std::vector<std::unique_ptr<node>> nodes_;
  std::uint64_t now_ = 0;
  std::uint64_t next_read_ = 1;
  std::uint64_t next_proposal_ = 1;
  std::uint64_t no_faults_until_ = 0; ///< no faults before this time
  std::optional<lossy_follower> lossy_;
  bool had_leader_ = false;
};

} // namespace troupe::raft::simulation
