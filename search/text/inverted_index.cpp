#include "search/text/inverted_index.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace troupe::search {

namespace {

void append_ascending(std::vector<std::uint8_t>& out, const std::vector<std::uint32_t>& numbers) {
  append_varint(out, numbers.size());
  std::uint32_t before = 0;
  for (auto n : numbers) {
    append_varint(out, n - before);
    before = n;
  }
}

template <class Numbers>
void sort_unique(Numbers& numbers) {
  std::sort(numbers.begin(), numbers.end());
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
}

auto order_of(const field_fact& f) {
  return std::tuple{f.field.view(), f.tag, f.number, std::string_view{f.keyword}};
}

} // namespace

field_number inverted_index::begin_part(std::string_view field, std::size_t words) {
  // Saves most of the steps in which they would grow.
  for (auto* groups : {&group_of_word_, &group_of_term_})
    groups->reserve(groups->size() + std::min<std::size_t>(words, 1'024));
  // The elements of an array follow each other.
  const auto f = fields_.acquire(field);
  if (!part_fields_.empty() && part_fields_.back().field == f)
    fields_.release(f);
  else
    part_fields_.push_back({f, 0});
  return f;
}

void inverted_index::end_part(std::size_t words, std::span<const term_number> first_terms, bool is_number) {
  ++parts_;
  length_ += static_cast<std::uint32_t>(words);
  part_fields_.back().words += static_cast<std::uint32_t>(words);
  if (words == 0 || words > short_texts::words_max || wholes_.size() == short_texts::texts_max) return;
  std::uint64_t hash = 0;
  for (const auto t : first_terms.first(words))
    hash = short_texts::add_term(hash, hash_of(t));
  wholes_.push_back(is_number ? static_cast<std::uint32_t>(hash)
                              : short_texts::hash_of_text(hash, words, words_.text(first_terms[words - 1])));
}

void inverted_index::count_field(field_number f, std::uint32_t words) {
  field_totals_.grow_to(std::size_t{f} + 1);
  field_totals_[f].add(words);
}

void inverted_index::set_term(term_id word, std::string_view term) {
  const auto t = words_.text(word) == term ? word : intern(term);
  entries_[word].term = t;
}

void inverted_index::add_occurrence(term_id word, field_number f, std::uint32_t position) {
  const auto [of_word, is_new] = group_of_word_.try_emplace(word);
  if (is_new) {
    found_words_.push_back(word);
    const auto t = entries_[word].term;
    of_word->second = group_of_term_.try_emplace(t, static_cast<std::uint32_t>(groups_.size())).first->second;
    if (of_word->second == groups_.size()) groups_.push_back({t, 0});
  }
  ++groups_[of_word->second].count;
  found_.push_back({position, parts_, f, of_word->second});
}

void inverted_index::commit(doc_id d, const std::vector<field_fact>& facts, const blob& value,
                            const blob& replaced) {
  erase(d);
  for (const auto& group : groups_)
    entries_[group.term].postings.prefetch();
  std::vector<const field_fact*> sorted;
  sorted.reserve(facts.size());
  for (auto& f : facts)
    sorted.push_back(&f);
  std::sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) { return order_of(*a) < order_of(*b); });
  // Equal numbers stay, because each counts for a sum.
  const auto is_repeated = [](auto* a, auto* b) { return a->tag != field_fact::type::number && *a == *b; };
  sorted.erase(std::unique(sorted.begin(), sorted.end(), is_repeated), sorted.end());
  std::vector<field_number> columns;
  std::vector<field_number> column_of;
  std::size_t keyword_bytes = 0;
  for (std::size_t i = 0; i < sorted.size(); ++i) {
    keyword_bytes += sorted[i]->keyword.size();
    if (!sorted[i]->keyword.empty()) columns_.prefetch(sorted[i]->keyword);
    if (i == 0 || sorted[i]->field != sorted[i - 1]->field)
      columns.push_back(fields_.acquire(sorted[i]->field.view()));
    column_of.push_back(columns.back());
  }
  write_record(columns);
  const auto s = slots_.add(d, length_, record_);
  append_terms(s);
  sort_unique(wholes_);
  for (auto hash : wholes_)
    whole_texts_.add(slots_, hash, s);
  const auto shared = keyword_table::is_worth_sharing(value, keyword_bytes) ? value : blob{};
  for (std::size_t i = 0; i < sorted.size(); ++i)
    for (auto times = sorted[i]->times; times > 0; --times)
      columns_.add(slots_, s, column_of[i], *sorted[i], shared, replaced);
  reset_scratch();
}

void inverted_index::reset_scratch() {
  const auto kept = scratch_kept();
  const auto reset = [kept]<class Scratch>(Scratch& scratch) {
    if (scratch.capacity() > kept)
      scratch = Scratch{};
    else
      scratch.clear();
  };
  std::apply([&](auto&... each) { (reset(each), ...); },
             std::tie(found_, groups_, order_, found_words_, part_fields_, wholes_, record_, places_,
                      group_of_word_, group_of_term_));
  parts_ = 0;
  length_ = 0;
}

void inverted_index::write_record(const std::vector<field_number>& columns) {
  std::sort(part_fields_.begin(), part_fields_.end(), [](auto& a, auto& b) { return a.field < b.field; });
  std::size_t different = 0;
  for (const auto part : part_fields_) {
    if (different > 0 && part_fields_[different - 1].field == part.field) {
      part_fields_[different - 1].words += part.words;
      fields_.release(part.field);
    } else {
      part_fields_[different++] = part;
    }
  }
  part_fields_.resize(different);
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
    ++entries_[w].documents;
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
  auto& list = entries_[t].postings;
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

absl::InlinedVector<term_number, 128> inverted_index::terms_of(slot_t s) const {
  absl::InlinedVector<term_number, 128> terms;
  each_term(s, [&](term_number t) { terms.push_back(t); });
  sort_unique(terms);
  return terms;
}

void inverted_index::delete_slot(slot_t s) {
  const auto* at = read_fields(slots_.record(s), [&](field_number f, std::uint32_t words) {
    field_totals_[f].remove(words);
    fields_.release(f);
  });
  at = each_ascending(at, [&](field_number f) { fields_.release(f); });
  each_ascending(at, [&](term_id w) { --entries_[w].documents; });
  for (const auto t : terms_of(s)) {
    auto& list = entries_[t].postings;
    list.count_deleted();
    if (list.live() == 0) --live_terms_;
  }
  slots_.mark_deleted(s);
  ++deleted_slots_;
  deleted_words_ += slots_.length(s);
}

std::uint64_t inverted_index::memory_bytes() const {
  const auto scratch = capacity_bytes(found_) + capacity_bytes(groups_) + capacity_bytes(order_) +
                       capacity_bytes(found_words_) + capacity_bytes(part_fields_) + record_.capacity();
  return slots_.memory_bytes() + words_.memory_bytes() + entries_.memory_bytes() + list_bytes_ +
         fields_.memory_bytes() + field_totals_.memory_bytes() + columns_.memory_bytes() +
         whole_texts_.memory_bytes() + scratch;
}

} // namespace troupe::search
