#include "search/engine/engine.hpp"

#include "base/fingerprint.hpp"
#include "command/limits.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/engine/workspace.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Work of one merge_some() call, which takes a few milliseconds: postings and vectors.
constexpr std::size_t reclaim_work = 20'000;
constexpr std::size_t link_work = 8;

/// Returns whether a value may have texts or facts. One on disk is not read to find that out.
bool may_have_content(const blob& value, media_type type) {
  return type != media_type::bytes || value.is_handle() || begins_like_record(value.view());
}

/// Whether the text index has nothing to do for a new value: after a touch or a heartbeat, and for binary
/// data. An equal copy of a record is indexed again, or its keywords would keep the former one in memory.
bool has_same_text(const corpus::entry& former, const blob& value, media_type type) {
  if (former.type != type) return false;
  if (former.value.shares_bytes_with(value)) return true;
  if (type == media_type::bytes)
    return !may_have_content(former.value, type) && !may_have_content(value, type);
  return type == media_type::text && former.value == value &&
         (value.is_handle() || !begins_like_record(value.view()));
}

} // namespace

result<engine> engine::make(engine_settings settings, std::shared_ptr<analyzer> words) {
  auto parts = std::make_unique<impl>();
  if (settings.text) {
    auto text = text_index::make(*settings.text, std::move(words));
    if (!text) return text.error();
    parts->text = std::move(*text);
    parts->text->inverted().set_source({parts->values(), settings.searched.empty(),
                                        settings.ordered_facts_min,
                                        std::bind_front(&engine_indexes::content_of, parts.get())});
  }
  parts->settings = std::move(settings);
  engine made{std::move(parts)};
  if (auto done = made.reset_vectors(made.impl_->settings.vectors); !done) return done.error();
  return made;
}

engine::engine(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
engine::engine(engine&&) noexcept = default;
engine& engine::operator=(engine&&) noexcept = default;
engine::~engine() = default;

const engine_indexes& engine::indexes() const {
  return *impl_;
}

extracted engine_indexes::content_of(const document& d) const {
  auto content = extract(d, settings.searched, settings.html, settings.geo, settings.infix);
  if (settings.use == text_use::ranking || d.value.size() > settings.scope.value_bytes_max)
    content.texts.clear();
  return content;
}

void engine::impl::set_embedding(doc_id d, value_embedding embedding) {
  value_embeddings.grow_to(d + std::size_t{1});
  passage_bytes -= allocated_bytes(capacity_bytes(value_embeddings[d].passages));
  passage_bytes += allocated_bytes(capacity_bytes(embedding.passages));
  value_embeddings[d] = std::move(embedding);
}

void engine::impl::drop_vectors(doc_id d) {
  if (vectors && (vectors->contains(d) || reserve.contains(d))) ++vector_changes;
  if (vectors) vectors->erase(d);
  reserve.erase(d);
  if (d < value_embeddings.size()) set_embedding(d, {});
}

void engine::impl::set_synonyms(std::optional<synonyms> rules, revision_t revision) {
  synonym_rules = std::move(rules);
  synonyms_revision = revision;
  forget_caches();
}

void engine::put(std::string_view key, blob value, media_type type, revision_t mod_revision, bool has_vector,
                 loaded_values* loaded) {
  auto& i = *impl_;
  if (i.text && i.is_synonyms(key))
    return i.set_synonyms(synonyms{value.loaded().view(), i.text->words()}, mod_revision);
  if (!i.settings.scope.covers(key, type, has_vector ? 0 : value.size()) ||
      (may_be_kubernetes_secret(key) && is_kubernetes_secret(key, value.loaded().view()))) {
    if (const auto d = loaded ? i.docs.place_of(key) : std::nullopt) loaded->forget(*d);
    return erase(key);
  }
  const auto d = loaded ? i.number_for(key, *loaded) : i.docs.reserve(key);
  const bool is_indexed = i.docs.contains(d) && has_same_text(i.docs.at(d), value, type);
  const auto replaced = i.docs.at(d).value;
  i.docs.put(d, std::move(value), type, mod_revision);
  if (i.text && !(loaded && i.confirm(d, *loaded))) {
    const auto stored = i.docs.at(d);
    if (!is_indexed) i.index_text(d, replaced);
    i.text_changes +=
        impl::text_change_bytes + (may_have_content(stored.value, type) ? stored.value.size() : 0);
  }
  if (d >= i.value_embeddings.size()) return; // it has never had vectors
  // Vectors in reserve may belong to a revision that the indexer has not read yet.
  auto held = i.value_embeddings[d].revision;
  if (i.reserve.contains(d) ? held < mod_revision : held != mod_revision) i.drop_vectors(d);
}

void engine::erase(std::string_view key) {
  if (impl_->is_synonyms(key)) impl_->set_synonyms(std::nullopt, {});
  auto d = impl_->docs.place_of(key);
  if (!d) return;
  if (impl_->text) impl_->erase_text(*d);
  impl_->drop_vectors(*d);
  impl_->docs.release(*d);
}

bool engine::erase_some(std::string_view prefix, std::size_t most) {
  const key_ranges keys{{std::string{prefix}}};
  for (const auto d : impl_->docs.first_with_keys(keys, most))
    erase(std::string{impl_->docs.at(d).key});
  return has_any(keys);
}

void engine::drop_vectors(const key_ranges& keys) {
  impl_->docs.with_keys(keys).each([this](doc_id d) { impl_->drop_vectors(d); });
}

void engine::drop_vectors_of(std::string_view key) {
  const auto d = impl_->vectors ? impl_->docs.find(key) : std::nullopt;
  if (d && impl_->vectors->contains(*d)) impl_->drop_vectors(*d);
}

bool engine::has_any(const key_ranges& keys) const {
  return !impl_->docs.first_with_keys(keys, 1).empty();
}

void engine::set_synonyms(std::string_view rules) {
  if (!impl_->text || rules.empty()) return impl_->set_synonyms(std::nullopt, {});
  impl_->set_synonyms(synonyms{rules, impl_->text->words()}, {});
}

void engine::set_tie_break(std::optional<sort_key> key) {
  impl_->settings.tie_break = std::move(key);
}

void engine::configure(std::shared_ptr<const collection> of) {
  auto& i = *impl_;
  std::string lines;
  for (const auto& rule : of->settings.synonyms)
    lines.append(rule).push_back('\n');
  set_synonyms(lines);
  set_tie_break(of->settings.tie_break);
  if (i.text) i.rules = {of->settings.rules, i.text->words()};
  i.of = std::move(of);
}

void engine::use_analyzer(const std::shared_ptr<analyzer>& words) {
  impl_->text->use_analyzer(words);
  if (impl_->renewal) impl_->renewal->index.use_analyzer(words);
}

std::span<const synonym_problem> engine::synonym_problems() const {
  if (!impl_->synonym_rules) return {};
  return impl_->synonym_rules->problems();
}

std::optional<revision_t> engine::revision_of(std::string_view key) const {
  if (impl_->synonym_rules && impl_->is_synonyms(key)) return impl_->synonyms_revision;
  auto d = impl_->docs.find(key);
  if (!d) return std::nullopt;
  return impl_->docs.at(*d).mod_revision;
}

result<void> engine::put_embedding(std::string_view key, revision_t mod_revision,
                                   std::vector<passage> passages, std::span<const float> vectors,
                                   const blob& stored) {
  auto& i = *impl_;
  auto d = i.docs.find(key);
  if (!i.vectors || !d || i.docs.at(*d).mod_revision != mod_revision) return {};
  auto in_order = [](const passage& p) { return p.begin <= p.end; };
  if (passages.empty() || passages.size() > limits::passages_max ||
      vectors.size() != passages.size() * i.vectors->settings().dimension ||
      !std::all_of(passages.begin(), passages.end(), in_order))
    return error{errc::invalid_argument, std::to_string(passages.size()) + " passages and " +
                                             std::to_string(vectors.size()) +
                                             " numbers do not belong together"};
  const bool is_held = *d < i.value_embeddings.size() && i.value_embeddings[*d].revision == mod_revision;
  if (is_held && i.vectors->holds(*d, vectors)) {
    i.vectors->share(*d, stored);
    i.vectors->show(*d);
  } else if (auto done = i.vectors->put(*d, vectors, stored); !done) {
    return done;
  } else {
    ++i.vector_changes;
  }
  i.reserve.erase(*d);
  i.set_embedding(*d, {mod_revision, std::move(passages), stored.checksum(), stored});
  return {};
}

bool engine::adopt_embedding(std::string_view key, revision_t mod_revision, const blob& stored) {
  auto& i = *impl_;
  const auto d = i.reserve.empty() ? std::nullopt : i.docs.find(key);
  if (!d || !i.reserve.contains(*d) || i.docs.at(*d).mod_revision != mod_revision) return false;
  auto& saved = i.value_embeddings[*d];
  if (saved.revision != mod_revision || saved.passages.empty() || saved.checksum != stored.checksum() ||
      !i.vectors->share(*d, stored))
    return false;
  saved.stored = stored;
  i.vectors->show(*d);
  i.reserve.erase(*d);
  return true;
}

result<void> engine::reset_vectors(std::optional<vector_settings> settings) {
  if (settings)
    if (auto done = check(*settings); !done) return done;
  drop_unadopted();
  impl_->value_embeddings = {};
  impl_->passage_bytes = 0;
  impl_->vectors.reset();
  if (settings) impl_->vectors.emplace(*settings, impl_->by_key());
  impl_->settings.vectors = settings;
  return {};
}

void engine::drop_unadopted() {
  auto dropped = std::exchange(impl_->reserve, {});
  dropped.each([&](doc_id d) {
    impl_->drop_vectors(d);
    if (!impl_->docs.contains(d)) impl_->docs.release(d);
  });
}

bool engine::merge_some() {
  for (const auto& name : std::exchange(impl_->requested, {}))
    impl_->text->inverted().add_order(name);
  // Reclaiming comes first, because it frees memory. An index that is being saved may only grow.
  const bool more_text =
      !impl_->saving && ((impl_->text && impl_->text->reclaim_some(reclaim_work)) || impl_->renew_some());
  auto more_vectors = impl_->vectors && impl_->vectors->link_some(link_work);
  // One step of either kind is enough for a turn.
  return more_text || (impl_->text && impl_->text->inverted().order_some(reclaim_work)) || more_vectors;
}

bool engine::accept(const index_requests& requests) {
  if (requests.owner.lock() != impl_->cache_owner) return false;
  impl_->requested.insert(requests.orders.begin(), requests.orders.end());
  return true;
}

std::size_t engine::unlinked() const {
  return impl_->vectors ? impl_->vectors->waiting() : 0;
}

engine::sizes engine::size() const {
  auto& i = *impl_;
  sizes s;
  s.documents = i.docs.size();
  if (i.text) {
    s.terms = i.text->terms();
    s.text_bytes = i.text->memory_bytes();
  }
  if (i.renewal) s.text_bytes += i.renewal->index.memory_bytes();
  if (i.synonym_rules) s.text_bytes += i.synonym_rules->memory_bytes();
  if (i.synonym_rules) s.synonym_rules = i.synonym_rules->rules();
  if (i.synonym_rules) s.synonym_problems = i.synonym_rules->dropped_lines();
  if (i.vectors) {
    s.vector_documents = i.vectors->documents();
    s.vectors = i.vectors->vectors();
    s.vectors_waiting = unlinked();
    s.waiting_bytes = s.vectors_waiting * i.vectors->settings().dimension * sizeof(float);
    s.vector_bytes = i.vectors->memory_bytes() + i.value_embeddings.memory_bytes() + i.passage_bytes;
  }
  if (i.text || i.vectors) (i.text ? s.text_bytes : s.vector_bytes) += sizeof i + i.docs.memory_bytes();
  return s;
}

engine::sizes engine::size_of(const key_ranges& keys) const {
  sizes s;
  auto found = impl_->docs.with_keys(keys);
  s.documents = found.size();
  if (!impl_->vectors) return s;
  found.intersect(impl_->vectors->contained());
  s.vector_documents = found.size();
  return s;
}

std::string engine::digest() const {
  auto& i = *impl_;
  fingerprint print;
  i.docs.each([&](doc_id d) {
    const auto e = i.docs.at(d);
    print.bytes(e.key);
    print.number(e.mod_revision.value);
    print.number(static_cast<std::uint64_t>(e.type));
    print.bytes(e.value.loaded().view());
    if (!i.vectors || !i.vectors->contains(d)) return print.number(0);
    auto v = i.vectors->vectors_of(d);
    print.bytes({reinterpret_cast<const char*>(v.data()), v.size() * sizeof(float)});
    for (auto& p : i.value_embeddings[d].passages)
      print.number(std::uint64_t{p.begin} << 32 | p.end);
  });
  // Equal documents have equal terms, so a wrong text index changes the digest.
  if (i.text) {
    print.number(i.text->documents());
    print.number(i.text->terms());
  }
  return print.digits();
}

} // namespace troupe::search
