#include "search/text/inverted_index.hpp"
#include "search/text/postings/posting_cursor.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// A pass begins when the slots deleted since the last one exceed one in deleted_share of the documents plus
/// deleted_flat.
constexpr std::uint64_t deleted_share = 8;
constexpr std::uint64_t deleted_flat = 256;
/// It also begins when their words exceed one in deleted_words_share plus deleted_words_flat: a few large
/// values may be most of an index, and thousands of small indexes most of a node's memory.
constexpr std::uint64_t deleted_words_share = 4;
constexpr std::uint64_t deleted_words_flat = 1'024;
/// Documents are moved when there are more than slots_high_halves / 2 slots per document (plus slots_flat),
/// and then until there are fewer than slots_low_halves / 2.
constexpr std::uint64_t slots_high_halves = 4;
constexpr std::uint64_t slots_low_halves = 3;
constexpr std::uint64_t slots_flat = 4 * slot_table::page_slots;
/// A small index may have two more slots per document, up to so many: with random overwrites a sixth as many
/// documents then have to move.
constexpr std::uint64_t spare_slots_max = 128 * slot_table::page_slots;
/// Checking so many lists that need no reclaiming counts as one posting of work.
constexpr std::size_t lists_per_work = 4;

/// Precondition: the list has this live slot. Documents that move are old, so a tail has them near its
/// beginning.
posting_places posting_of(const posting_list& list, const slot_table& slots, slot_t s) {
  if (const auto found = list.find_in_tail(slots, s)) return *found;
  posting_cursor at(list, slots, {}, s);
  return {at.count(), at.places()};
}

} // namespace

bool inverted_index::reclaim_some(std::size_t work) {
  using step = pass::step;
  if (columns_.awaits_values()) return true;
  if (pass_.at == step::idle) {
    if (!begin_pass()) {
      if (words_.is_worth_sorting()) words_.sort_new_terms();
      return false;
    }
  }
  if (pass_.at == step::moving) move_some(work);
  if (pass_.at == step::lists && work > 0) reclaim_lists(work);
  if (pass_.at == step::columns && work > 0) reclaim_columns(work);
  return true;
}

bool inverted_index::begin_pass() {
  // A pass also takes time for documents without words.
  const auto size = slots_.total_length() + slots_.documents() + fields_.limit();
  if (deleted_slots_ <= slots_.documents() / deleted_share + deleted_flat &&
      deleted_words_ <= size / deleted_words_share + deleted_words_flat)
    return false;
  deleted_slots_ = deleted_words_ = 0;
  pass_ = {};
  pass_.at = pass::step::moving;
  const auto documents = slots_.documents();
  const std::uint64_t held = slots_.end();
  const auto spare = std::min(2 * documents, spare_slots_max);
  if (held > documents * slots_high_halves / 2 + spare + slots_flat)
    pass_.move_until = static_cast<slot_t>(held - documents * slots_low_halves / 2 - spare);
  return true;
}

void inverted_index::move_some(std::size_t& work) {
  while (pass_.next_move < pass_.move_until) {
    if (work == 0) return;
    if (pass_.next_move % 64 == 0 && slots_.live_word(pass_.next_move / 64) == 0) {
      pass_.next_move += 64;
      continue;
    }
    if (slots_.live(pass_.next_move)) {
      // The factor accounts for decoding a whole block to find one posting.
      work -= std::min(work, 1 + move_document(pass_.next_move) * 8);
    }
    ++pass_.next_move;
  }
  pass_.cutoff = slots_.first_live() / slot_table::page_slots * slot_table::page_slots;
  pass_.at = pass::step::lists;
}

/// Moves the document of this slot, unchanged, to a new slot. Returns the number of its terms.
std::size_t inverted_index::move_document(slot_t from) {
  record_.clear();
  const auto* begin = slots_.record(from);
  std::vector<term_id> words;
  const auto terms = terms_of(from);
  std::vector<field_number> columns;
  std::vector<std::pair<field_number, std::uint32_t>> fields;
  const auto* at = read_fields(begin, [&](field_number f, std::uint32_t words_in_it) {
    fields_.acquire(f);
    fields.emplace_back(f, words_in_it);
  });
  at = each_ascending(at, [&](field_number f) {
    fields_.acquire(f);
    columns.push_back(f);
  });
  at = each_ascending(at, [&](term_id w) { words.push_back(w); });
  record_.assign(begin, at);
  // Copy the postings first: they cannot be read any more once the old slot is deleted.
  std::vector<std::uint8_t> places;
  struct piece {
    std::uint32_t count;
    std::size_t begin;
    std::size_t end;
  };
  std::vector<piece> pieces;
  for (auto t : terms) {
    const auto [count, p] = posting_of(postings(t), slots_, from);
    const auto first = places.size();
    places.insert(places.end(), p, skip_places(p, count));
    pieces.push_back({count, first, places.size()});
  }
  const auto d = slots_.doc(from);
  const auto length = slots_.length(from);
  delete_slot(from);
  for (auto w : words)
    ++entries_[w].documents;
  for (auto [f, count] : fields)
    count_field(f, count);
  const auto to = slots_.add(d, length, record_);
  for (std::size_t i = 0; i < terms.size(); ++i)
    append(terms[i], to, pieces[i].count, {places.data() + pieces[i].begin, places.data() + pieces[i].end});
  for (auto f : columns)
    columns_.copy(slots_, f, from, to);
  whole_texts_.moved(from, to);
  record_.clear();
  return terms.size();
}

void inverted_index::reclaim_lists(std::size_t& work) {
  std::size_t looked_at = 0;
  while (pass_.next_term < entries_.size()) {
    if (work == 0) return;
    auto& list = entries_[pass_.next_term].postings;
    if (pass_.next_block == 0 && !list.wants_reclaim(slots_, pass_.cutoff)) {
      ++pass_.next_term;
      if (++looked_at % lists_per_work == 0) --work;
      continue;
    }
    list_bytes_ -= list.heap_bytes();
    const bool done = list.reclaim_some(slots_, pass_.cutoff, pass_.next_block, work);
    list_bytes_ += list.heap_bytes();
    if (!done) return;
    ++pass_.next_term;
    pass_.next_block = 0;
  }
  pass_.at = pass::step::columns;
}

void inverted_index::reclaim_columns(std::size_t& work) {
  while (pass_.next_column < columns_.limit()) {
    if (work == 0) return;
    const auto looked_at = columns_.reclaim(slots_, pass_.next_column++) + 1;
    work -= std::min(work, looked_at);
  }
  finish_pass();
}

/// Removes the words that no document contains, and the terms without postings, when there are many of them.
void inverted_index::remove_unused_words() {
  const auto has_postings = [&](term_number t) { return t != no_term && !postings(t).empty(); };
  const auto gone =
      words_.removable([&](term_id w) { return entries_[w].documents == 0 && !has_postings(w); });
  if (gone.empty()) return;
  // An entry may stay as a term although no document contains the word; the term of the word may go.
  for (term_id w = 0; w < entries_.size(); ++w)
    if (auto& e = entries_[w]; e.documents == 0 && !has_postings(e.term)) e.term = no_term;
  for (const auto w : gone)
    entries_[w].term = no_term;
  words_.remove(gone);
}

void inverted_index::finish_pass() {
  remove_unused_words();
  fields_.remove_unused();
  columns_.shrink();
  words_.sort_new_terms();
  whole_texts_.reclaim(slots_);
  slots_.drop_front(pass_.cutoff);
  pass_ = {};
}

} // namespace troupe::search
