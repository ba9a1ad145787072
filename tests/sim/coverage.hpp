#pragma once

// Counts the paths that histories took. coverage.cpp lists the rare paths that the whole suite has to take: a
// simulation that never takes a path does not test it.

#include "tests/checkers/history.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace troupe::simulation {

class coverage {
public:
  void reached(const std::string& path, std::uint64_t times = 1) { counts_[path] += times; }
  /// Counts what an answer has shown: an empty one would pass most checks.
  void answered(const checkers::operation& op);
  std::uint64_t count(const std::string& path) const {
    auto found = counts_.find(path);
    return found == counts_.end() ? 0 : found->second;
  }
  const std::map<std::string, std::uint64_t>& counts() const { return counts_; }
  void merge(const coverage& other) {
    for (auto& [path, times] : other.counts_)
      counts_[path] += times;
  }

  /// Paths that a run over all scenarios with the fixed budget must take.
  static const std::vector<std::string>& required();

private:
  std::map<std::string, std::uint64_t> counts_;
};

} // namespace troupe::simulation
