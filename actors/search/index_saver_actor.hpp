#pragma once

// Writes the text index or the vector graph to its file while searches go on, and loads the text index. It
// blocks on the disk, so it has a thread of its own. saved_indexes decides what it does.

#include "actors/search/indexer_actor.hpp"
#include "actors/search/turn_meter.hpp"
#include "search/engine/catalog_loader.hpp"

namespace troupe {

/// Asks the saver to write one index to its file. The text index is written in turns, between which the
/// indexer may change it. The vector graph of each collection takes one long turn.
struct save_index {
  std::uint64_t reader = 0; ///< the job's index_gate::reader, for turn_request
  std::shared_ptr<const search::catalog> index;
  search::index_kind of = search::index_kind::text;
  index_t applied;         ///< the log index that `index` has reached
  std::uint64_t bytes = 0; ///< about the size of the file, to make room for it
};

/// Asks the saver to fill a new catalog, which has these collections, from the saved text index.
struct load_text_index {
  std::uint64_t reader = 0;
  collection_table collections;
};

/// The saver's answer to both requests.
struct saver_job_end {
  bool gave_up = false;                                ///< the job was refused a turn, and is incomplete
  std::optional<error> failure = {};                   ///< why the file could not be written or read
  std::shared_ptr<search::catalog_loader> loaded = {}; ///< set after a successful load_text_index
};

using index_saver_actor = caf::typed_actor<
    // from the indexer
    caf::replies_to<save_index>::with<saver_job_end>, caf::replies_to<load_text_index>::with<saver_job_end>>;

struct index_saver_state {
  static inline const char* name = "index_saver";
  std::optional<turn_meter> meter;
};
using index_saver_pointer = index_saver_actor::stateful_pointer<index_saver_state>;

/// Returns the behavior of the saver, which asks `indexer` for its turns. If it meets an unreadable_value, it
/// has the supervisor stop the node. Precondition: the options have a file system.
index_saver_actor::behavior_type index_saver_behavior(index_saver_pointer self,
                                                      const std::shared_ptr<const indexer_options>& options,
                                                      const indexer_actor& indexer);

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::save_index)
TROUPE_LOCAL_MESSAGE(troupe::load_text_index)
TROUPE_LOCAL_MESSAGE(troupe::saver_job_end)
