#pragma once

// Commands that run until they are interrupted.

#include <functional>
#include <mutex>

namespace troupe::client {

/// From now on SIGINT and SIGTERM end the program with exit code 0, but only while nobody holds the returned
/// mutex, so that no line is printed half. A second signal ends it at once. Call it once, before other
/// threads exist. `last_act` runs just before that end, on another thread.
std::mutex& end_when_interrupted(std::function<void()> last_act = {});

} // namespace troupe::client
