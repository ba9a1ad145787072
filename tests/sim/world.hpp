#pragma once

// One history: a cluster, its clients, the faults that the scenario and the seed choose, and the checks at
// the end.

#include "tests/sim/cluster.hpp"
#include "tests/sim/key_holder.hpp"
#include "tests/sim/scenario.hpp"
#include "tests/sim/sim_client.hpp"
#include "tests/sim/surroundings.hpp"
#include "tests/sim/watcher.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace troupe::simulation {

struct verdict {
  std::string violation;    ///< empty: every promise was kept
  std::string checker;      ///< the name of the checker that found the violation
  std::uint64_t digest = 0; ///< of the whole history
  std::uint64_t operations = 0;
  std::uint64_t turns = 0;
};

class world {
public:
  world(const scenario& plan, std::uint64_t seed, coverage& seen, bool verbose);
  verdict run();

private:
  /// Lets time pass until `done`, or for at most `ms`. False: `done` stayed false, or a violation was found.
  bool pass(std::int64_t ms, const std::function<bool()>& done);
  void pass(std::int64_t ms);
  void maintain();
  void settle();
  bool progress();
  bool at_rest();
  void finish_watching();
  void read_everything();
  void compare_states();
  void compare_indexes();
  void check_archive();
  search::catalog built_afresh(const storage::state_machine& m);
  void check_history();
  void begin_from_backup();
  std::optional<command_result> ask_alone(node& n, const command& c);
  void violated(const std::string& checker, const std::string& what);
  bool broken() const {
    return !result_.violation.empty() || !around_.check.violation().empty() || !around_.check.judges();
  }

  const scenario& scenario_;
  surroundings around_;
  checkers::history history_;
  std::vector<std::unique_ptr<client>> clients_;
  std::vector<std::unique_ptr<key_holder>> holders_;
  std::vector<std::unique_ptr<watcher>> watchers_;
  caf::actor prober_;
  std::map<std::uint64_t, std::size_t> probes_; ///< request id -> node
  std::vector<bool> probed_;
  std::uint64_t last_probe_ = 0;
  std::optional<command_result> answered_; ///< the newest answer to a probe
  verdict result_;
  cluster cluster_; ///< the last member, because ending nodes still answer the clients and the probes
};

} // namespace troupe::simulation
