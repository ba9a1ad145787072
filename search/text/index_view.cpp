#include "search/text/index_view.hpp"

namespace troupe::search {

index_view::index_view(const inverted_index& index, const doc_set& visible, pace pacing,
                       posting_caches* caches)
    : index_(index), pacing_(pacing), caches_(caches),
      some_(subset{slots_of(visible, index.slots(), pacing)}) {
  some_->docs = documents_of(some_->slots, index.slots(), pacing);
  some_->docs.compact();
  some_->slots.each([&](slot_t s) {
    pacing.spend(40);
    add(s);
  });
  note_slot_table();
}

/// A put takes a new slot and deletes the former one, and a deleted slot keeps its content until the slots
/// are renumbered. So the slot table shows all changes, and writes need not know of views.
bool index_view::catch_up(const std::function<bool(doc_id)>& is_visible,
                          const std::function<slot_set(const slot_set&)>& passing) {
  const auto& table = index_.slots();
  auto& seen = *some_;
  if (table.renumberings() != seen.renumberings || table.end() - seen.end > documents()) return false;
  if (table.end() == seen.end && table.documents() == seen.documents) return true;
  pacing_.spend(100 * std::size_t{table.end() - seen.end} + 3 * seen.slots.elements());
  slot_set added(table.end());
  for (auto s = seen.end; s < table.end(); ++s)
    if (table.live(s) && is_visible(table.doc(s))) added.insert(s);
  if (passing && added.count() > 0) added = passing(added);
  auto gone = seen.slots;
  auto live = seen.slots;
  live.keep_live(table);
  gone.subtract(live);
  pacing_.spend(100 * gone.count()); // It may end the search, so nothing has changed yet.
  seen.slots = std::move(live);
  gone.each([&](slot_t s) {
    seen.docs.erase(table.doc(s));
    remove(s);
  });
  seen.slots.grow(table.end());
  added.each([&](slot_t s) {
    seen.slots.insert(s);
    seen.docs.insert(table.doc(s));
    add(s);
  });
  note_slot_table();
  return true;
}

void index_view::add(slot_t s) {
  some_->total_length += index_.slots().length(s);
  index_.each_field(s, [&](field_number f, std::uint32_t words) { some_->field_totals[f].add(words); });
  some_->counted_terms.clear();
  some_->begun.reset();
}

void index_view::remove(slot_t s) {
  some_->total_length -= index_.slots().length(s);
  index_.each_field(s, [&](field_number f, std::uint32_t words) {
    auto& total = some_->field_totals[f];
    total.remove(words);
    if (total.documents == 0) some_->field_totals.erase(f);
  });
  some_->counted_terms.clear();
  some_->begun.reset();
}

void index_view::note_slot_table() {
  some_->end = index_.slots().end();
  some_->documents = index_.slots().documents();
  some_->renumberings = index_.slots().renumberings();
}

slot_set index_view::slots_with_any(const std::string& name, std::span<const term_number> terms) const {
  if (has_few()) {
    slot_set found(index_.slots().end());
    for (const auto t : terms)
      for (posting_cursor at(index_.postings(t), index_.slots(), pacing_); seek_visible(at); at.next())
        found.insert(at.slot());
    return found;
  }
  return caches_ ? caches_->unions.of(index_, pacing_, name, terms)
                 : term_unions{}.of(index_, pacing_, name, terms);
}

const std::vector<term_id>& index_view::own_words(std::string_view beginning) const {
  auto& last = some_->begun;
  if (last && last->first == beginning) return last->second;
  std::vector<term_id> found;
  pacing_.spend(20 * some_->total_length);
  some_->slots.each([&](slot_t s) {
    index_.each_word(s, [&](term_id w) {
      if (index_.words().text(w).starts_with(beginning)) found.push_back(w);
    });
  });
  std::ranges::sort(found);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return last.emplace(beginning, std::vector(found.begin(), found.end())).second;
}

bool index_view::any_completion(std::string_view beginning, const std::function<bool(term_id)>& fits) const {
  if (reads_own_words()) return std::ranges::any_of(own_words(beginning), fits);
  return index_.words().any_with_prefix(beginning, fits);
}

bool index_view::has_completion(std::string_view beginning) const {
  return any_completion(beginning, [&](term_id w) { return term_of(w) != no_term; });
}

std::vector<completion> index_view::completions_of(std::string_view beginning) const {
  const auto find = [&] {
    std::vector<completion> found;
    const auto add_word = [&](term_id w, term_number t) {
      pacing_.spend(30);
      if (t != no_term)
        found.push_back({t, static_cast<std::uint32_t>(index_.words().text(w).size() - beginning.size())});
    };
    if (reads_own_words())
      for (const auto w : own_words(beginning))
        add_word(w, index_.term_of(w));
    else
      index_.words().each_with_prefix(beginning, [&](term_id w) { add_word(w, term_of(w)); });
    return found;
  };
  return caches_ != nullptr && !some_ ? caches_->lists.completions_of(index_, beginning, find) : find();
}

/// Visible documents with the term, in the form of `word` if that is given. Stops counting at `most`.
std::uint64_t index_view::count(term_number t, std::optional<term_id> word, std::uint64_t most) const {
  if (t == no_term) return 0;
  std::uint64_t found = 0;
  for (posting_cursor at(index_.postings(t), index_.slots(), pacing_); found < most && seek_visible(at);
       at.next())
    if (!word || index_.has_word(at.slot(), *word)) ++found;
  return found;
}

std::uint64_t index_view::documents_with_term(term_number t) const {
  if (!some_) return index_.postings(t).live();
  auto& counted = some_->counted_terms;
  if (const auto known = counted.find(t); known != counted.end()) return known->second;
  if (counted.size() == counted_terms_max) counted.clear();
  return counted[t] = count(t, {}, UINT64_MAX);
}

std::uint64_t index_view::documents_with(term_id word) const {
  return some_ ? count(index_.term_of(word), word, UINT64_MAX) : index_.documents_with(word);
}

term_number index_view::term_of(term_id word) const {
  const auto t = index_.term_of(word);
  return !some_ || count(t, word, 1) > 0 ? t : no_term;
}

term_number index_view::find_term(std::string_view term) const {
  const auto t = index_.find_term(term);
  return !some_ || count(t, {}, 1) > 0 ? t : no_term;
}

double index_view::average_words(field_number f) const {
  if (!some_) return index_.average_words(f);
  const auto found = some_->field_totals.find(f);
  return found == some_->field_totals.end() ? 0 : found->second.average();
}

std::uint64_t index_view::memory_bytes() const {
  if (!some_) return sizeof *this;
  const auto bytes_of = []<class Map>(const Map& map) {
    return map.capacity() * (sizeof(typename Map::value_type) + 1);
  };
  return sizeof *this + some_->slots.memory_bytes() +
         (some_->begun ? capacity_bytes(some_->begun->second) : 0) + some_->docs.memory_bytes() +
         bytes_of(some_->field_totals) + bytes_of(some_->counted_terms);
}

} // namespace troupe::search
