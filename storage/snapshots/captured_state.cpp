#include "storage/snapshots/captured_state.hpp"

#include "base/assert.hpp"

namespace troupe::storage {

captured_state::captured_state(const state_parts& m)
    : keys(m.keys), floor(keys->open_read_view()), embedding(m.embedding), model(embedding->state()),
      sessions(m.sessions.capture()), idempotency(m.idempotency.capture()),
      proposers(m.proposers.windows().begin(), m.proposers.windows().end()), access(m.access),
      collections(embedding->collections()), compacted_by_client(m.compacted_by_client),
      deletions(keys->deletions().unknown_until()), values(m.values) {
  for (const auto& [id, lease] : keys->ends().leases())
    leases.push_back({id, lease.ttl_ms, lease.granted, lease.owner, lease.shared});
  state = {.meta = {m.index, m.term, m.members},
           .leader_time_ms = m.time_ms,
           .revision = keys->revision(),
           .compacted = keys->compacted(),
           .memory_alarm = m.memory_alarm,
           .level = m.level,
           .level_held = m.level_held,
           .proposals_forgotten = m.proposers.forgotten(),
           .archive = m.archive};
  state.version = state.version_of_content();
  oldest = state.compacted;
  readable = keys->oldest_readable();
  newest = certain = state.revision;
}

void captured_state::renumber(const renumbering& how) {
  TROUPE_ASSERT(how.revision > newest && how.index >= state.meta.index, "numbers never go back");
  oldest = readable = newest;
  certain = how.certain;
  state.meta.index = how.index;
  state.revision = state.compacted = how.revision;
  // No client has seen a state between the old revisions and the first new one, so it may watch from there.
  deletions = deletion_summary{how.revision - 1};
}

const stored_embedding* captured_state::embedding_of(std::string_view key, const version& v) const {
  const auto& then = collections.model_of(key, model.model);
  if (then.clients_make_vectors())
    if (const auto* dropped = embedding->find_dropped(key, v.mod_revision, state.meta.index, then.dimension))
      return dropped;
  const auto& now = embedding->model_of(key);
  const bool is_same = collections.version() == embedding->collections().version()
                           ? &then != &model.model || embedding->state().id == model.id
                           : keeps_client_vectors(then, now) ||
                                 (then == now && collections.embeds_like(embedding->collections(), key));
  return is_same ? embedding->find_for_view(key, v.mod_revision) : nullptr;
}

} // namespace troupe::storage
