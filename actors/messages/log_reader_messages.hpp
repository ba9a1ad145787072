#pragma once

// Messages of the log reader, which reads old entries on its own thread so that a lagging follower never
// delays writes. Local only.

#include "messages/local_message.hpp"
#include "raft/output.hpp"

#include <caf/typed_actor.hpp>

#include <vector>

namespace troupe {

struct entries_loaded {
  raft::load_request request;
  bool found = false; ///< false: the entries are no longer in the log
  std::vector<entry> entries;
};

/// Verifies the next part of the log, in an endless round.
struct verify_log_part {
  std::size_t bytes = 0;
};
struct log_damaged {
  std::uint64_t segment = 0; ///< its sequence number
};

using log_reader_actor = caf::typed_actor<
    // from raft; answered by entries_loaded
    caf::reacts_to<raft::load_request>,
    // from raft; answered by log_damaged if it is
    caf::reacts_to<verify_log_part>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::raft::load_request)
TROUPE_LOCAL_MESSAGE(troupe::entries_loaded)
TROUPE_LOCAL_MESSAGE(troupe::verify_log_part)
TROUPE_LOCAL_MESSAGE(troupe::log_damaged)
