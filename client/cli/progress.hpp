#pragma once

// The progress of a long command, on one line of a terminal that the next command overwrites.

#include "client/cli/commands.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace troupe::client {

/// Prints nothing unless standard error is a terminal and the output is text. The destructor removes the
/// line, so destroy it before anything else is printed.
class progress {
public:
  enum class unit { bytes, keys };

  progress(const cli_options& o, std::string what, unit counted);
  ~progress();
  progress(const progress&) = delete;
  progress& operator=(const progress&) = delete;

  /// `total` 0: not known. Prints at most five times a second.
  void show(std::uint64_t done, std::uint64_t total);

private:
  using clock = std::chrono::steady_clock;

  std::string what_;
  unit unit_;
  bool on_terminal_;
  clock::time_point began_ = clock::now();
  clock::time_point printed_{};
};

} // namespace troupe::client
