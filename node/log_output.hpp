#pragma once

// Where the log of the process goes: standard error, or a file.

#include "config/config.hpp"
#include "node/log_writer.hpp"

#include <functional>

namespace prometheus {
class Registry;
}

namespace troupe {

/// Sends what spdlog::info() and its like say to this place. errc::invalid_argument, with the reason, if
/// the file cannot be opened.
result<std::shared_ptr<log_writer>> open_log(const config::log_settings& settings);

/// Registers the counters of lost lines, and returns what brings them up to date.
std::function<void()> log_metrics(const std::shared_ptr<log_writer>& log, prometheus::Registry& registry);

} // namespace troupe
