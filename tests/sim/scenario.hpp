#pragma once

// A scenario: a workload and the faults it meets, read from tests/sim/NAME.toml. The seed decides everything
// else.

#include "base/result.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace troupe::simulation {

struct scenario {
  std::string name;
  std::string about;                  ///< one sentence
  std::vector<std::int64_t> sizes{3}; ///< numbers of nodes; the seed chooses one
  bool leases = false;       ///< leaders answer reads by lease, and clocks differ no more than that allows
  std::int64_t joiners = 0;  ///< nodes that wait to be added
  std::int64_t replicas = 0; ///< These further nodes are read replicas.
  bool searches = false;     ///< the nodes index values and compute vectors
  bool upgrades = false;     ///< the nodes begin with the previous version
  bool archives = false;     ///< the nodes make a continuous backup
  bool tight = false;        ///< the limits on requests in flight are so small that clients reach them
  std::int64_t storm_ms = 20'000; ///< how long faults are injected
  std::int64_t clients = 6;
  std::int64_t watchers = 0;
  std::int64_t holders =
      0; ///< of keys that end by themselves; not with the fault clock, which ends them early
  std::int64_t pace_ms = 60;                    ///< average pause of a client between two operations
  std::int64_t filling_bytes = 0;               ///< values are filled up to at most this size
  std::map<std::string, std::int64_t> workload; ///< kind of operation -> weight
  std::map<std::string, std::int64_t> faults;   ///< kind of fault -> mean time between two, milliseconds
};

/// The names that a scenario may use.
const std::vector<std::string>& workload_kinds();
const std::vector<std::string>& fault_kinds();

/// Unknown names are refused: invalid_argument with file, line and reason.
result<scenario> read_scenario(const std::string& path);
/// Reads all scenarios of a folder, sorted by name.
result<std::vector<scenario>> read_scenarios(const std::string& folder);

} // namespace troupe::simulation
