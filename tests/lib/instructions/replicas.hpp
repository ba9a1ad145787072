#pragma once

// Three nodes made of the pure cores: consensus, log encoding and state machine, without actors, network or
// disk.

#include "base/file.hpp"
#include "command/command.hpp"
#include "raft/fsm.hpp"
#include "storage/log/wal.hpp"
#include "storage/state/state_machine.hpp"

#include <memory>
#include <span>
#include <string>
#include <vector>

namespace troupe::instructions {

/// All nodes are at the newest feature level. Throws std::runtime_error when anything is refused, because the
/// cost of a refusal must not be counted.
class replicas {
public:
  replicas();

  /// Puts these keys, one command each, in one batch. The batch is encoded, replicated, logged, committed,
  /// and applied by the leader; the others apply it with the next batch.
  void put(std::span<const std::string> keys, std::string_view value);
  /// The same in one command, to build a large state quickly.
  void put_at_once(std::span<const std::string> keys, std::string_view value);
  /// The others apply the last batch.
  void catch_up();
  /// A linearizable get at the leader, confirmed by a round of messages.
  void get(const std::string& key);

private:
  struct node {
    node_id id;
    raft::fsm brain;
    std::unique_ptr<storage::wal> log;
    storage::state_machine state;
  };

  void propose(std::vector<command> commands);
  void settle();
  void carry_out(node& n, raft::output out);
  node& node_named(const node_id& id);
  node& leader() { return nodes_.front(); }

  std::unique_ptr<file_system> disk_;
  std::vector<node> nodes_; ///< n1, n2, n3
  std::uint64_t proposals_ = 0;
  std::uint64_t reads_ = 0;
  std::uint64_t reads_answered_ = 0;
};

} // namespace troupe::instructions
