#pragma once

// Messages of the indexer, which follows the key space and answers searches from this node's own index. They
// stay within a node.

#include "base/deadline.hpp"
#include "messages/local_message.hpp"
#include "messages/requests.hpp"
#include "messages/tick.hpp"
#include "search/engine/part_set.hpp"
#include "storage/state/access_table.hpp"

#include <caf/typed_actor.hpp>

#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <vector>

namespace troupe {

/// A search with the address for its answer.
struct routed_search {
  answer_sink_actor sink;
  std::uint64_t id = 0; ///< the request id that the client chose
  search_request request;
  deadline due;
  principal caller = {};
  std::optional<collections_request> listing = {}; ///< answered in place of `request`, and as fresh
  bool is_probe = false;      ///< It only asks whether this node is ready, and so waits for no backlog.
  bool may_lag = false;       ///< After half of its time, this probe no longer waits for its read index.
  bool lacks_vectors = false; ///< it has waited for them in vain, and falls back to words
};

/// Searches that have to see everything applied up to `index`. The indexer keeps them until its index has
/// reached it.
struct search_batch {
  index_t index;
  std::vector<routed_search> searches;
  storage::access_table access = {}; ///< that let them in; the index may be behind it
};

/// From the indexer to itself: do the next steps of indexing, and of the background work of the indexes.
struct merge_index {};

/// A search worker or the saver has used up its turn, and waits for the answer. False, or a broken promise:
/// it must give up its job without reading the index again.
struct turn_request {
  std::uint64_t reader = 0; ///< from its job
  std::shared_ptr<std::promise<bool>> answer;
  std::optional<search::part_set> parts = {}; ///< that the saver reads from now on
};

/// From the indexer to the Raft actor, for status reports.
struct search_report {
  search_status status;
};

/// From the indexer to the Raft actor, whenever it changes: the keys of which many changes wait to be
/// indexed.
struct index_congestion {
  key_ranges keys;
};

using indexer_actor = caf::typed_actor<
    // from raft; answers go to the sinks
    caf::reacts_to<search_batch>,
    // from itself
    caf::reacts_to<merge_index>,
    // from search workers and the saver
    caf::reacts_to<turn_request>,
    // from the ticker: deadlines of pending searches, reports, retries of the start
    caf::reacts_to<tick>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::search_batch)
TROUPE_LOCAL_MESSAGE(troupe::merge_index)
TROUPE_LOCAL_MESSAGE(troupe::turn_request)
TROUPE_LOCAL_MESSAGE(troupe::search_report)
TROUPE_LOCAL_MESSAGE(troupe::index_congestion)
