#pragma once

// Runs a command only for as long as a lease lasts. A second process, the guard, stands between this one and
// the command. It ends the command and all that it has started also if this process is killed or paused.

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

namespace troupe::client {

/// From now on, signals such as SIGTERM no longer end this process, and are passed on to a command.
void catch_signals();
/// Returns the last caught signal that asks to end, or 0.
int ending_signal();

struct guarded_command {
  std::vector<std::string> words;
  /// Is called in the new process before the command is executed.
  std::function<void()> prepare;
  /// Is called there if the command cannot be executed, and in this process if there is no new one.
  std::function<void(std::error_code)> report_failure;
  /// Returns how long the lease certainly lasts. It is called a hundred times a second.
  std::function<std::chrono::milliseconds()> time_left;
  /// With so little time left, the command gets SIGTERM, and SIGKILL so much later.
  std::chrono::milliseconds grace{};
};

/// Returns the exit code as a shell would, or nothing if the command was ended because its time was over.
std::optional<int> run_guarded(const guarded_command& command);

} // namespace troupe::client
