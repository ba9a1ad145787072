#pragma once

#include "messages/local_message.hpp"

#include <cstdint>

namespace troupe {

/// The only source of time for actors, sent by the ticker. Tests send it themselves to control time.
struct tick {
  std::int64_t steady_ms = 0; ///< monotonic clock; not comparable between processes
};

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::tick)
