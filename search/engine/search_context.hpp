#pragma once

#include "search/engine/engine_indexes.hpp"
#include "search/engine/typed_query.hpp"
#include "search/engine/workspace.hpp"
#include "search/text/known_fields.hpp"

#include <variant>

namespace troupe::search {

/// One engine as one request sees it. view(), known() and the queries that it parses tell nothing of values
/// that the caller may not read, or that lack the prefix of the request. `index`, `vectors`, inverted() and
/// slots() are not restricted. It refers to its arguments, and is valid until the engine changes.
class search_context {
public:
  /// `keys` are those that the caller may read; null allows all. `elsewhere` is null unless other engines
  /// take part in the search. If the search sees only some values, it makes or updates a view in the
  /// workspace, which may take long and reports to its pace.
  search_context(const engine_indexes& in, const search_request& asked, const key_ranges* keys,
                 workspace& used, const known_elsewhere* elsewhere = nullptr);

  bool wants_text() const { return request.mode != search_mode::semantic; }
  bool wants_vectors() const { return request.mode != search_mode::text; }

  bool has_synonyms() const { return synonyms_ != nullptr; }

  // Precondition of the functions below: there is a text index.
  /// Returns the text index as the caller sees it, with only the readable documents. Never null.
  const index_view* view() const { return whole_view_ ? &*whole_view_ : readable_view_; }
  const inverted_index& inverted() const { return *inverted_; }
  const slot_table& slots() const { return inverted_->slots(); }
  /// Returns the slot of a document. Precondition: the text index has it.
  slot_t slot_of(doc_id d) const { return slots().slot_of(d).value(); }
  /// Returns the fields that the readable values have.
  known_fields known() const { return {inverted(), view()}; }
  analyzer& words() const { return *caches->words; }
  /// Returns a request for the readable documents that match `wanted` in any field, and are in `among` unless
  /// that is null. It points to its arguments.
  text_request matching(const query_node& wanted, const slot_set* among = nullptr) const {
    return {.query = &wanted, .view = view(), .among = among, .words = &words()};
  }
  /// Returns the same as matching(), but for the fields that the search names, if it names any.
  text_request matching_in_fields(const query_node& wanted, const slot_set* among) const {
    return {.query = &wanted, .fields = &fields, .view = view(), .among = among, .words = &words()};
  }
  /// Parses the query in the query language and adds synonyms to it, or returns the syntax error.
  std::variant<query_node, query_problem> read_query() const;
  /// Interprets the query as plain text. With `corrects` false, mistyped words are left as they are.
  typed_query read_typed(bool corrects = true) const;
  /// Returns the query whose words are highlighted in hits that were found without it, for example by
  /// meaning. Returns nothing if the query is invalid, or is plain and has no words.
  std::optional<query_node> words_to_mark() const;

  const engine_indexes& index;
  const vector_index* vectors; ///< those of `index`, or search_source::no_vectors; null: there are none
  const search_request& request;
  const key_ranges* readable;      ///< null if, and only if, the caller may read all keys
  bool is_restricted;              ///< `readable` or the filter of a token hides values from the caller
  std::optional<view_scope> scope; ///< that of view(); none if it has all documents
  workspace& space;
  pace pacing;
  workspace::caches* caches = nullptr; ///< null without a text index
  std::vector<weighted_field> fields;  ///< search_request::fields, parsed; empty: all fields

private:
  const known_elsewhere* elsewhere_;
  const synonyms* synonyms_ = nullptr; ///< null if there are none, or the caller may not read their key
  const inverted_index* inverted_ = nullptr;
  const index_view* readable_view_ = nullptr; ///< set if `scope` is; the workspace owns it
  std::optional<index_view> whole_view_;      ///< set otherwise
};

} // namespace troupe::search
