#pragma once

// Messages of the watch hub, which answers the watches of this node's callers. They stay within a node.

#include "base/deadline.hpp"
#include "command/collection_table.hpp"
#include "messages/local_message.hpp"
#include "messages/requests.hpp"
#include "messages/tick.hpp"
#include "storage/state/change.hpp"

#include <caf/typed_actor.hpp>

#include <cstdint>
#include <optional>
#include <vector>

namespace troupe {

/// A watch with the address for its answer.
struct routed_watch {
  answer_sink_actor sink;
  std::uint64_t id = 0; ///< the request id that the client chose
  watch_request request;
  deadline due;
  principal caller = {};
  bool without_leader = false; ///< as in local_options
};

/// Says which hub answers a watch.
inline storage::watch_kind kind_of(const routed_watch& watch) {
  const bool is_plain = watch.request.filter.empty() && watch.caller.filter().empty();
  return is_plain ? storage::watch_kind::plain : storage::watch_kind::filtered;
}

/// Watches without `from` begin behind this log index. Sent without watches when the access table has
/// changed, and with `cut_off`.
struct watch_batch {
  index_t index;
  std::vector<routed_watch> watches;
  storage::access_table access = {};
  /// Set when this node has stopped learning of new writes: the answer to all watches that wait.
  std::optional<refusal> cut_off = std::nullopt;
  collection_table collections = {};
};

/// The next step for a watch that is behind.
struct catch_up_watch {};

using watch_hub_actor = caf::typed_actor<
    // from raft; answers go to the sinks
    caf::reacts_to<watch_batch>,
    // from itself
    caf::reacts_to<catch_up_watch>,
    // from the ticker: deadlines
    caf::reacts_to<tick>>;

/// To the Raft actor, when the hub has been spawned, and again when it was replaced.
struct watch_hub_ready {
  watch_hub_actor hub;
  storage::watch_kind kind = {};
};

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::watch_batch)
TROUPE_LOCAL_MESSAGE(troupe::catch_up_watch)
TROUPE_LOCAL_MESSAGE(troupe::watch_hub_ready)
