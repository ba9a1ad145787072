#include "search/engine/catalog.hpp"

#include "base/assert.hpp"
#include "base/fingerprint.hpp"
#include "command/query.hpp"
#include "search/engine/collection_indexing.hpp"
#include "search/engine/engine_indexes.hpp"
#include "search/engine/model_choice.hpp"
#include "search/model/similarity_floor.hpp"

#include <algorithm>
#include <utility>

namespace troupe::search {

namespace {

/// Documents that one merge_part() erases, which takes a few milliseconds.
constexpr std::size_t erased_at_once = 1'000;
/// A new engine takes over when no more of its vectors are compared one by one.
constexpr std::size_t unlinked_at_takeover = 2'000;

/// Whether none is left of the documents of the last prefix that another part has taken over.
bool has_erased_foreign(const catalog_part& in) {
  return !in.foreign.empty() && !in.index->has_any(key_ranges{{in.foreign.back()}});
}

void note_work(catalog_part& in) {
  in.has_work = in.index.has_value();
}

result<engine> make_engine(engine_settings settings, shared_analyzers& analyzers) {
  if (!settings.text) return engine::make(std::move(settings));
  auto words = analyzers.of(settings.text->words);
  return words ? engine::make(std::move(settings), *std::move(words)) : words.error();
}

} // namespace

const std::string& catalog_part::name() const {
  static const std::string outside;
  return of ? of->settings.prefix : outside;
}

result<catalog> catalog::make(engine_settings settings) {
  shared_analyzers words;
  auto rest = make_engine(settings, words);
  if (!rest) return rest.error();
  return catalog{std::move(settings), *std::move(rest), std::move(words)};
}

catalog::catalog(engine_settings settings, engine rest, shared_analyzers words)
    : settings_(std::move(settings)), analyzers_(std::move(words)), rest_{nullptr, std::move(rest)} {}

const catalog_part& catalog::owner_of(std::string_view key) const {
  return parts_.empty() || is_synonyms(key) ? rest_ : part_around(key);
}

const catalog_part& catalog::part_around(std::string_view key) const {
  for (;;) {
    const auto after = parts_.upper_bound(key);
    if (after == parts_.begin()) return rest_;
    const auto& [prefix, before] = *std::prev(after);
    if (key.starts_with(prefix)) return before;
    // Only a prefix of both can still be one of the key.
    key = {key.begin(), std::mismatch(key.begin(), key.end(), prefix.begin(), prefix.end()).first};
  }
}

std::optional<engine>& catalog::owner_to_change(std::string_view key) {
  auto& owner = const_cast<catalog_part&>(owner_of(key));
  note_work(owner);
  return owner.index;
}

engine* catalog::engine_to_change(const std::optional<std::string>& prefix) {
  const auto found = prefix ? parts_.find(*prefix) : parts_.end();
  auto* in = !prefix ? &rest_ : found != parts_.end() ? &found->second : nullptr;
  if (in == nullptr || !in->index) return nullptr;
  note_work(*in);
  return &*in->index;
}

void catalog::note_left_out(std::string_view key, bool is_left_out) {
  auto& keys = const_cast<catalog_part&>(part_around(key)).left_out;
  if (is_left_out)
    keys.emplace(key);
  else if (const auto found = keys.find(key); found != keys.end())
    keys.erase(found);
}

const catalog_part* catalog::filled_with(std::string_view key) const {
  if (!rebuild_ || !key.starts_with(rebuild_->at.prefix) || is_synonyms(key)) return nullptr;
  if (!rebuild_->built) return table_.of_key(key) ? nullptr : &rest_;
  return &*rebuild_->built;
}

engine* catalog::filled_to_change(std::string_view key) {
  auto* filled = const_cast<catalog_part*>(filled_with(key));
  if (filled == nullptr) return nullptr;
  note_work(*filled);
  return &*filled->index;
}

std::vector<const catalog_part*> catalog::parts_with(const key_ranges& keys) const {
  const auto is_within_a_part = [this](const key_ranges::range& range) {
    const auto& around = part_around(range.start);
    return around.of && range.has_prefix(around.name());
  };
  std::vector<const catalog_part*> found;
  if (!std::ranges::all_of(keys.ranges(), is_within_a_part)) found.push_back(&rest_);
  if (!settled_) {
    for (const auto& [prefix, one] : parts_)
      if (keys.overlaps(prefix, prefix_end(prefix))) found.push_back(&one);
    return found;
  }
  for (const auto& range : keys.ranges()) {
    auto next = parts_.upper_bound(range.start);
    if (next != parts_.begin() && range.start.starts_with(std::prev(next)->first)) --next;
    for (; next != parts_.end() && (range.end.empty() || next->first < range.end); ++next)
      if (found.empty() || found.back() != &next->second) found.push_back(&next->second);
  }
  return found;
}

part_set catalog::parts_changed_by(const std::string& prefix) const {
  part_set changed{prefix};
  if (prefix.empty()) changed.add(part_around(settings_.scope.synonyms_key).name());
  if (settled_) return changed;
  if (!prefix.empty())
    for (const auto* one : parts_with(key_ranges{{prefix}}))
      changed.add(one->name());
  else
    for (const auto& one : parts_)
      if (!is_wanted(one.first) || is_wanted(prefix)) changed.add(one.first);
  return changed;
}

std::vector<const catalog_part*> catalog::parts_that_know(const key_ranges& keys) const {
  auto found = parts_with(keys);
  if (rebuild_ && keys.overlaps(rebuild_->at.prefix, prefix_end(rebuild_->at.prefix)))
    found.push_back(rebuild_->built ? &*rebuild_->built : &rest_);
  return found;
}

std::vector<std::string> catalog::first_keys(const key_ranges::range& keys, std::size_t most) const {
  const auto wanted = key_ranges::union_of({keys});
  std::vector<std::string> found;
  for (const auto* one : parts_that_know(wanted)) {
    TROUPE_ASSERT(!one->is_lent, "another thread is changing these keys");
    if (one->index) {
      const auto& docs = one->index->indexes().docs;
      for (const auto d : docs.first_with_keys(wanted, most))
        found.emplace_back(docs.at(d).key);
    }
    auto next = one->left_out.lower_bound(keys.start);
    for (std::size_t taken = 0; taken < most && next != one->left_out.end() && wanted.contains(*next);
         ++taken)
      found.push_back(*next++);
  }
  std::ranges::sort(found);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  found.resize(std::min(found.size(), most));
  return found;
}

std::optional<vector_settings> catalog::graph_for(const embedding_model& model) const {
  if (!graph_ || model.provider == embedding_provider::none) return std::nullopt;
  auto settings = *graph_;
  settings.dimension = model.dimension;
  settings.distance = model.metric;
  settings.unrelated_is_zero = unrelated_is_zero(model);
  return settings;
}

catalog_part catalog::make_part(const collection_table::row& of) {
  const auto policy = policy_in(of.get());
  const auto& own = policy.analysis();
  if (!policy.is_indexed()) return {of, std::nullopt};
  auto settings = engine_settings_for(own, settings_);
  if (own.model) settings.vectors = graph_for(*own.model);
  auto made = make_engine(std::move(settings), analyzers_);
  TROUPE_ASSERT(made.has_value(),
                "the settings were checked, and libstemmer has the languages of collections");
  made->configure(of);
  return {of, *std::move(made)};
}

bool catalog::has_parts_within(const std::string& prefix) const {
  const auto next = parts_.upper_bound(prefix);
  return next != parts_.end() && next->first.starts_with(prefix);
}

bool catalog::is_built(const collection& wanted) const {
  const auto found = parts_.find(wanted.settings.prefix);
  return found != parts_.end() && indexed_alike(*found->second.of, wanted) &&
         !has_parts_within(found->first) &&
         (!found->second.index || is_enough_for(wanted.settings, *found->second.index, settings_));
}

bool catalog::is_wanted(const std::string& prefix) const {
  const auto* found = table_.of_key(prefix);
  return found && found->settings.prefix == prefix;
}

std::vector<collection_table::row> catalog::collections_at(const std::string& prefix) const {
  std::vector<collection_table::row> found;
  for (const auto& row : table_.rows())
    if (row->settings.prefix.starts_with(prefix) || prefix.starts_with(row->settings.prefix))
      found.push_back(row);
  return found;
}

void catalog::use(const collection_table& collections) {
  if (collections.version() == table_.version()) return;
  table_ = collections;
  check_rebuild();
  for (const auto& row : table_.rows()) {
    const auto& prefix = row->settings.prefix;
    if (const auto found = parts_.find(prefix);
        found != parts_.end() && indexed_alike(*found->second.of, *row)) {
      auto& built = found->second;
      if (std::exchange(built.of, row) != row && built.index) built.index->configure(row);
    }
    if (is_built(*row)) continue;
    const auto& former = part_around(prefix);
    const bool is_empty =
        former.index && !has_parts_within(prefix) && !former.index->has_any(key_ranges{{prefix}});
    if (is_empty || !row->settings.index) install(make_part(row));
  }
  plan();
}

void catalog::check_rebuild() {
  if (!rebuild_) return;
  const auto now = collections_at(rebuild_->at.prefix);
  if (auto& built = rebuild_->built) {
    if (now.size() != 1 || !indexed_alike(*built->of, *now.front()) ||
        !is_enough_for(now.front()->settings, *built->index, settings_))
      return rebuild_.reset();
    if (std::exchange(built->of, now.front()) != now.front()) built->index->configure(built->of);
  } else if (now != rebuild_->inside) {
    rest_.foreign.push_back(rebuild_->at.prefix);
    note_work(rest_);
    rebuild_.reset();
  }
}

void catalog::install(catalog_part made) {
  const auto prefix = made.of->settings.prefix;
  if (rebuild_ && rebuild_->built && rebuild_->at.prefix == prefix) rebuild_.reset();
  for (auto next = parts_.lower_bound(prefix); next != parts_.end() && next->first.starts_with(prefix);) {
    made.left_out.merge(next->second.left_out);
    next = parts_.erase(next);
  }
  auto& around = const_cast<catalog_part&>(part_around(prefix));
  for (auto next = around.left_out.lower_bound(prefix);
       next != around.left_out.end() && next->starts_with(prefix);)
    made.left_out.insert(around.left_out.extract(next++));
  if (around.index && around.index->has_any(key_ranges{{prefix}})) {
    around.foreign.push_back(prefix);
    note_work(around);
  }
  note_work(parts_.emplace(prefix, std::move(made)).first->second);
}

bool catalog::is_rebuild_complete() const {
  return rebuild_ && rebuild_->scanned &&
         (!rebuild_->built || rebuild_->built->index->unlinked() <= unlinked_at_takeover);
}

void catalog::finish_rebuild() {
  auto done = *std::exchange(rebuild_, std::nullopt);
  if (done.built) return install(*std::move(done.built));
  std::set<std::string, std::less<>> left_out;
  for (auto next = parts_.begin(); next != parts_.end();) {
    const bool ends = next->first.starts_with(done.at.prefix) && !is_wanted(next->first);
    if (ends) left_out.merge(next->second.left_out);
    next = ends ? parts_.erase(next) : std::next(next);
  }
  for (const auto& key : left_out)
    note_left_out(key, true);
}

void catalog::plan() {
  settled_ = false;
  const auto has_foreign = [](const auto& one) { return !one.second.foreign.empty(); };
  if (rebuild_ || !rest_.foreign.empty() || std::ranges::any_of(parts_, has_foreign)) return;
  for (const auto& row : table_.rows()) {
    if (is_built(*row)) continue;
    rebuild_ = rebuild{{row->settings.prefix}, false, make_part(row)};
    return;
  }
  for (const auto& one : parts_) {
    if (is_wanted(one.first)) continue;
    rebuild_ = rebuild{{one.first}, false, std::nullopt, collections_at(one.first)};
    return;
  }
  settled_ = true;
}

std::optional<scan_position> catalog::next_scan() const {
  return rebuild_ && !rebuild_->scanned ? std::optional{rebuild_->at} : std::nullopt;
}

void catalog::scanned(const scan_position& asked, std::optional<std::string> next) {
  if (next_scan() != asked) return;
  rebuild_->scanned = !next;
  if (next) rebuild_->at.from = *std::move(next);
}

void catalog::put(std::string_view key, blob value, media_type type, revision_t mod_revision, bool has_vector,
                  loaded_by_engine loaded) {
  note_left_out(key, value.size() > settings_.scope.value_bytes_max || is_synonyms(key));
  auto& owner = owner_to_change(key);
  if (auto* filled = filled_to_change(key)) {
    filled->put(key, value, type, mod_revision, has_vector,
                filled == &*rest_.index ? loaded.of_rest : nullptr);
    if (owner && owner->revision_of(key) == mod_revision) return;
  }
  if (owner) owner->put(key, std::move(value), type, mod_revision, has_vector, loaded.of_owner);
}

void catalog::erase(std::string_view key) {
  note_left_out(key, false);
  if (auto* filled = filled_to_change(key)) filled->erase(key);
  if (auto& owner = owner_to_change(key)) owner->erase(key);
}

std::optional<revision_t> catalog::revision_of(std::string_view key) const {
  const auto& owner = owner_of(key).index;
  const auto held = owner ? owner->revision_of(key) : std::nullopt;
  const auto* filled = filled_with(key);
  return !filled || filled->index->revision_of(key) == held ? held : std::nullopt;
}

result<void> catalog::put_embedding(std::string_view key, revision_t mod_revision,
                                    std::vector<passage> passages, std::span<const float> vectors,
                                    const blob& stored) {
  // The state keeps the vectors that clients have brought, whatever their collection says.
  const bool wanted = table_.embeds(key);
  if (auto* filled = wanted ? filled_to_change(key) : nullptr)
    if (auto done = filled->put_embedding(key, mod_revision, passages, vectors, stored); !done) return done;
  const auto* of = owner_of(key).of.get();
  if (!wanted && of && !of->settings.embed) return {};
  // The former engine needs all that stay valid, because the change may be taken back.
  if (const auto& had = model_of(of, model_), &now = table_.model_of(key, model_);
      !settled_ && had != now && !keeps_client_vectors(had, now))
    return {};
  auto& owner = owner_to_change(key);
  return owner ? owner->put_embedding(key, mod_revision, std::move(passages), vectors, stored)
               : result<void>{};
}

bool catalog::adopt_embedding(std::string_view key, revision_t mod_revision, const blob& stored) {
  if (!table_.embeds(key) || filled_with(key)) return false;
  auto& owner = owner_to_change(key);
  return owner && owner->adopt_embedding(key, mod_revision, stored);
}

void catalog::drop_vectors(const std::string& prefix) {
  rest_.index->drop_vectors(key_ranges{{prefix}});
  note_work(rest_);
}

void catalog::drop_client_vectors(std::string_view key) {
  if (!model_.clients_make_vectors() || &owner_of(key) != &rest_) return;
  rest_.index->drop_vectors_of(key);
  note_work(rest_);
}

result<void> catalog::use_model(const embedding_model& of_cluster, std::optional<vector_settings> graph) {
  model_ = of_cluster;
  graph_ = graph;
  ++model_changes_;
  result<void> done;
  change_each_engine([&](engine& one) {
    const auto& model = model_of(one.indexes().of.get(), model_);
    if (done && (&model == &model_ || !graph || !one.indexes().vectors))
      done = one.reset_vectors(graph_for(model));
  });
  if (done) settings_.vectors = graph_for(model_);
  return done;
}

void catalog::merge_part(const std::string& name) {
  each_of(*this, part_set{name}, [](catalog_part& one) {
    if (!one.has_work) return;
    const bool has_foreign =
        !one.foreign.empty() && one.index->erase_some(one.foreign.back(), erased_at_once);
    one.has_work = one.index->merge_some() || has_foreign;
  });
}

void catalog::accept(const index_requests& requests) {
  each_of(*this, part_set::all(), [&](catalog_part& one) {
    if (!one.is_lent && one.index && one.index->accept(requests)) one.has_work = true;
  });
}

std::vector<std::string> catalog::parts_with_work(const part_set& among) const {
  std::vector<std::string> names;
  each_of(*this, among, [&](const catalog_part& one) {
    if (!one.is_lent && one.has_work) names.push_back(one.name());
  });
  return names;
}

void catalog::set_lent(const part_set& parts, bool is_lent) {
  each_of(*this, parts, [&](catalog_part& one) {
    one.is_lent = is_lent;
    if (!one.index) return;
    // An analyzer with these settings has been made before, so this one can be too.
    if (const auto& text = one.index->indexes().settings.text)
      one.index->use_analyzer((is_lent ? lent_analyzers_ : analyzers_).of(text->words).value());
  });
}

void catalog::lend(const part_set& parts) {
  ++loans_;
  set_lent(parts, true);
}

void catalog::take_back(const part_set& parts) {
  --loans_;
  set_lent(parts, false);
}

bool catalog::has_lent(const part_set& among) const {
  if (loans_ == 0 || among.is_all()) return loans_ != 0;
  bool found = false;
  each_of(*this, among, [&](const catalog_part& one) { found = found || one.is_lent; });
  return found;
}

bool catalog::can_settle() const {
  const auto has_part = [](const auto& one) { return has_erased_foreign(one.second); };
  return !settled_ && loans_ == 0 &&
         (is_rebuild_complete() || has_erased_foreign(rest_) || std::ranges::any_of(parts_, has_part));
}

void catalog::settle() {
  if (is_rebuild_complete()) finish_rebuild();
  each_part(*this, [](catalog_part& one) {
    while (has_erased_foreign(one))
      one.foreign.pop_back();
    if (!one.foreign.empty()) note_work(one);
  });
  plan();
}

bool catalog::merge_some() {
  for (const auto& name : parts_with_work(part_set::all()))
    merge_part(name);
  if (!can_settle()) return !parts_with_work(part_set::all()).empty();
  settle();
  return true;
}

engine::sizes catalog::size() const {
  TROUPE_ASSERT(loans_ == 0, "another thread is changing an engine");
  engine::sizes sum;
  each_engine([&](const engine& one) {
    const auto s = one.size();
    sum.text_bytes += s.text_bytes;
    sum.vector_bytes += s.vector_bytes;
    if (rebuild_ && rebuild_->built && &one == &*rebuild_->built->index) return; // its documents count once
    sum.documents += s.documents;
    sum.terms += s.terms;
    sum.synonym_rules += s.synonym_rules;
    sum.synonym_problems += s.synonym_problems;
    sum.vector_documents += s.vector_documents;
    sum.vectors += s.vectors;
    sum.vectors_waiting += s.vectors_waiting;
    sum.waiting_bytes += s.waiting_bytes;
  });
  sum.text_bytes += analyzers_.memory_bytes() + lent_analyzers_.memory_bytes();
  return sum;
}

std::string catalog::digest() const {
  if (parts_.empty()) return rest_.index->digest();
  fingerprint print;
  print.bytes(rest_.index->digest());
  for (const auto& [prefix, one] : parts_) {
    print.bytes(prefix);
    print.bytes(one.index ? one.index->digest() : "");
  }
  return print.digits();
}

} // namespace troupe::search
