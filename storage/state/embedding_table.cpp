#include "storage/state/embedding_table.hpp"

#include "command/vectors.hpp"
#include "storage/state/key_space_key.hpp"

#include <absl/container/btree_set.h>

#include <algorithm>

namespace troupe::storage {

namespace {

constexpr std::uint64_t embedding_charge = 64;

struct embedding_slot {
  compact_key key;
  mutable stored_embedding what; ///< not part of the order
  /// It belongs to the values from this revision to what.mod_revision.
  revision_t since = what.mod_revision;

  bool belongs_to(revision_t value) const { return since <= value && value <= what.mod_revision; }
};

struct compare_embeddings {
  using is_transparent = void;

  template <class A, class B>
  absl::weak_ordering operator()(const A& a, const B& b) const {
    return compare_keys{}(key(a), key(b));
  }

private:
  static const compact_key& key(const embedding_slot& s) { return s.key; }
  static const key_probe& key(const key_probe& p) { return p; }
};

/// A value that waits for the embedder.
struct pending_slot {
  revision_t mod_revision;
  compact_key key;
};
struct pending_probe {
  revision_t mod_revision;
  std::string_view key;
};

struct compare_pending {
  using is_transparent = void;

  template <class A, class B>
  bool operator()(const A& a, const B& b) const {
    if (a.mod_revision != b.mod_revision) return a.mod_revision < b.mod_revision;
    return view(a) < view(b);
  }

private:
  static std::string_view view(const pending_slot& s) { return s.key.view(); }
  static std::string_view view(const pending_probe& p) { return p.key; }
};

bool embedded(embedding_outcome o) {
  return o == embedding_outcome::embedded;
}

std::uint64_t count_failed(const stored_embedding& e) {
  return e.outcome == embedding_outcome::failed ? 1 : 0;
}

} // namespace

struct embedding_table::content {
  absl::btree_set<embedding_slot, compare_embeddings> stored;
  absl::btree_multiset<embedding_slot, compare_embeddings>
      retired; ///< for read views, oldest first; not in bytes()
  absl::btree_set<pending_slot, compare_pending> pending;
  std::uint64_t failed = 0; ///< of `stored`
};

embedding_table::embedding_table() : content_(std::make_unique<content>()) {}
embedding_table::~embedding_table() = default;

std::uint64_t embedding_table::charge(const stored_embedding& e) const {
  return embedding_charge + e.vectors.size();
}

void embedding_table::set(model_id id, embedding_model model, const key_space& keys) {
  if (model == state_.model) return;
  state_ = {id, std::move(model)};
  dropped_.push_back(std::exchange(content_, std::make_unique<content>()));
  if (!nodes_make_vectors()) return;
  std::vector<pending_slot> all;
  all.reserve(keys.keys());
  for (history_position at; !at.done;)
    keys.walk(at, keys.revision(), keys.revision(), [&](std::string_view key, const version& v) {
      if (collections_.embeds(key)) all.push_back({v.mod_revision, compact_key{key}});
      return true;
    });
  std::sort(all.begin(), all.end(), compare_pending{});
  auto& pending = content_->pending;
  for (auto& slot : all)
    pending.insert(pending.end(), std::move(slot));
}

outcome embedding_table::change_collections(const collection_change& change, index_t entry,
                                            const key_space& keys) {
  std::vector<std::string> prefixes;
  const auto code = collections_.apply(change, entry, prefixes);
  if (nodes_make_vectors())
    for (const auto& prefix : prefixes)
      embed_anew(prefix, keys);
  return code;
}

void embedding_table::embed_anew(const std::string& prefix, const key_space& keys) {
  range_query page;
  page.start = prefix;
  page.end = prefix_end(prefix);
  page.keys_only = true;
  for (;;) {
    const auto found = keys.range(page, keys.revision());
    for (const auto& item : found.items) {
      forget(item.key, item.mod_revision, keys);
      add_pending(item.key, item.mod_revision);
    }
    if (!found.more) return;
    page.start = found.items.back().key + '\0';
  }
}

bool embedding_table::accepts(std::string_view key, model_id named) const {
  // A vector without a model id comes from a client. It must not be stored for a model whose vectors the
  // cluster makes.
  if (!named) return state_.model.provider == embedding_provider::client;
  if (!nodes_make_vectors() || !collections_.version()) return named == state_.id;
  return collections_.embeds(key) &&
         named.value >= std::max(state_.id.value, collections_.embedded_since(key).value) &&
         named.value <= std::max(state_.id.value, collections_.version().value);
}

bool embedding_table::free_some(std::size_t work, const key_space& keys) {
  const auto free_all = [&work](auto& slots) {
    for (auto place = slots.begin(); place != slots.end() && work > 0; --work)
      place = slots.erase(place);
    return slots.empty();
  };
  if (keys.read_views() == 0 && !free_all(content_->retired)) return true;
  while (!dropped_.empty()) {
    auto& stored = dropped_.back()->stored;
    for (auto place = stored.begin(); place != stored.end(); place = stored.erase(place)) {
      if (work-- == 0) return true;
      bytes_ -= charge(place->what);
    }
    if (!free_all(dropped_.back()->pending) || !free_all(dropped_.back()->retired)) return true;
    dropped_.pop_back();
  }
  return false;
}

void embedding_table::forget(std::string_view key, revision_t mod_revision, const key_space& keys) {
  if (nodes_make_vectors()) {
    auto waiting = content_->pending.find(pending_probe{mod_revision, key});
    if (waiting != content_->pending.end()) {
      content_->pending.erase(waiting);
      return;
    }
  }
  auto place = content_->stored.find(key_probe{key});
  if (place == content_->stored.end()) return;
  bytes_ -= charge(place->what);
  content_->failed -= count_failed(place->what);
  if (!nodes_make_vectors() && keys.read_views() > 0 && place->since <= keys.last_read_view()) {
    // The transaction that drops it may have carried it over first, to a revision that later views see.
    place->what.mod_revision = std::min(place->what.mod_revision, keys.last_read_view());
    // A client may replace the vector of one value any number of times: the last one is enough.
    const auto [first, end] = content_->retired.equal_range(key_probe{key});
    if (first != end && std::prev(end)->since == place->since)
      std::prev(end)->what = place->what;
    else
      content_->retired.insert(end, embedding_slot{compact_key{key}, place->what, place->since});
  }
  content_->stored.erase(place);
}

bool embedding_table::carry_over(std::string_view key, revision_t mod_revision) {
  auto place = content_->stored.find(key_probe{key});
  if (place == content_->stored.end()) return false;
  place->what.mod_revision = mod_revision;
  return true;
}

void embedding_table::add_pending(std::string_view key, revision_t mod_revision) {
  if (!collections_.empty() && !collections_.embeds(key)) return;
  auto& pending = content_->pending;
  // A new value usually has the largest revision.
  pending.insert(pending.end(), pending_slot{mod_revision, compact_key{key}});
}

bool embedding_table::put_embedding(std::string_view key, revision_t mod_revision, embedding_outcome outcome,
                                    blob vectors) {
  bool valid = !embedded(outcome) || valid_vectors(vectors.loaded().view(), state_.model.dimension);
  stored_embedding made{mod_revision, valid ? outcome : embedding_outcome::failed,
                        valid && embedded(outcome) ? std::move(vectors) : blob{}};
  const key_probe probe{key};
  auto& stored = content_->stored;
  auto place = stored.lower_bound(probe);
  if (place == stored.end() || compare_embeddings{}(*place, probe) != 0) {
    if (nodes_make_vectors()) content_->pending.erase(pending_probe{mod_revision, key});
    bytes_ += charge(made);
    content_->failed += count_failed(made);
    stored.insert(place, embedding_slot{compact_key{key}, std::move(made)});
  } else if (embedded(made.outcome) && !embedded(place->what.outcome)) {
    bytes_ += charge(made) - charge(place->what);
    content_->failed -= count_failed(place->what);
    place->what = std::move(made);
  }
  return valid;
}

void embedding_table::retry() {
  ++retries_;
  if (!nodes_make_vectors()) return;
  absl::erase_if(content_->stored, [this](const embedding_slot& slot) {
    if (embedded(slot.what.outcome)) return false;
    add_pending(slot.key.view(), slot.what.mod_revision);
    bytes_ -= charge(slot.what);
    return true;
  });
  content_->failed = 0;
}

const stored_embedding* embedding_table::find(std::string_view key, revision_t mod_revision) const {
  auto place = content_->stored.find(key_probe{key});
  return place != content_->stored.end() && place->belongs_to(mod_revision) ? &place->what : nullptr;
}

const stored_embedding* embedding_table::find_for_view(std::string_view key, revision_t mod_revision) const {
  if (const auto* stored = find(key, mod_revision)) return stored;
  for (auto [first, slot] = content_->retired.equal_range(key_probe{key}); slot != first;)
    if ((--slot)->belongs_to(mod_revision)) return &slot->what;
  return nullptr;
}

revision_t embedding_table::vector_revision(revision_t newest) const {
  auto& pending = content_->pending;
  return pending.empty() ? newest : pending.begin()->mod_revision - 1;
}

std::uint64_t embedding_table::pending() const {
  return content_->pending.size();
}

std::uint64_t embedding_table::failed() const {
  return nodes_make_vectors() ? content_->failed : 0;
}

void embedding_table::walk_pending(revision_t after, std::string_view key,
                                   const pending_visitor& visit) const {
  auto place = content_->pending.upper_bound(pending_probe{after, key});
  while (place != content_->pending.end() && visit(place->key.view()))
    ++place;
}

result<void> embedding_table::load(embedding_state state, index_t applied) {
  if (!state.id || state.id.value > applied.value)
    return error{errc::corrupt, "a model that was not set by then"};
  state_ = std::move(state);
  return {};
}

result<void> embedding_table::load(std::string_view key, stored_embedding embedding) {
  if (!keeps_vectors()) return error{errc::corrupt, "a stored embedding without a model"};
  bool whole =
      embedded(embedding.outcome)
          ? embedding.vectors.is_handle() || valid_vectors(embedding.vectors.view(), state_.model.dimension)
          : embedding.vectors.empty();
  if (!whole) return error{errc::corrupt, "vectors that do not fit the model"};
  auto& stored = content_->stored;
  bytes_ += charge(embedding);
  content_->failed += count_failed(embedding);
  stored.insert(stored.end(), embedding_slot{compact_key{key}, std::move(embedding)});
  return {};
}

} // namespace troupe::storage
