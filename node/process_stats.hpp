#pragma once

// What the kernel counts of this process, for the metrics process_* that Prometheus expects of every program.

#include "base/result.hpp"

#include <cstdint>
#include <string_view>

namespace troupe {

struct process_stats {
  double cpu_seconds = 0; ///< of all threads, in user and system mode
  std::uint64_t threads = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t resident_bytes = 0;
  std::uint64_t open_files = 0;
  std::uint64_t open_files_max = 0; ///< the soft limit

  friend bool operator==(const process_stats&, const process_stats&) = default;
};

/// Parses /proc/self/stat (proc(5)), which knows nothing of open files. `ticks`: clock ticks in a second;
/// `page_bytes`: size of a page. corrupt: the text is no such file.
result<process_stats> parse_process_stats(std::string_view text, std::uint64_t ticks,
                                          std::uint64_t page_bytes);

/// Reads the numbers of this process from /proc, which takes about a millisecond with thousands of open
/// files. Errors are those of reading and parsing.
result<process_stats> read_process_stats();

} // namespace troupe
