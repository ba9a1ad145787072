#pragma once

#include <optional>
#include <string>
#include <vector>

namespace troupe::search {

/// Keeps the warnings that all engines of a search have given: a field that one of them knows is no mistake.
class common_warnings {
public:
  /// Drops the warnings that are not also in `given`; the first call keeps all. Warnings that differ only in
  /// their "did you mean" advice count as equal, and the longer one stays.
  void add(std::vector<std::string> given);
  std::vector<std::string> take() { return std::move(kept_).value_or(std::vector<std::string>{}); }

private:
  std::optional<std::vector<std::string>> kept_; ///< none before the first add()
};

} // namespace troupe::search
