#include "storage/state/embedding_table.hpp"

#include "base/assert.hpp"
#include "command/vectors.hpp"
#include "storage/state/btree_set.hpp"
#include "storage/state/key_space_key.hpp"
#include "storage/state/range_scan.hpp"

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

/// A retired embedding whose key got another model by this entry.
struct dropped_slot : embedding_slot {
  index_t entry;
  std::uint32_t dimension;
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

using pending_set = absl::btree_set<pending_slot, compare_pending>;
using pending_by_alias = std::map<std::string, pending_set, std::less<>>;

bool embedded(embedding_outcome o) {
  return o == embedding_outcome::embedded;
}

std::uint64_t count_failed(const stored_embedding& e, const embedding_model& model) {
  return e.outcome == embedding_outcome::failed && model.nodes_make_vectors() ? 1 : 0;
}

template <class Slots>
auto slots_with_prefix(Slots& slots, const std::string& prefix) {
  const auto end = prefix_end(prefix);
  return std::pair{slots.lower_bound(key_probe{prefix}),
                   end.empty() ? slots.end() : slots.lower_bound(key_probe{end})};
}

/// Calls is_last(key, mod_revision) for the keys with a prefix, and returns whether it was true for one.
template <class Visit>
bool any_key_with(const std::string& prefix, const key_space& keys, Visit is_last) {
  auto budget = scan_budget::unlimited();
  work_budget all;
  bool found = false;
  range_cursor{key_span::range(prefix, prefix_end(prefix)), keys.revision(), false}.advance(
      keys, budget, all, [&](std::string_view key, const version& v) {
        found = is_last(key, v.mod_revision);
        return !found;
      });
  return found;
}

} // namespace

struct embedding_table::content {
  absl::btree_set<embedding_slot, compare_embeddings> stored;
  absl::btree_multiset<embedding_slot, compare_embeddings>
      retired; ///< for read views, oldest first; not in bytes()
  absl::btree_multiset<dropped_slot, compare_embeddings> dropped; ///< likewise
  pending_by_alias pending;
  std::uint64_t failed = 0; ///< of `stored`
};

embedding_table::embedding_table() : content_(std::make_unique<content>()) {}
embedding_table::~embedding_table() = default;

std::uint64_t embedding_table::charge(const stored_embedding& e) const {
  return embedding_charge + e.vectors.size();
}

void embedding_table::set(model_id id, embedding_model model, const key_space& keys) {
  if (!model.alias.empty()) {
    for (const auto before = collections_; const auto& row : before.rows()) {
      if (!row->settings.model || row->settings.model->alias != model.alias || model.dimension == 0) continue;
      collection_change change{row->name, row->settings};
      change.settings->model = model;
      const auto code = replace_collection(change, index_t{id.value}, keys);
      TROUPE_ASSERT(code == outcome::applied, "only the model changes, and its charge stays");
    }
    return;
  }
  if (model == state_.model) return;
  const auto former = std::exchange(state_, {id, std::move(model)}).model;
  shared_model_ = std::make_shared<const embedding_model>(state_.model);
  auto& old = *dropped_.emplace_back(std::exchange(content_, std::make_unique<content>()));
  // Collections with a model of their own keep all that they have.
  std::swap(content_->dropped, old.dropped);
  std::swap(content_->pending, old.pending);
  old.pending.insert(content_->pending.extract(""));
  for (const auto& row : collections_.rows()) {
    if (!row->settings.model) continue;
    const auto take = [&](auto& from, auto& to) {
      const auto [first, end] = slots_with_prefix(from, row->settings.prefix);
      for (auto slot = first; slot != end; ++slot) {
        content_->failed += count_failed(slot->what, *row->settings.model);
        to.insert(to.end(), embedding_slot{compact_key{slot->key.view()}, slot->what, slot->since});
      }
      from.erase(first, end);
    };
    take(old.stored, content_->stored);
    take(old.retired, content_->retired);
  }
  // A snapshot that is being written needs them: whether a put is refused depends on a client's vector.
  if (former.clients_make_vectors() && keys.read_views() > 0) {
    const auto keep = [&](const embedding_slot& slot) {
      content_->dropped.insert(dropped_slot{
          {compact_key{slot.key.view()}, slot.what, slot.since}, index_t{id.value}, former.dimension});
    };
    std::ranges::for_each(old.retired, keep);
    std::ranges::for_each(old.stored, keep);
  }
  if (!state_.model.nodes_make_vectors()) return;
  std::vector<pending_slot> all;
  all.reserve(keys.keys());
  for (history_position at; !at.done;)
    keys.walk(at, keys.revision(), keys.revision(), [&](std::string_view key, const version& v) {
      if (awaited_model(key) == &state_.model) all.push_back({v.mod_revision, compact_key{key}});
      return true;
    });
  std::sort(all.begin(), all.end(), compare_pending{});
  auto& pending = content_->pending[""];
  for (auto& slot : all)
    pending.insert(pending.end(), std::move(slot));
}

outcome embedding_table::change_collections(collection_change change, index_t entry, const key_space& keys) {
  if (change.settings) {
    auto& model = change.settings->model;
    const auto* old = collections_.named(change.name);
    const auto had = old ? old->settings.model : std::nullopt;
    // Only the leader's configuration changes what an alias stands for.
    if (!model || (had && !had->alias.empty() && had->alias == model->alias)) model = had;
    if (model == embedding_model{}) model.reset();
    if (model && model->dimension == 0) return outcome::model_unknown;
  }
  return replace_collection(change, entry, keys);
}

outcome embedding_table::replace_collection(const collection_change& change, index_t entry,
                                            const key_space& keys) {
  const auto before = collections_;
  auto after = collections_;
  std::vector<std::string> prefixes;
  if (const auto code = after.apply(change, entry, prefixes); code != outcome::applied) return code;
  const bool has_models = before.has_models() || after.has_models();
  if (!has_models && !state_.model.nodes_make_vectors()) prefixes.clear();
  const auto model_before = [&](std::string_view key) -> auto& {
    return before.model_of(key, state_.model);
  };
  const auto stays = [&](std::string_view key) {
    return keeps_client_vectors(model_before(key), after.model_of(key, state_.model));
  };
  // By keys, because a node that has loaded a snapshot may have the vectors of later entries.
  const auto may_lose = [&](std::string_view key, revision_t) {
    return model_before(key).clients_make_vectors() && !stays(key);
  };
  for (const auto& prefix : prefixes)
    if (has_models && !change.drop_vectors && any_key_with(prefix, keys, may_lose))
      return outcome::drops_vectors;
  collections_ = after;
  for (const auto& prefix : prefixes) {
    const auto stored = slots_with_prefix(content_->stored, prefix);
    const bool was_not_embedded = before.of_key(prefix) != nullptr && !before.embeds(prefix);
    if (!was_not_embedded || stored.first != stored.second)
      any_key_with(prefix, keys, [&](std::string_view key, revision_t mod_revision) {
        if (!stays(key)) drop(key, mod_revision, model_before(key), keys);
        return false;
      });
    add_all_pending(prefix, keys);
  }
  // A later read view would take them for vectors of the new model.
  absl::erase_if(content_->retired, [&](const embedding_slot& slot) {
    const auto key = slot.key.view();
    if (stays(key)) return false;
    content_->dropped.insert(
        dropped_slot{{compact_key{key}, slot.what, slot.since}, entry, model_before(key).dimension});
    return true;
  });
  return outcome::applied;
}

bool embedding_table::accepts(std::string_view key, model_id named) const {
  const auto& model = model_of(key);
  // A vector without a model id comes from a client. It must not be stored for a model whose vectors the
  // cluster makes.
  if (!named) return model.clients_make_vectors();
  const auto id = &model == &state_.model ? state_.id : model_id{};
  if (!model.nodes_make_vectors()) return model.clients_make_vectors() && named == id;
  return collections_.embeds(key) &&
         named.value >= std::max(id.value, collections_.embedded_since(key).value) &&
         named <= embedded_by(state_.id, collections_);
}

bool embedding_table::free_some(std::size_t work, const key_space& keys) {
  const auto free_all = [&work](auto& slots) {
    for (auto place = slots.begin(); place != slots.end() && work > 0; --work)
      place = slots.erase(place);
    return slots.empty();
  };
  if (keys.read_views() == 0 && !(free_all(content_->retired) && free_all(content_->dropped))) return true;
  while (!dropped_.empty()) {
    auto& stored = dropped_.back()->stored;
    for (auto place = stored.begin(); place != stored.end(); place = stored.erase(place)) {
      if (work-- == 0) return true;
      bytes_ -= charge(place->what);
    }
    if (!free_all(dropped_.back()->pending[""]) || !free_all(dropped_.back()->retired)) return true;
    dropped_.pop_back();
  }
  return false;
}

void embedding_table::forget(std::string_view key, revision_t mod_revision, const key_space& keys) {
  drop(key, mod_revision, model_of(key), keys);
}

void embedding_table::drop(std::string_view key, revision_t mod_revision, const embedding_model& model,
                           const key_space& keys) {
  if (model.nodes_make_vectors() &&
      content_->pending[model.alias].erase(pending_probe{mod_revision, key}) > 0)
    return;
  auto place = content_->stored.find(key_probe{key});
  if (place == content_->stored.end()) return;
  bytes_ -= charge(place->what);
  content_->failed -= count_failed(place->what, model);
  if (model.clients_make_vectors() && keys.read_views() > 0 && place->since <= keys.last_read_view()) {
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

const embedding_model* embedding_table::awaited_model(std::string_view key) const {
  if (collections_.empty()) return state_.model.nodes_make_vectors() ? &state_.model : nullptr;
  const auto policy = collections_.policy_of(key);
  const auto& model = policy.model(state_.model);
  return model.nodes_make_vectors() && policy.has_vectors() ? &model : nullptr;
}

void embedding_table::add_pending(std::string_view key, revision_t mod_revision) {
  const auto* model = awaited_model(key);
  if (model == nullptr) return;
  auto& pending = content_->pending[model->alias];
  // A new value usually has the largest revision.
  pending.insert(pending.end(), pending_slot{mod_revision, compact_key{key}});
}

/// Neighbouring keys were often written together. Each of them then goes next to the one before it, which is
/// several times as fast as searching for its place.
void embedding_table::add_all_pending(const std::string& prefix, const key_space& keys) {
  const embedding_model* last_model = nullptr;
  pending_set* pending = nullptr;
  pending_set::iterator next;
  any_key_with(prefix, keys, [&](std::string_view key, revision_t mod_revision) {
    const auto* model = awaited_model(key);
    if (model == nullptr) return false;
    if (std::exchange(last_model, model) != model) {
      pending = &content_->pending[model->alias];
      next = pending->end();
    }
    next = std::next(pending->insert(next, pending_slot{mod_revision, compact_key{key}}));
    return false;
  });
}

bool embedding_table::put_embedding(std::string_view key, revision_t mod_revision, embedding_outcome outcome,
                                    blob vectors) {
  const auto& model = model_of(key);
  bool valid = !embedded(outcome) || valid_vectors(vectors.loaded().view(), model.dimension);
  stored_embedding made{mod_revision, valid ? outcome : embedding_outcome::failed,
                        valid && embedded(outcome) ? std::move(vectors) : blob{}};
  const key_probe probe{key};
  auto& stored = content_->stored;
  auto place = stored.lower_bound(probe);
  if (place == stored.end() || compare_embeddings{}(*place, probe) != 0) {
    if (model.nodes_make_vectors()) content_->pending[model.alias].erase(pending_probe{mod_revision, key});
    bytes_ += charge(made);
    content_->failed += count_failed(made, model);
    stored.insert(place, embedding_slot{compact_key{key}, std::move(made)});
  } else if (embedded(made.outcome) && !embedded(place->what.outcome)) {
    bytes_ += charge(made) - charge(place->what);
    content_->failed -= count_failed(place->what, model);
    place->what = std::move(made);
  }
  return valid;
}

void embedding_table::retry(bool also_cut) {
  ++retries_;
  absl::erase_if(content_->stored, [&](const embedding_slot& slot) {
    if (embedded(slot.what.outcome) && !also_cut) return false;
    const auto& model = model_of(slot.key.view());
    const auto cut_bytes = encoded_vectors_size(limits::few_passages_max, model.dimension);
    if (!model.nodes_make_vectors() || (embedded(slot.what.outcome) && slot.what.vectors.size() != cut_bytes))
      return false;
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

const stored_embedding* embedding_table::find_dropped(std::string_view key, revision_t mod_revision,
                                                      index_t view, std::uint32_t dimension) const {
  const dropped_slot* found = nullptr;
  for (auto [slot, end] = content_->dropped.equal_range(key_probe{key}); slot != end; ++slot)
    if (slot->entry > view && slot->dimension == dimension && slot->belongs_to(mod_revision) &&
        (!found || found->entry == slot->entry))
      found = &*slot;
  return found ? &found->what : nullptr;
}

revision_t embedding_table::vector_revision(revision_t newest) const {
  for (const auto& one : content_->pending)
    if (!one.second.empty()) newest = std::min(newest, one.second.begin()->mod_revision - 1);
  return newest;
}

vector_revisions embedding_table::vector_revision_by_model() const {
  vector_revisions out;
  for (const auto& [alias, values] : content_->pending)
    if (!values.empty()) out[alias] = values.begin()->mod_revision - 1;
  return out;
}

std::uint64_t embedding_table::pending() const {
  std::uint64_t sum = 0;
  for (const auto& one : content_->pending)
    sum += one.second.size();
  return sum;
}

bool embedding_table::has_pending(std::string_view alias) const {
  const auto found = content_->pending.find(alias);
  return found != content_->pending.end() && !found->second.empty();
}

std::uint64_t embedding_table::failed() const {
  return content_->failed;
}

void embedding_table::walk_pending(std::string_view alias, revision_t after, std::string_view key,
                                   const pending_visitor& visit) const {
  const auto found = content_->pending.find(alias);
  if (found == content_->pending.end()) return;
  auto place = found->second.upper_bound(pending_probe{after, key});
  while (place != found->second.end() && visit(place->key.view()))
    ++place;
}

result<void> embedding_table::load(embedding_state state, index_t applied) {
  if (!state.id || state.id.value > applied.value || !state.model.alias.empty())
    return error{errc::corrupt, "a model that was not set by then"};
  state_ = std::move(state);
  shared_model_ = std::make_shared<const embedding_model>(state_.model);
  return {};
}

result<void> embedding_table::load(std::string_view key, stored_embedding embedding) {
  const auto& model = model_of(key);
  if (model.provider == embedding_provider::none)
    return error{errc::corrupt, "a stored embedding without a model"};
  bool whole = embedded(embedding.outcome)
                   ? embedding.vectors.is_handle() || valid_vectors(embedding.vectors.view(), model.dimension)
                   : embedding.vectors.empty();
  if (!whole) return error{errc::corrupt, "vectors that do not fit the model"};
  auto& stored = content_->stored;
  bytes_ += charge(embedding);
  content_->failed += count_failed(embedding, model);
  stored.insert(stored.end(), embedding_slot{compact_key{key}, std::move(embedding)});
  return {};
}

} // namespace troupe::storage
