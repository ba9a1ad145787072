#pragma once

// One node: a consensus core, and a driver whose disk and state machine are slow.

#include "base/feature_level.hpp"
#include "raft/fsm.hpp"
#include "raft/lease.hpp"
#include "tests/raft/simulation/checker.hpp"
#include "tests/raft/simulation/disk.hpp"
#include "tests/raft/simulation/raft_coverage.hpp"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace troupe::raft::simulation {

/// Shared by all nodes of one history.
struct surroundings {
  random& dice;
  coverage& seen;
  checker& check;
  std::function<void(const node_id& from, envelope)> send;
  std::function<std::vector<const disk*>(const membership&)> voters;
  std::function<std::uint64_t()> now; ///< time units
  std::function<settings()> settings_at_start;
  unsigned slowest_clock; ///< for leases, in thousandths
  unsigned fastest_clock;
};

/// The feature level at which messages are encoded.
inline constexpr feature_level node_level = 2;

/// The length of a time unit on a correct clock. The longest lease promise lasts 40 units.
inline constexpr std::int64_t unit_us = lease_promise_max_us / 40;

class node {
public:
  node(node_id id, image first, surroundings around);

  bool alive() const { return core_.has_value(); }
  const node_id& id() const { return id_; }
  const disk& files() const { return disk_; }
  raft::fsm& core() { return *core_; }
  index_t applied() const { return state_.index; }
  /// The clock for leases. It also runs while the node gets no ticks.
  std::int64_t clock_us() const {
    return static_cast<std::int64_t>(around_.now() * clock_permille_) * unit_us / 1'000 + 1;
  }
  /// Whether a tick of this node is due now. Ticks have a different speed on each node.
  bool clock_runs() { return around_.dice.between(1, 16) <= ticks_in_16_; }
  /// Slows the ticks down, so that an isolated leader takes long to step down.
  void slow_clock() { ticks_in_16_ = 3; }
  bool has_open_reads() const { return !open_reads_.empty(); }

  void start();
  void crash();
  /// To be called after a crash: the disk loses its durable entries after `last`. False: there are none.
  bool forget_after(index_t last);
  void receive(const node_id& from, message m);
  void tick(std::int64_t clock_ms);
  refusal propose(std::vector<proposal> batch, std::int64_t clock_ms);
  void read(std::uint64_t id);
  void transfer_leadership(const node_id& to);
  change_refusal change(const membership_change& what);
  void unreachable(const node_id& peer);
  void peer_restarted(const node_id& peer);
  /// The lost logs that this node has reported since the last call.
  std::vector<lost_log> take_lost_logs() { return std::exchange(lost_logs_, {}); }

  /// One step of disk and state machine. `eager`: finishes all work, without faults.
  void work(bool eager);
  /// The disk finishes no write for so many steps.
  void stall_disk(unsigned steps) { stalled_steps_ = steps; }
  /// Writes a snapshot of the present state and compacts the log.
  void snapshot();

private:
  struct machine_state {
    index_t index;
    std::uint64_t hash = 0;
    std::int64_t leader_time_ms = 0;
    membership members;
  };

  void process_ready();
  void carry_out(output out);
  void check_commit(bool leads);
  void note_change_of_role();
  void sync();
  void sync_state();
  void notify();
  void apply();
  void load(const load_request& request);
  void give_chunk(const snapshot_request& request);
  void store(incoming_chunk chunk, bool eager);
  void install(const incoming_chunk& chunk, bool eager);
  static std::string encode_state(const machine_state& s);
  static std::optional<machine_state> decode_state(const std::string& bytes);

  const node_id id_;
  settings limits_; ///< of this process
  surroundings around_;
  disk disk_;
  unsigned sync_one_in_; ///< speed of the disk: it syncs with a chance of 1 in N a time unit
  unsigned stalled_steps_ = 0;
  std::uint64_t clock_permille_; ///< speed of the clock for leases
  unsigned ticks_in_16_;         ///< speed of the ticks
  std::optional<raft::fsm> core_;
  machine_state state_;
  bool led_ = false;
  term_t led_term_;
  node_id transferee_;                ///< of the present leadership transfer
  std::deque<std::uint64_t> notices_; ///< durable batches that were not reported to the core yet
  std::deque<std::vector<entry>> applying_;
  std::deque<load_request> loads_;
  std::deque<snapshot_request> chunk_requests_;
  std::deque<incoming_chunk> chunks_;
  std::string incoming_;                        ///< chunks stored so far
  std::map<std::uint64_t, index_t> open_reads_; ///< the smallest index that is correct for each read
  std::vector<lost_log> lost_logs_;
};

} // namespace troupe::raft::simulation
