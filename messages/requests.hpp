#pragma once

// Messages between gateways or the client endpoint and the Raft actor of the same node. Local only: they are
// moved, never serialised. Requests and answers are sent in batches; the answer to one request never waits
// for another's.

#include "command/request.hpp"
#include "messages/local_message.hpp"

#include <caf/typed_actor.hpp>

#include <vector>

namespace troupe {

/// Requests of one sender. Each is answered exactly once, in any order, unless the node stops first; so
/// senders keep a deadline of their own.
struct request_batch {
  std::vector<request> requests;
};

struct answer_batch {
  std::vector<answer> answers;
};

/// Receives answers. Ignore answers with unknown request ids.
using answer_sink_actor = caf::typed_actor<caf::reacts_to<answer_batch>>;

/// Accepts requests and sends the answers to the sink that came with the batch.
using request_handler_actor = caf::typed_actor<caf::reacts_to<request_batch, answer_sink_actor>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::request_batch)
TROUPE_LOCAL_MESSAGE(troupe::answer_batch)
