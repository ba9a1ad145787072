// Saving and loading an inverted index.
//
// Writes go on while it is saved, and nothing is copied for that. As long as no space is reclaimed, all parts
// of the index only grow, so the slots in front of the end that the table had at the start keep their
// postings and facts while they are live. The documents are listed last: one that is still in such a slot
// then is in the file whole, and the others are tombstones or left out. Counts would be of different moments,
// so none is saved. Loading counts again, which also checks that the parts fit together.

#include "search/text/inverted_index.hpp"
#include "search/text/saved/saved_stream.hpp"

namespace troupe::search {

namespace {

/// As inverted_index::each_ascending(), as long as use(number) returns true.
template <class Use>
bool all_ascending(checked_varints& record, Use use) {
  std::uint32_t n = 0;
  for (auto count = record.next(); count > 0; --count)
    if (n += static_cast<std::uint32_t>(record.next()); record.failed() || !use(n)) return false;
  return true;
}

} // namespace

void inverted_index::write(index_writer& out, const value_finder& value_of,
                           const std::function<void(slot_t)>& write_documents) const {
  const auto end = slots_.end();
  out.value(slots_.to_stored(0));
  out.number(end);
  fields_.write(out);
  whole_texts_.write(out, slots_); // before the first pause, so all its slots are in front of `end`
  const auto words = words_.limit();
  words_.write(out);
  write_terms(out, words, end);
  columns_.write(out, slots_, end, value_of);
  slots_.write(out, end);
  write_documents(end);
}

void inverted_index::write_terms(index_writer& out, std::size_t words, slot_t end) const {
  // The file numbers the entries that have postings.
  std::vector<std::uint32_t> numbers(words); // plus 1; 0: no term
  std::uint32_t terms = 0;
  for (term_id w = 0; w < words; ++w) {
    if (!postings(w).empty()) numbers[w] = ++terms;
    out.may_pause(5);
  }
  out.number(terms);
  for (term_id w = 0; w < words; ++w) {
    out.number(entries_[w].term < words ? numbers[entries_[w].term] : 0);
    out.number(numbers[w]);
    out.may_pause();
  }
  for (term_number t = 0; t < words; ++t) {
    if (numbers[t] != 0) postings(t).write(out, slots_, end);
    out.may_pause();
  }
}

void inverted_index::read(index_reader& in) {
  slots_.begin_at(in.value<slot_t>());
  const auto end = in.count(2);
  in.require(end < slot_table::slots_max, "there are too many slots");
  fields_.read(in);
  whole_texts_.read(in, slots_, end);
  if (in.failed()) return;
  const auto words = words_.read(in);
  if (!in.failed()) read_terms(in, words);
  if (!in.failed()) columns_.read(in, slots_, end);
  slots_.read(in, end);
}

void inverted_index::read_terms(index_reader& in, const std::vector<bool>& words) {
  std::vector<term_id> names(in.count(3), no_term); // by the file's number of a term
  entries_.grow_to(words.size());
  for (term_id w = 0; w < entries_.size() && !in.failed(); ++w) {
    in.pacing().spend(100);
    // 0 becomes no_term.
    const auto term = static_cast<term_number>(in.number(names.size()) - 1);
    const auto as_term = static_cast<term_number>(in.number(names.size()) - 1);
    if (!words[w]) continue; // a free number, or that of a word which came during the save
    entries_[w].term = term;
    if (as_term != no_term) in.require(std::exchange(names[as_term], w) == no_term, "a term has two names");
  }
  for (term_id w = 0; w < entries_.size(); ++w)
    if (auto& term = entries_[w].term; term != no_term) term = names[term];
  for (std::size_t t = 0; t < names.size() && !in.failed(); ++t) {
    posting_list list;
    list.read(in);
    if (list.empty() || !in.require(names[t] != no_term, "a term has no name")) continue;
    list_bytes_ += list.heap_bytes();
    entries_[names[t]].postings = std::move(list);
  }
}

/// The reverse of delete_slot(). Returns the sum of scattered() over the terms; nothing if the record is
/// impossible. `found_in`: by term, the last slot that has it.
std::optional<std::uint64_t> inverted_index::recount_slot(slot_t s, std::vector<slot_t>& found_in) {
  checked_varints record{slots_.whole_record(s)};
  std::uint64_t length = 0;
  std::uint64_t sum = 0;
  const auto column = [&](field_number f) {
    if (!fields_.is_named(f)) return false;
    fields_.acquire(f);
    return true;
  };
  const auto text_field = [&](field_number f) {
    if (!column(f)) return false;
    const auto words = static_cast<std::uint32_t>(record.next());
    count_field(f, words);
    length += words;
    return true;
  };
  const auto word = [&](term_id w) {
    if (w >= entries_.size() || entries_[w].term == no_term) return false;
    ++entries_[w].documents;
    if (std::exchange(found_in[entries_[w].term], s) != s) sum += scattered(entries_[w].term);
    return true;
  };
  const bool possible = all_ascending(record, text_field) && all_ascending(record, column) &&
                        all_ascending(record, word) && record.is_at_end() && length == slots_.length(s);
  return possible ? std::optional{sum} : std::nullopt;
}

void inverted_index::recount(index_reader& in) {
  // Records and posting lists both say which slot has which term. Each pair is added once and taken off once.
  std::uint64_t balance = 0;
  std::vector<slot_t> found_in(entries_.size(), slot_table::slots_max);
  field_totals_.grow_to(fields_.limit());
  for (slot_t s = 0; s < slots_.end(); ++s) {
    if (!slots_.live(s)) continue;
    const auto terms = recount_slot(s, found_in);
    if (!in.require(terms.has_value(), "a document has an impossible record")) return;
    balance += scattered(s) * *terms;
    in.pacing().spend(100 + slots_.length(s) * std::size_t{10});
  }
  for (term_number t = 0; t < entries_.size(); ++t) {
    auto& list = entries_[t].postings;
    const auto live = list.recount(slots_);
    if (!in.require(live.has_value(), "a term has impossible postings")) return;
    balance -= *live * scattered(t);
    live_terms_ += list.live() > 0 ? 1 : 0;
    in.pacing().spend(20 + list.live() * std::size_t{10});
  }
  in.require(balance == 0, "the postings are not those of the documents");
  deleted_slots_ = slots_.end() - slots_.documents();
}

} // namespace troupe::search
