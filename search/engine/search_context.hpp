#pragma once

#include "search/engine/engine_indexes.hpp"
#include "search/engine/typed_query.hpp"
#include "search/engine/workspace.hpp"
#include "search/text/known_fields.hpp"

#include <variant>

namespace troupe::search {

/// One engine as one request sees it. Words, statistics and synonyms that are read through it tell nothing of
/// keys that the caller may not read. It refers to its arguments, and is valid until the engine changes.
class search_context {
public:
  search_context(const engine_indexes& in, const search_request& asked, const key_ranges* keys,
                 workspace& used, const known_elsewhere* elsewhere = nullptr);

  bool wants_text() const { return request.mode != search_mode::semantic; }
  bool wants_vectors() const { return request.mode != search_mode::text; }

  // Precondition of the functions below: there is a text index.
  const index_view* view() const { return whole_view_ ? &*whole_view_ : readable_view_; }
  const inverted_index& inverted() const { return *inverted_; }
  const slot_table& slots() const { return inverted_->slots(); }
  slot_t slot_of(doc_id d) const { return slots().slot_of(d).value(); }
  known_fields known() const { return {inverted(), view()}; }
  analyzer& words() const { return *caches->words; }
  /// Asks for the readable documents that match in any field. `among`: null is all.
  text_request matching(const query_node& wanted, const slot_set* among = nullptr) const {
    return {.query = &wanted, .view = view(), .among = among};
  }
  /// The same in the fields that the request names.
  text_request matching_in_fields(const query_node& wanted, const slot_set* among) const {
    return {.query = &wanted, .fields = &fields, .view = view(), .among = among};
  }
  /// Reads the query in the query language, and adds synonyms to it.
  std::variant<query_node, query_problem> read_query() const;
  typed_query read_typed(bool corrects = true) const;
  /// What is highlighted in hits that were found otherwise. None: the query is invalid or has no words.
  std::optional<query_node> words_to_mark() const;

  const engine_indexes& index;
  const vector_index* vectors; ///< those of `index`, or search_source::no_vectors; null: there are none
  const search_request& request;
  const key_ranges* readable; ///< null if, and only if, the caller may read all keys
  workspace& space;
  pace pacing;
  workspace::caches* caches = nullptr; ///< null without a text index
  std::vector<weighted_field> fields;

private:
  const known_elsewhere* elsewhere_;
  const synonyms* synonyms_ = nullptr;
  const inverted_index* inverted_ = nullptr;
  const index_view* readable_view_ = nullptr;
  std::optional<index_view> whole_view_;
};

} // namespace troupe::search
