#pragma once

// The progress of a long command, on standard error.

#include "client/cli/commands.hpp"
#include "client/cli/progress_meter.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace troupe::client {

/// On a terminal a bar that is redrawn five times a second; elsewhere a line every five seconds, so that
/// short commands print none; nothing if the output is JSON. The destructor removes the bar, so destroy it
/// before anything else is printed.
class progress {
public:
  enum class unit { bytes, keys, entries };

  /// `o` must outlive it.
  progress(const cli_options& o, std::string what, unit counted);
  ~progress();
  progress(const progress&) = delete;
  progress& operator=(const progress&) = delete;

  /// `total` 0: not known. Cheap enough for every record.
  void show(std::uint64_t done, std::uint64_t total);
  /// For the following lines.
  void set_note(std::string note) { meter_.set_note(std::move(note)); }

private:
  using clock = std::chrono::steady_clock;

  const cli_options* options_;
  progress_meter meter_;
  bool on_terminal_;
  bool drawn_ = false;
  clock::time_point began_ = clock::now();
  clock::time_point next_sample_ = began_;
  clock::time_point next_plain_line_;
};

} // namespace troupe::client
