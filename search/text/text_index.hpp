#pragma once

// Full-text index in memory, built for continuous updates and deletes. Ranking is BM25 (Robertson and
// Zaragoza, "The Probabilistic Relevance Framework: BM25 and Beyond", 2009, section 3), with the same idf as
// SQLite's FTS5 so that results can be compared.

#include "command/search.hpp"
#include "search/documents/doc_set.hpp"
#include "search/documents/document.hpp"
#include "search/words/analyzer.hpp"
#include "search/words/query_tree.hpp"

#include <experimental/propagate_const>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace troupe::search {

class index_view;
class inverted_index;
class score_boosts;
class slot_set;

struct text_settings {
  analyzer_settings words;
  double k1 = 1.2;
  double b = 0.75;
};

struct scored_doc {
  doc_id doc = 0;
  double score = 0;
};

struct text_answer {
  std::vector<scored_doc>
      hits;                ///< best first; equal scores by ascending key (see text_request), else by doc_id
  std::uint64_t total = 0; ///< number of all matching documents
};

struct text_request {
  const query_node* query = nullptr;  ///< selects and ranks documents
  const query_node* filter = nullptr; ///< must match as well but does not affect the ranking; null: no filter
  const doc_set* within = nullptr;    ///< search only these documents; null: all
  const std::vector<weighted_field>* fields =
      nullptr; ///< fields searched by text nodes that name no field; null or empty: all fields
  std::size_t hits_max = 10;
  /// Returns the key of a document, which orders documents of equal score.
  std::string_view (*key_of)(const void* keys, doc_id d) = nullptr;
  const void* keys = nullptr;
  /// Unlike with `within`, other documents do not count for the scores either. Null: all.
  const index_view* view = nullptr;
  const slot_set* among = nullptr; ///< as `within`, for a set from slots_matching()
  bool among_all_match = false;    ///< of these, so they need not be counted again
  doc_id in_key_order = 0;         ///< the documents below this one ascend with their keys
  /// Multiply the scores, which are 1 for a query without words. Null: there are none.
  const score_boosts* boosts = nullptr;
  std::vector<plan_step>* steps = nullptr; ///< If set, it gets the steps of the conditions on fields.
  analyzer* words = nullptr; ///< of this thread; a query with a condition on an element needs it
};

struct similar_words {
  std::uint8_t distance = 0;                ///< edits between each of them and the word that was typed
  std::vector<std::string> words;           ///< those in most documents first; empty: there are none
  std::vector<std::string> beginnings = {}; ///< of those words, if the typed one was not finished
};

/// Threads may call const member functions at the same time, each with views of its own.
class text_index {
public:
  /// errc::invalid_argument: an unknown language. `words`: an analyzer with these settings that other indexes
  /// of this thread use too; null: the index gets its own.
  static result<text_index> make(const text_settings& settings, std::shared_ptr<analyzer> words = {});
  /// An index with the same settings, analyzer and column_source, and no documents.
  text_index empty_like() const;
  text_index(text_index&&) noexcept;
  text_index& operator=(text_index&&) noexcept;
  ~text_index();

  /// Inserts or replaces.
  /// `value`: what `content` was extracted from; the index may refer to it instead of copying its strings.
  /// `replaced`: the value of the last put() of this document.
  void put(doc_id d, const extracted& content, const blob& value = {}, const blob& replaced = {});
  void erase(doc_id d);
  /// Background work: reclaims space of replaced and erased documents and merges posting blocks, examining
  /// about `work` postings. Returns whether more work is left. Search results do not change.
  bool reclaim_some(std::size_t work);

  /// What an index_view is made of, for searches that must tell nothing about other documents. It stays in
  /// its place when this object is moved.
  const inverted_index& inverted() const;
  inverted_index& inverted();

  text_answer search(const text_request& ask) const;
  /// All matching documents, without ranking.
  doc_set matches(const text_request& ask) const;
  /// The same as live slots, which the columns of the index are addressed by.
  slot_set slots_matching(const text_request& ask) const;
  /// The matches that score at least as much as the one of rank `hits_max`, in the order of their slots.
  text_answer best_with_ties(const text_request& ask) const;
  /// Whether so many documents match.
  bool matches_at_least(const text_request& ask, std::size_t count) const;
  /// Whether a document has this term, or a word that begins so.
  bool contains(std::string_view term, const index_view* view = nullptr) const;
  /// Whether a document has the large number that this word spells; see column_source.
  bool contains_number(std::string_view word, const index_view* view = nullptr) const;
  bool contains_beginning(std::string_view beginning, const index_view* view = nullptr) const;
  /// Whether more than half of the documents have this term.
  bool is_common(std::string_view term, const index_view* view = nullptr) const;
  /// The words of documents that are most similar to one that no document has.
  similar_words nearest(std::string_view word, std::size_t words_max, const index_view* view = nullptr) const;
  /// The same for a word that is not finished: also words that begin similarly.
  similar_words nearest_beginning(std::string_view beginning, std::size_t words_max,
                                  const index_view* view = nullptr) const;
  std::uint64_t documents_with(std::string_view term, const index_view* view = nullptr) const;
  /// Counts the values of a field within a set of documents: most frequent first, at most `limit`; ties by
  /// type (numbers, booleans, strings) and value.
  std::vector<facet_value> facets(std::string_view field, const doc_set& over, std::size_t limit) const;
  /// The parts of the scores that search() gives these documents; empty for one that does not match.
  std::vector<std::vector<score_addend>> explain(const text_request& ask, std::span<const doc_id> docs) const;

  std::uint64_t documents() const;
  std::uint64_t terms() const;
  /// Approximate memory in use by postings, dictionary and columns, including space that is not reclaimed
  /// yet. Without the analyzer.
  std::uint64_t memory_bytes() const;

  /// The analyzer of the documents. Queries need one with the same settings.
  analyzer& words();
  /// Replaces it by another one with the same settings, so that another thread can change this index.
  void use_analyzer(std::shared_ptr<analyzer> words);

private:
  struct impl;
  explicit text_index(std::unique_ptr<impl> parts);
  std::experimental::propagate_const<std::unique_ptr<impl>> impl_;
};

} // namespace troupe::search
