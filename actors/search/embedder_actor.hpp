#pragma once

// The actor that has values embedded. Each of its two jobs is a class: on the leader, background_embedding
// embeds the committed values that have no vector yet; on every node, write_embedding embeds the writes that
// ask for it before they are proposed.
//
// Each named model has a further embedder for its stored values, so that no model waits for another.

#include "actors/messages/embedder_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/search/embedder_options.hpp"

#include <caf/all.hpp>

#include <memory>

namespace troupe {

class embedder_parts;

struct embedder_state {
  static inline const char* name = "embedder";
  std::shared_ptr<embedder_parts> parts;
};
using embedder_pointer = embedder_actor::stateful_pointer<embedder_state>;

/// `foreground` and `background` are null unless this node makes the vectors of the options' model.
embedder_actor::behavior_type embedder_behavior(embedder_pointer self, embedder_options options,
                                                caf::strong_actor_ptr raft, storage_actor storage,
                                                embed_worker_actor foreground, embed_worker_actor background);

} // namespace troupe
