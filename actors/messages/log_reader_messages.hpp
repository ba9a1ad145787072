#pragma once

// Messages of the log reader, which reads old entries on its own thread so that a lagging follower never
// delays writes. Local only.

#include "raft/output.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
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

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::raft::load_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::entries_loaded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::verify_log_part)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troupe::log_damaged)
