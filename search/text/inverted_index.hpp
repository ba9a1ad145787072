#pragma once

// The inverted index proper: dictionary, posting lists, slot table and field columns, changed together. It
// does not depend on text analysis.
//
// Postings are those of terms (stems). The dictionary also has the words themselves, each with its term, for
// queries that concern spelling: prefixes and fuzzy words. A word may be its own term.
//
// Deletes leave tombstones, and space is reclaimed in passes. When deleted slots dominate, a pass first moves
// the oldest live documents to new slots. Then it visits every posting list and column once and removes
// tombstones where there are enough of them, and always those in front of the first slot that was live when
// the pass began (`cutoff`). Finally it frees the slots in front of `cutoff` and the terms without postings.

#include "search/text/columns/field_columns.hpp"
#include "search/text/field_names.hpp"
#include "search/text/postings/posting_list.hpp"
#include "search/text/postings/term_dictionary.hpp"
#include "search/text/short_texts.hpp"
#include "search/text/slot_table.hpp"

#include <absl/container/flat_hash_map.h>
#include <absl/container/inlined_vector.h>

#include <span>

namespace troupe::search {

/// One occurrence of a word in a text part.
struct occurrence {
  std::string_view word;
  std::uint32_t position = 0; ///< ascending within the part; equal: a part of the word before, such as "pdf"
                              ///< of "report.pdf"
};

/// The number of a term (a stem) in the dictionary. Terms have posting lists; words have a term.
using term_number = term_id;
inline constexpr term_number no_term = UINT32_MAX;

class inverted_index {
public:
  /// The words of one field, of many documents together.
  struct [[gnu::packed]] field_total {
    std::uint64_t words = 0;
    std::uint32_t documents = 0;

    void add(std::uint32_t of_document) {
      words += of_document;
      ++documents;
    }
    void remove(std::uint32_t of_document) {
      words -= of_document;
      --documents;
    }
    double average() const {
      return documents == 0 ? 0 : static_cast<double>(words) / static_cast<double>(documents);
    }
  };

  /// Adds a document: call add_part() for each of its texts in order, then commit(), which inserts or
  /// replaces it. `term_of` returns the term of a word; it is called once for each word of the dictionary.
  template <class Tokens, class TermOf>
  void add_part(std::string_view field, const Tokens& tokens, TermOf term_of, bool is_number = false) {
    const auto f = begin_part(field, std::size(tokens));
    std::array<term_number, short_texts::words_max> first_terms{};
    std::size_t words = 0;
    std::uint32_t last = 0;
    for (auto& t : tokens) {
      const auto w = intern(t.word);
      if (entries_[w].term == no_term) set_term(w, term_of(t.word));
      add_occurrence(w, f, t.position);
      if (words > 0 && t.position == last) continue; // a part of a word
      last = t.position;
      if (words < first_terms.size()) first_terms[words] = entries_[w].term;
      ++words;
    }
    end_part(words, first_terms, is_number);
  }
  /// The words are terms.
  template <class Tokens>
  void add_part(std::string_view field, const Tokens& tokens) {
    add_part(field, tokens, [](std::string_view word) { return word; });
  }
  /// The term is an exact match of the document too.
  void add_whole_text(std::string_view term) {
    if (wholes_.size() < short_texts::texts_max)
      wholes_.push_back(
          short_texts::hash_of_text(short_texts::add_term(0, short_texts::hash_of_term(term)), 1, term));
  }
  /// `value`: the one that the facts are from; `replaced`: the one before it. See keyword_table.
  void commit(doc_id d, const std::vector<field_fact>& facts, const blob& value = {},
              const blob& replaced = {});
  void erase(doc_id d);

  /// See text_index::reclaim_some().
  bool reclaim_some(std::size_t work);
  // See column_orders.
  void add_order(const order_name& name) { columns_.add_order(name); }
  bool order_some(std::size_t work) { return columns_.order_some(work); }

  /// How many documents contain a word, in this form.
  std::uint32_t documents_with(term_id word) const { return entries_[word].documents; }
  /// Whether this document does. Reads all its words.
  bool has_word(slot_t s, term_id word) const;
  /// Calls use(word) for each different word of a live document.
  template <class Use>
  void each_word(slot_t s, Use use) const {
    const auto skip = [](auto...) {};
    const auto* columns = read_fields(slots_.record(s), skip);
    each_ascending(each_ascending(columns, skip), use);
  }
  /// Calls use(term) for each different word of a live document.
  template <class Use>
  void each_term(slot_t s, Use use) const {
    each_word(s, [&](term_id w) { use(entries_[w].term); });
  }
  /// Larger than the number of each term. Never falls.
  term_number term_limit() const { return static_cast<term_number>(entries_.size()); }
  const slot_table& slots() const { return slots_; }
  /// Words and terms.
  const term_dictionary& words() const { return words_; }
  /// The term of a word that a document contains; no_term: no document does.
  term_number term_of(term_id word) const {
    return entries_[word].documents > 0 ? entries_[word].term : no_term;
  }
  /// The number of a term with postings; otherwise no_term.
  term_number find_term(std::string_view term) const {
    const auto t = words_.find(term);
    return t == term_dictionary::none || postings(t).live() == 0 ? no_term : t;
  }
  const field_names& fields() const { return fields_; }
  const field_columns& columns() const { return columns_; }
  void set_source(column_source source) { columns_.set_source(std::move(source)); }
  /// Calls use(field, words) for each text field of a document.
  template <class Use>
  void each_field(slot_t s, Use use) const {
    read_fields(slots_.record(s), use);
  }
  /// Words that a document with this field has in it, on average.
  double average_words(field_number f) const {
    return f < field_totals_.size() ? field_totals_[f].average() : 0; // it may have only facts
  }
  const short_texts& whole_texts() const { return whole_texts_; }
  /// See short_texts::hash_of_term().
  std::uint32_t hash_of(term_number t) const { return short_texts::hash_of_term(words_.text(t)); }
  const posting_list& postings(term_number t) const { return entries_[t].postings; }
  std::uint64_t live_terms() const { return live_terms_; }
  std::uint64_t memory_bytes() const;
  /// How many elements a buffer for one document may keep for the next: few compared to the index.
  std::size_t scratch_kept() const {
    // Lengths do not count the parts of words, of which an identifier has many.
    return std::min<std::uint64_t>(std::max(slots_.total_length() / 256, list_bytes_ / 1024), 16 * 1024);
  }

  // saved_index.cpp
  /// Calls write_documents(end) last, which has to list the documents in slots in front of `end`. Meanwhile
  /// reclaim_some() does nothing.
  void write(index_writer& out, const value_finder& value_of,
             const std::function<void(slot_t end)>& write_documents) const;
  /// For an empty index: read(), restore() for each listed document, and recount(). If the reader has failed
  /// after one of them, the index can only be destroyed.
  void read(index_reader& in);
  bool restore(slot_t s, doc_id d) { return slots_.restore(s, d); }
  void recount(index_reader& in);
  /// See field_columns.
  void read_keywords_in_values(const value_finder& value_of, std::size_t most) {
    columns_.read_keywords_in_values(slots_, value_of, most);
  }
  bool awaits_values() const { return columns_.awaits_values(); }

private:
  /// What is known of an entry of the dictionary, which may be a word of documents, a term, or both.
  struct entry {
    posting_list postings;       ///< of the term
    term_number term = no_term;  ///< of the word; no_term: not asked yet
    std::uint32_t documents = 0; ///< that contain the word
  };
  struct found_term {
    std::uint32_t position;
    std::uint32_t part;
    field_number field;
    std::uint32_t group;
  };
  /// The occurrences of one term in the document being added.
  struct term_group {
    term_number term;
    std::uint32_t count;
  };
  struct pass {
    enum class step : std::uint8_t { idle, moving, lists, columns } at = step::idle;
    slot_t next_move = 0;
    slot_t move_until = 0;
    slot_t cutoff = 0;
    term_number next_term = 0;
    std::size_t next_block = 0;
    field_number next_column = 0;
  };

  struct part_field {
    field_number field;
    std::uint32_t words;
  };
  field_number begin_part(std::string_view field, std::size_t words);
  /// `first_terms`: of the first words, as far as there are any.
  void end_part(std::size_t words, std::span<const term_number> first_terms, bool is_number);
  term_id intern(std::string_view word) {
    const auto w = words_.intern(word);
    entries_.grow_to(w + std::size_t{1});
    return w;
  }
  /// Those of a live document, each once.
  absl::InlinedVector<term_number, 128> terms_of(slot_t s) const;
  /// Returns where the fields end.
  template <class Use>
  static const std::uint8_t* read_fields(const std::uint8_t* at, Use use) {
    field_number f = 0;
    for (auto count = read_varint(at); count > 0; --count) {
      f += static_cast<field_number>(read_varint(at));
      use(f, static_cast<std::uint32_t>(read_varint(at)));
    }
    return at;
  }
  /// Calls use(number) for each number of an ascending list in a record; returns where the list ends.
  template <class Use>
  static const std::uint8_t* each_ascending(const std::uint8_t* at, Use use) {
    std::uint32_t n = 0;
    for (auto count = read_varint(at); count > 0; --count)
      use(n += static_cast<std::uint32_t>(read_varint(at)));
    return at;
  }
  void count_field(field_number f, std::uint32_t words);
  void set_term(term_id word, std::string_view term);
  void add_occurrence(term_id word, field_number f, std::uint32_t position);
  void reset_scratch();
  void append_terms(slot_t s);
  void append(term_number t, slot_t s, std::uint32_t count, std::span<const std::uint8_t> places);
  void write_record(const std::vector<field_number>& columns);
  void delete_slot(slot_t s);
  /// Moves a document to a new slot and returns how many postings that took.
  std::size_t move_document(slot_t from);
  bool begin_pass();
  void move_some(std::size_t& work);
  void reclaim_lists(std::size_t& work);
  void reclaim_columns(std::size_t& work);
  void remove_unused_words();
  void finish_pass();
  void write_terms(index_writer& out, std::size_t words, slot_t end) const;
  void read_terms(index_reader& in, const std::vector<bool>& words);
  std::optional<std::uint64_t> recount_slot(slot_t s, std::vector<slot_t>& found_in);

  slot_table slots_;
  term_dictionary words_;
  paged_array<entry> entries_; ///< by term_id
  field_names fields_;
  field_columns columns_;
  short_texts whole_texts_;
  paged_array<field_total> field_totals_; ///< by field number
  std::uint64_t list_bytes_ = 0;
  std::uint64_t live_terms_ = 0;
  std::uint64_t deleted_slots_ = 0; ///< slots deleted since the last pass began
  std::uint64_t deleted_words_ = 0; ///< their lengths
  pass pass_;

  // The document being added.
  std::vector<found_term> found_;
  std::vector<term_group> groups_;
  std::vector<term_id> found_words_;                          ///< each once
  std::vector<part_field> part_fields_;                       ///< a field may repeat until write_record()
  absl::flat_hash_map<term_id, std::uint32_t> group_of_word_; ///< places in groups_
  absl::flat_hash_map<term_number, std::uint32_t> group_of_term_;
  std::uint32_t parts_ = 0;
  std::uint32_t length_ = 0;          ///< words, without the parts of words
  std::vector<std::uint32_t> wholes_; ///< hashes of short texts
  /// The record for the slot table: text fields, each followed by its number of words; columns; words.
  /// Each as a count and ascending differences.
  std::vector<std::uint8_t> record_;
  std::vector<std::uint8_t> places_;
  std::vector<std::uint32_t> order_; ///< scratch: indexes into found_, by group
};

} // namespace troupe::search
