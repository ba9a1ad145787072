#pragma once

// The longest turn of each actor, at /metrics.

#include "messages/turn_times.hpp"

#include <functional>
#include <memory>

namespace prometheus {
class Registry;
}

namespace troupe {

/// Registers the metric, and returns the function that brings it up to date.
std::function<void()> turn_metrics(std::shared_ptr<turn_times> turns, prometheus::Registry& registry);

} // namespace troupe
