#pragma once

// The actor that reads old log entries from disk, for lagging followers and for catching up after a start.
// Spawned detached, because it blocks in reads.

#include "actors/messages/log_reader_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "storage/log/log_reader.hpp"

#include <caf/all.hpp>

#include <memory>

namespace troupe {

struct log_reader_state {
  static inline const char* name = "log_reader";
};
using log_reader_pointer = log_reader_actor::stateful_pointer<log_reader_state>;

log_reader_actor::behavior_type log_reader_behavior(log_reader_pointer self,
                                                    std::shared_ptr<storage::log_reader> reader,
                                                    supervisor_actor supervisor);

} // namespace troupe
