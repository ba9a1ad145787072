#pragma once

// What the user says about a table to follow, and what a follower tells its user.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace troupe::follow {

/// Each member is the option of `troupe follow` with its name. An empty one was not given.
struct options {
  std::string address; ///< of the database
  std::string table;
  std::string collection; ///< never empty
  std::string key;
  std::vector<std::string> columns;
  std::string vector;
  std::vector<std::string> joins;
  std::string slot;
  std::optional<std::uint64_t> max_deletes;
};

/// Its functions are called on the follower's thread.
struct observer {
  /// Gets a sentence about what the follower does, or waits for.
  std::function<void(const std::string&)> note;
  /// Gets the rows that a pass over the source has read, and about how many there are; 0 if that is unknown.
  /// `what` is empty when the pass has ended.
  std::function<void(const std::string& what, std::uint64_t done, std::uint64_t total)> progress;
};

} // namespace troupe::follow
