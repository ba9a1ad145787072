#pragma once

// A client of the cluster. It runs one operation at a time, through the client endpoint of a node or directly
// through raft as a gateway does, and has a session, idempotency keys, or nothing that makes a retry safe.

#include "tests/sim/client_connection.hpp"
#include "tests/sim/workload.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace troupe::simulation {

class client {
public:
  client(surroundings& around, cluster& nodes, const scenario& plan, unsigned number,
         checkers::history& into);
  client(const client&) = delete;

  void start();
  /// Finishes the present operation and begins no other.
  void retire() { retired_ = true; }
  bool idle() const { return !current_ && !opening_; }

private:
  enum class guard { none, session, idempotency };

  void begin();
  void open_session();
  void attempt();
  void learn(const answer& a);
  void learn_write(const command_result& r);
  void learn_session(const answer& a);
  void refused(bool certain);
  void finish(checkers::outcome_kind outcome);
  void rest();
  request make_request();

  surroundings& around_;
  cluster& cluster_;
  const scenario& scenario_;
  unsigned number_;
  checkers::history& history_;
  workload work_;
  client_connection connection_;
  guard guard_;
  bool retired_ = false;

  std::optional<task> current_;
  command stamped_;               ///< the command of a write, the same at every attempt
  std::set<std::uint64_t> asked_; ///< request ids of the attempts
  bool opening_ = false;          ///< a session is being opened
  unsigned attempts_ = 0;
  bool in_doubt_ = false; ///< an attempt may have been applied, or may yet be
  bool answer_lost_ = false;
  std::uint64_t last_id_ = 0;
  std::uint64_t waiting_for_ = 0; ///< the newest attempt, unless it has failed
  session_id session_;
  std::uint64_t sequence_ = 0;
};

} // namespace troupe::simulation
