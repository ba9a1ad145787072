#pragma once

// The embedder. On the leader it sets the cluster's embedding model and embeds the committed values that have
// no vector yet: oldest first, one batch at a time, proposed through the log as stored embeddings. The list
// of these values is replicated state, so a new leader continues where the old one stopped. On every node the
// embedder embeds the writes that ask for it before they are proposed (embedder_sync.cpp).
//
// Each named model has a further embedder for its stored values, so that no model waits for another.

#include "actors/answer_collector.hpp"
#include "actors/messages/embedder_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/search/embedding_pace.hpp"
#include "actors/search/model_keeper.hpp"
#include "actors/search/suspect_values.hpp"
#include "actors/search/sync_budget.hpp"
#include "actors/search/unstored_embeddings.hpp"
#include "search/engine/engine.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>

namespace troupe {

struct embedder_state {
  static inline const char* name = "embedder";

  embedder_options options;
  caf::strong_actor_ptr raft;
  storage_actor storage;
  embed_worker_actor background; ///< for stored values

  bool leads = false;
  /// Counts changes of leadership and failed batches; answers of an earlier epoch are ignored.
  std::uint64_t epoch = 0;
  bool busy = false;          ///< a batch is being embedded or proposed
  std::uint64_t proposed = 0; ///< id of the open request; 0: none
  std::uint64_t last_request = 0;
  model_keeper model{options};
  embedding_pace pace{options};
  suspect_values suspects;
  unstored_embeddings unstored;

  sync_budget sync{options};
  answer_collector answers;
};
using embedder_pointer = embedder_actor::stateful_pointer<embedder_state>;

/// `foreground` and `background` are null unless this node makes the vectors of the options' model.
embedder_actor::behavior_type embedder_behavior(embedder_pointer self, embedder_options options,
                                                caf::strong_actor_ptr raft, storage_actor storage,
                                                embed_worker_actor foreground, embed_worker_actor background);

/// Embeds the values of the writes, adds the stored embeddings to the commands and sends them to the Raft
/// actor, which answers the sink.
void embed_and_write(embedder_pointer self, embed_writes& batch, const answer_sink_actor& sink);

/// The operation that stores the result of an attempt. Precondition: the result is not `unavailable`.
put_embedding_operation embedding_of(std::string key, revision_t mod_revision, model_id model,
                                     const embedding_attempt& a);

} // namespace troupe
