#pragma once

// Commands that run until they are interrupted.

#include <mutex>

namespace troupe::client {

/// From now on SIGINT and SIGTERM end the program with exit code 0, but only while nobody holds the returned
/// mutex, so that no line is printed half. A second signal ends it at once. Call it once, before other
/// threads exist.
std::mutex& end_when_interrupted();

} // namespace troupe::client
