#include "search/text/inverted_index.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace troupe::search {

namespace {

/// Scratch buffers larger than this many elements are freed after the document that needed them.
constexpr std::size_t scratch_kept = 64 * 1024;

void append_ascending(std::vector<std::uint8_t>& out, const std::vector<std::uint32_t>& numbers) {
  append_varint(out, numbers.size());
  std::uint32_t before = 0;
  for (auto n : numbers) {
    append_varint(out, n - before);
    before = n;
  }
}

void sort_unique(std::vector<std::uint32_t>& numbers) {
  std::sort(numbers.begin(), numbers.end());
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
}

template <class T>
void reset(std::vector<T>& scratch) {
  scratch.clear();
  if (scratch.capacity() > scratch_kept) scratch.shrink_to_fit();
}

auto order_of(const field_fact& f) {
  return std::tie(f.field, f.tag, f.number, f.keyword);
}

} // namespace

/// Separates what is found now from what was found before.
void inverted_index::begin_turn() {
  if (++turn_ != 0) return;
  for (auto& info : infos_)
    info.seen = 0;
  for (auto& info : terms_)
    info.counted = 0;
  std::fill(field_seen_.begin(), field_seen_.end(), 0);
  turn_ = 1;
}

field_number inverted_index::begin_part(std::string_view field) {
  const auto f = fields_.acquire(field);
  if (f >= field_seen_.size()) {
    field_seen_.resize(std::size_t{f} + 1);
    field_place_.resize(std::size_t{f} + 1);
  }
  if (std::exchange(field_seen_[f], turn_) == turn_) {
    fields_.release(f);
  } else {
    field_place_[f] = static_cast<std::uint32_t>(part_fields_.size());
    part_fields_.push_back({f, 0});
  }
  return f;
}

void inverted_index::count_field(field_number f, std::uint32_t words) {
  if (f >= field_totals_.size()) field_totals_.resize(std::size_t{f} + 1);
  field_totals_[f].add(words);
}

void inverted_index::set_term(term_id word, std::string_view term) {
  const auto as_word = words_.text(word) == term ? word : words_.intern(term);
  if (as_word >= infos_.size()) grow(infos_, as_word + std::size_t{1});
  auto& number = infos_[as_word].as_term;
  if (number == no_term) {
    if (free_terms_.empty()) {
      number = static_cast<term_number>(terms_.size());
      grow(terms_, terms_.size() + 1);
    } else {
      number = free_terms_.back();
      free_terms_.pop_back();
    }
    terms_[number].hash = short_texts::hash_of_term(words_.text(as_word));
  }
  infos_[word].term = number;
}

void inverted_index::add_occurrence(term_id word, field_number f, std::uint32_t position) {
  auto& w = infos_[word];
  if (std::exchange(w.seen, turn_) != turn_) found_words_.push_back(word);
  auto& t = terms_[w.term];
  if (std::exchange(t.counted, turn_) != turn_) {
    t.group = static_cast<std::uint32_t>(groups_.size());
    groups_.push_back({w.term, 0});
  }
  ++groups_[t.group].count;
  found_.push_back({position, parts_, f, t.group});
}

void inverted_index::commit(doc_id d, const std::vector<field_fact>& facts, const blob& value,
                            const blob& replaced) {
  erase(d);
  std::vector<const field_fact*> sorted;
  sorted.reserve(facts.size());
  for (auto& f : facts)
    sorted.push_back(&f);
  std::sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return order_of(*a) < order_of(*b); });
  sorted.erase(std::unique(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return *a == *b; }),
               sorted.end());
  std::vector<field_number> columns;
  std::vector<field_number> column_of;
  for (std::size_t i = 0; i < sorted.size(); ++i) {
    if (i == 0 || sorted[i]->field != sorted[i - 1]->field)
      columns.push_back(fields_.acquire(sorted[i]->field));
    column_of.push_back(columns.back());
  }
  write_record(columns);
  const auto s = slots_.add(d, length_, record_);
  append_terms(s);
  sort_unique(wholes_);
  for (auto hash : wholes_)
    whole_texts_.add(slots_, hash, s);
  for (std::size_t i = 0; i < sorted.size(); ++i)
    columns_.add(slots_, s, column_of[i], *sorted[i], value, replaced);
  reset(found_);
  reset(groups_);
  reset(order_);
  reset(found_words_);
  reset(part_fields_);
  reset(wholes_);
  reset(record_);
  parts_ = 0;
  length_ = 0;
  begin_turn();
}

void inverted_index::write_record(const std::vector<field_number>& columns) {
  std::sort(part_fields_.begin(), part_fields_.end(), [](auto& a, auto& b) { return a.field < b.field; });
  append_varint(record_, part_fields_.size());
  field_number before = 0;
  for (auto& part : part_fields_) {
    append_varint(record_, part.field - before);
    append_varint(record_, part.words);
    count_field(part.field, part.words);
    before = part.field;
  }
  auto facts = columns;
  sort_unique(facts);
  append_ascending(record_, facts);
  std::sort(found_words_.begin(), found_words_.end());
  for (auto w : found_words_)
    ++infos_[w].documents;
  append_ascending(record_, found_words_);
}

void inverted_index::append_terms(slot_t s) {
  // Counting sort: the occurrences of each term in their order.
  std::vector<std::uint32_t> ends(groups_.size());
  std::uint32_t sum = 0;
  for (std::size_t g = 0; g < groups_.size(); ++g) {
    ends[g] = sum;
    sum += groups_[g].count;
  }
  order_.resize(found_.size());
  for (std::uint32_t i = 0; i < found_.size(); ++i)
    order_[ends[found_[i].group]++] = i;
  std::size_t at = 0;
  for (auto& group : groups_) {
    places_.clear();
    place_writer places(places_);
    for (const auto end = at + group.count; at < end; ++at) {
      auto& f = found_[order_[at]];
      places.add(f.part, f.field, f.position);
    }
    append(group.term, s, group.count, places_);
  }
}

void inverted_index::append(term_number t, slot_t s, std::uint32_t count,
                            std::span<const std::uint8_t> places) {
  auto& list = terms_[t].postings;
  if (list.live() == 0) ++live_terms_;
  list_bytes_ += list.append(slots_, s, count, places);
}

bool inverted_index::has_word(slot_t s, term_id word) const {
  bool found = false;
  each_word(s, [&](term_id w) { found = found || w == word; });
  return found;
}

void inverted_index::erase(doc_id d) {
  if (auto s = slots_.slot_of(d)) delete_slot(*s);
}

void inverted_index::delete_slot(slot_t s) {
  begin_turn();
  const auto* at = read_fields(slots_.record(s), [&](field_number f, std::uint32_t words) {
    field_totals_[f].remove(words);
    fields_.release(f);
  });
  at = each_ascending(at, [&](field_number f) { fields_.release(f); });
  each_ascending(at, [&](term_id w) {
    --infos_[w].documents;
    auto& term = terms_[infos_[w].term];
    if (std::exchange(term.counted, turn_) == turn_) return;
    term.postings.count_deleted();
    if (term.postings.live() == 0) --live_terms_;
  });
  slots_.mark_deleted(s);
  ++deleted_slots_;
  begin_turn();
}

std::uint64_t inverted_index::memory_bytes() const {
  return slots_.memory_bytes() + words_.memory_bytes() + infos_.capacity() * sizeof(word_info) +
         terms_.capacity() * sizeof(term_info) + list_bytes_ + fields_.memory_bytes() +
         columns_.memory_bytes() + whole_texts_.memory_bytes() + unions_.memory_bytes();
}

} // namespace troupe::search
