#pragma once

// Writes the log on a thread of its own, so that a pipe that nobody reads, or a file system that hangs,
// cannot stop the node. Any thread may call it.

#include "base/result.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <string>

namespace troupe {

class log_writer {
public:
  /// Of the lines that wait. Audit lines have more room, so that they are the last to be lost.
  static constexpr std::size_t bytes_max = std::size_t{1} << 20;
  static constexpr std::size_t audit_bytes_max = std::size_t{4} << 20;
  /// Callers wait for their lines, which then survive a crash, but together only this long in a second.
  static constexpr std::chrono::milliseconds patience{50};

  /// An empty `file` is standard error. The thread runs until the process ends.
  static result<std::shared_ptr<log_writer>> start(const std::string& file);

  void add(std::string text, bool is_audit);
  /// Opens the file anew, after log rotation has renamed it. If that fails, the log stays in the old file and
  /// says so.
  void reopen();
  /// Waits for all lines, for at most a second.
  void drain();

  std::uint64_t lost_lines() const { return lost_; } ///< without those of the audit log
  std::uint64_t lost_audit_lines() const { return lost_audit_; }

private:
  using clock = std::chrono::steady_clock;
  struct line {
    std::string text;
    bool is_audit = false;
  };

  void run();
  void switch_file();

  std::string file_;
  int descriptor_ = -1; ///< for the thread
  std::atomic<std::uint64_t> lost_ = 0;
  std::atomic<std::uint64_t> lost_audit_ = 0;

  std::mutex mutex_; ///< for the rest
  std::condition_variable changed_;
  std::deque<line> lines_; ///< the first one is being written
  std::size_t bytes_ = 0;
  bool reopens_ = false;
  bool is_behind_ = false; ///< a wait has failed, and lines_ has not been empty since
  clock::duration patience_left_{};
  clock::time_point patient_again_;
};

} // namespace troupe
