#pragma once

#include "search/text/inverted_index.hpp"
#include "search/text/postings/posting_cursor.hpp"
#include "search/text/postings/recent_lists.hpp"
#include "search/text/postings/term_unions.hpp"
#include "search/text/slot_set.hpp"

#include <absl/container/flat_hash_map.h>

#include <functional>

namespace troupe::search {

/// Advances the cursor to one of these slots, unless it is at one; null stands for all. Returns false at the
/// end.
inline bool seek_among(posting_cursor& at, const slot_set* among) {
  for (slot_t next = 0;
       among != nullptr && at.slot() != no_slot && (next = among->next(at.slot())) != at.slot();) {
    if (next == no_slot) return false;
    at.seek(next);
  }
  return at.slot() != no_slot;
}

/// What a search worker keeps of one index for later searches.
struct posting_caches {
  term_unions unions;
  recent_lists lists;
  order_requests requests;

  std::uint64_t memory_bytes() const { return unions.memory_bytes() + lists.memory_bytes(); }
};

/// The dictionary and the statistics of an index, as they would be if it had only some of its documents. A
/// search that asks nothing else tells nothing about the other documents, not even by its scores. The index
/// must outlive its views. A view belongs to one thread: it has the meter and the caches of its searches.
class index_view {
public:
  /// Makes a view of all documents, which costs nothing and stays valid when the index changes. `caches` must
  /// be those of this index; with null nothing is cached.
  explicit index_view(const inverted_index& index, pace pacing = {}, posting_caches* caches = nullptr)
      : index_(index), pacing_(pacing), caches_(caches) {}
  /// Takes time for each visible document. Questions about a word then read its postings. After the index
  /// has changed, call catch_up() first.
  index_view(const inverted_index& index, const doc_set& visible, pace pacing = {},
             posting_caches* caches = nullptr);

  /// Follows the changes of the index, with time for each document that was put since the last call. False
  /// if a new view is needed or takes less time; this one must not be used then. Precondition: the view has
  /// only some documents. `passing`, if set, gets the new slots that are visible, and returns those that stay
  /// so.
  bool catch_up(const std::function<bool(doc_id)>& is_visible,
                const std::function<slot_set(const slot_set&)>& passing = {});

  const inverted_index& index() const { return index_; }
  const pace& pacing() const { return pacing_; }
  /// Where searches note the ordered indexes that they miss. May be null.
  order_requests* requests() const { return caches_ != nullptr ? &caches_->requests : nullptr; }
  /// As term_unions::of(), perhaps with hidden slots.
  slot_set slots_with_any(const std::string& name, std::span<const term_number> terms) const;
  /// As recent_lists::phrase_matches(), hidden slots included.
  std::vector<found_match> phrase_matches(const phrase_terms& phrase, const phrase_finder& find) const {
    return caches_ != nullptr ? caches_->lists.phrase_matches(index_, phrase, find) : find();
  }
  /// One for each word of the documents that begins so, in no particular order. Several may have the same
  /// term.
  std::vector<completion> completions_of(std::string_view beginning) const;
  /// Returns whether a word that begins so fits. It may also ask about words of hidden documents.
  bool any_completion(std::string_view beginning, const std::function<bool(term_id)>& fits) const;
  /// Returns whether the documents have a word that begins so.
  bool has_completion(std::string_view beginning) const;

  /// Null: all.
  const slot_set* visible() const { return some_ ? &some_->slots : nullptr; }
  const doc_set* visible_documents() const { return some_ ? &some_->docs : nullptr; }
  bool hides(slot_t s) const { return some_ && !some_->slots.contains(s); }
  /// Whether so few documents are visible that it is faster to begin with them than with the postings.
  bool has_few() const { return some_ && some_->slots.is_list(); }
  bool seek_visible(posting_cursor& at) const { return seek_among(at, visible()); }

  std::uint64_t documents() const { return some_ ? some_->docs.size() : index_.slots().documents(); }
  std::uint64_t total_length() const { return some_ ? some_->total_length : index_.slots().total_length(); }
  std::uint64_t documents_with_term(term_number t) const;
  // As in inverted_index.
  std::uint64_t documents_with(term_id word) const;
  term_number term_of(term_id word) const;
  term_number find_term(std::string_view term) const;
  double average_words(field_number f) const;

  std::uint64_t memory_bytes() const;

private:
  /// Terms whose number of documents is remembered; then all are forgotten.
  static constexpr std::size_t counted_terms_max = 4'096;

  struct subset {
    slot_set slots;
    doc_set docs = {};
    std::uint64_t total_length = 0;
    /// A map, because the other documents may have millions of fields.
    absl::flat_hash_map<field_number, inverted_index::field_total> field_totals = {};
    /// Visible documents by term, until one of them changes.
    mutable absl::flat_hash_map<term_number, std::uint64_t> counted_terms = {};
    /// The last beginning of own_words(), with its result, until a visible document changes.
    mutable std::optional<std::pair<std::string, std::vector<term_id>>> begun = {};
    // Of the slot table, when the view last looked at it.
    slot_t end = 0;
    std::uint64_t documents = 0;
    std::uint64_t renumberings = 0;
  };

  /// Up to so many words in all visible documents, reading them beats asking the postings of many words.
  static constexpr std::uint64_t own_words_max = 16'384;

  bool reads_own_words() const { return has_few() && some_->total_length <= own_words_max; }
  /// Returns the different words of the visible documents that begin so.
  const std::vector<term_id>& own_words(std::string_view beginning) const;
  /// Each changes the statistics, but not the sets.
  void add(slot_t s);
  void remove(slot_t s);
  void note_slot_table();
  std::uint64_t count(term_number t, std::optional<term_id> word, std::uint64_t most) const;

  const inverted_index& index_;
  pace pacing_;
  posting_caches* caches_;
  std::optional<subset> some_; ///< none: all documents
};

} // namespace troupe::search
