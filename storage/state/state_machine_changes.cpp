// Changes of the key space for search indexes, and waiting values for the embedder.

#include "base/assert.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>
#include <utility>

namespace troupe::storage {

namespace {

/// Overhead of a waiting value, in addition to its key and value.
constexpr std::size_t item_cost = 128;

} // namespace

key_change state_parts::current(std::string_view key) const {
  key_change c;
  c.key = key;
  if (auto* v = keys->find(key)) {
    c.exists = true;
    c.value = v->value;
    c.type = v->type();
    c.mod_revision = v->mod_revision;
    if (auto* e = embedding->find(key, v->mod_revision)) c.embedding = *e;
  }
  return c;
}

key_change state_machine::current(std::string_view key) const {
  return parts_->current(key);
}

change_batch state_machine::changes_after(feed_position after, std::size_t changes_max,
                                          index_t settled) const {
  change_batch batch;
  auto& feed = parts_->feed;
  const bool skips = settled && settled == collections().version() && settled == feed.collections_version();
  batch.behind = after.index < (skips ? feed.indexed_floor() : feed.floor()) && changes_max != 0;
  batch.is_of_snapshot = batch.behind && after.index < feed.begin();
  batch.upto = after.index;
  batch.revision = revision();
  batch.vector_revision = vector_revision();
  batch.pending = pending_vectors();
  batch.failed = failed_vectors();
  batch.retries = parts_->embedding->retries();
  batch.embedding = embedding();
  batch.access = access();
  batch.collections = collections();
  if (collections().has_models()) batch.by_model = parts_->embedding->vector_revision_by_model();
  if (after.index > applied()) return batch;
  batch.complete = true;
  batch.upto = applied();
  if (changes_max == 0 || batch.behind) return batch;
  // A place within an entry means nothing once the feed has dropped some changes of that entry.
  auto end = feed.first_after(after.index) +
             static_cast<std::ptrdiff_t>(after.index < feed.floor() ? 0 : after.changes);
  std::vector<std::string_view> changed;
  changed.reserve(std::min(changes_max, static_cast<std::size_t>(feed.end() - end)));
  for (; end != feed.end() && changed.size() < changes_max; ++end)
    if (!skips || !feed.unindexed().contains(end->key.view())) changed.push_back(end->key.view());
  batch.behind = end != feed.end() && end->index <= feed.floor();
  if (batch.behind) return batch;
  std::ranges::sort(changed);
  changed.erase(std::unique(changed.begin(), changed.end()), changed.end());
  batch.items.reserve(changed.size());
  for (const auto key : changed)
    batch.items.push_back(parts_->current(key));
  if (end != feed.end()) {
    batch.complete = false;
    batch.upto = end->index - 1;
    batch.changes_after_upto = static_cast<std::size_t>(end - feed.first_after(batch.upto));
  }
  batch.dropped = feed.drops_between(after.index, batch.upto);
  return batch;
}

scanned_values state_machine::scan(const key_ranges::range& keys, std::size_t bytes_max) const {
  range_query page;
  page.start = keys.start;
  page.end = keys.end;
  page.keys_only = true;
  const auto found = parts_->keys->range(page, revision());
  scanned_values out;
  std::size_t bytes = 0;
  for (const auto& item : found.items) {
    if (!out.items.empty() && bytes >= bytes_max) break;
    bytes += out.items.emplace_back(parts_->current(item.key)).cost();
  }
  if (found.more || out.items.size() < found.items.size()) out.next = out.items.back().key + '\0';
  return out;
}

const embedding_state& state_machine::embedding() const {
  return parts_->embedding->state();
}
const std::shared_ptr<const embedding_model>& state_machine::shared_model() const {
  return parts_->embedding->shared_model();
}
bool state_machine::has_embeddings() const {
  return parts_->embedding->bytes() > 0;
}
revision_t state_machine::vector_revision() const {
  return parts_->embedding->vector_revision(revision());
}
std::uint64_t state_machine::pending_vectors() const {
  return parts_->embedding->pending();
}
bool state_machine::has_pending_vectors(std::string_view alias) const {
  return parts_->embedding->has_pending(alias);
}
std::uint64_t state_machine::failed_vectors() const {
  return parts_->embedding->failed();
}

std::vector<key_value> state_machine::pending_after(revision_t after, std::string_view key,
                                                    std::size_t bytes_max, std::string_view alias) const {
  std::vector<key_value> found;
  std::size_t bytes = 0;
  parts_->embedding->walk_pending(alias, after, key, [&](std::string_view waiting) {
    auto* v = parts_->keys->find(waiting);
    TROUPE_ASSERT(v, "what waits for a vector is there");
    found.push_back({std::string(waiting), v->value.loaded(), v->type(), v->create_revision, v->mod_revision,
                     v->number()});
    bytes += waiting.size() + v->value.size() + item_cost;
    return bytes < bytes_max;
  });
  return found;
}

} // namespace troupe::storage
