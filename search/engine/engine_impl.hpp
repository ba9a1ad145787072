#pragma once

// Private implementation of `engine`; only its .cpp files include this header.

#include "search/engine/corpus.hpp"
#include "search/engine/engine.hpp"
#include "search/engine/readable_views.hpp"
#include "search/words/plain_query.hpp"
#include "search/words/query_tree.hpp"

namespace troupe::search {

struct engine::impl {
  /// The stored embedding of a document; its vectors are in the vector index.
  struct value_embedding {
    revision_t revision;           ///< of the embedded value; 0: the document has no vectors
    std::vector<passage> passages; ///< empty while in reserve
  };
  /// A hit before its answer is built.
  struct ranked {
    doc_id doc = 0;
    double score = 0;
    bool has_words = false; ///< the query's
    double text_score = 0;
    std::uint32_t text_rank = 0;
    double vector_score = 0;
    std::uint32_t vector_rank = 0;
    std::uint32_t passage = 0;
  };
  /// A request with its parsed query and filter.
  struct plan {
    plan(const impl& engine, const search_request& asked, const key_ranges* readable);

    const search_request& request;
    bool restricted = false;                 ///< the caller may not read all keys
    const index_view* view = nullptr;        ///< of those that it may; null: all, or there is no text index
    const synonyms* synonym_rules = nullptr; ///< null: there are none that the caller may read
    std::vector<weighted_field> fields;
    std::optional<query_node> query; ///< text and hybrid; semantic if the query can be parsed
    std::optional<doc_set> within; ///< readable documents that pass filter and prefix; none: all of the view
    std::optional<doc_set> near;   ///< found by meaning; none: all that have a vector
    std::optional<query_node> whole; ///< plain: finds values of which a text is the query itself
    std::vector<search_correction> corrections;
    std::optional<query_node> filter;
    std::vector<std::string> filter_words;                     ///< without a field
    std::vector<sort_key> order;                               ///< empty: by score
    mutable std::size_t highlight_bytes = highlight_bytes_max; ///< of texts that may still be read

    /// The documents that may be found; null: all.
    const doc_set* allowed() const { return within ? &*within : view ? view->visible_documents() : nullptr; }
    /// Asks the text index for those of them that match.
    text_request matching(const query_node& wanted) const;
    std::size_t depth() const { return std::size_t{request.offset} + request.limit; }
    bool has_scores() const;
  };

  // engine.cpp
  value_embedding& embedding_of(doc_id d);
  void drop_vectors(doc_id d);

  bool is_synonyms(std::string_view key) const {
    return !settings.scope.synonyms_key.empty() && key == settings.scope.synonyms_key;
  }
  void set_synonyms(std::optional<synonyms> rules, revision_t revision);

  // engine_search.cpp
  std::optional<search_result> problem_with(const search_request& request) const;
  std::optional<search_result> parse(plan& p) const;
  /// Reads a query of the query language, and adds synonyms to it.
  std::variant<query_node, query_problem> read_query(const plan& p) const;

  // engine_order.cpp
  /// Sets plan::order. Precondition: the request has a sort key.
  std::optional<search_result> choose_order(plan& p) const;
  std::vector<ranked> sorted_hits(const plan& p, std::size_t depth, std::uint64_t& total) const;

  // engine_warnings.cpp
  /// Precondition: there is a text index.
  std::vector<std::string> warnings(const plan& p) const;

  // engine_plain.cpp
  plain_query typed_words(plan& p) const;
  void split_names(plain_query& typed, const plan& p) const;
  void correct_typos(plain_query& typed, plan& p) const;
  std::vector<query_node> telling(std::vector<query_node> words, const plan& p) const;
  /// Sets the query so that its words are marked in hits that were found otherwise.
  void mark_typed_words(plan& p) const;
  /// Sets what a plain query has to match. Call when `within` is known.
  void find_typed_words(plan& p) const;

  text_request text_part(const plan& p, std::size_t hits_max) const;
  std::vector<ranked> text_hits(const plan& p, std::size_t depth, std::uint64_t& total) const;
  void join(const plan& p, std::vector<ranked>& texts, const std::vector<ranked>& others) const;
  std::vector<ranked> fused(const plan& p, std::vector<ranked> texts,
                            const std::vector<ranked>& vectors) const;
  result<std::vector<ranked>> vector_hits(plan& p, std::size_t depth) const;
  doc_set found_by(const plan& p) const;
  std::vector<facet_result> facets(const plan& p) const;
  search_hit hit_of(const plan& p, const ranked& r) const;
  /// Adds explanations to the hits with these ranks.
  void explain(const plan& p, std::span<const ranked> ranks, std::vector<search_hit>& hits) const;
  std::vector<search_snippet> highlights(const plan& p, const ranked& r) const;
  std::vector<search_snippet> marked_words(const document& d, const search_request& request,
                                           const query_node& query, std::size_t& bytes_left) const;

  document document_of(doc_id d) const {
    auto& e = docs.at(d);
    return {e.key, e.value.view(), e.type, e.mod_revision};
  }

  /// How both indexes order documents of equal score.
  vector_tie_break by_key() const { return {corpus::key_of, &docs}; }

  /// What add_highlights() marks, kept from one hit of a page to the next.
  struct marked_query {
    std::string text;
    search_syntax syntax;
    bool typos;
    bool as_you_type;
    std::optional<key_ranges> readable;
    std::optional<query_node> query;

    friend bool operator==(const marked_query& a, const search_request& b) {
      return a.text == b.query && a.syntax == b.syntax && a.typos == b.typos &&
             a.as_you_type == b.as_you_type;
    }
  };
  mutable std::optional<marked_query> last_marked;

  engine_settings settings;
  corpus docs;
  std::optional<text_index> text;
  mutable readable_views views; ///< of `text`
  std::optional<vector_index> vectors;
  std::optional<synonyms> synonym_rules;
  revision_t synonyms_revision;
  std::vector<value_embedding> value_embeddings; ///< by document
  doc_set reserve;   ///< documents whose vectors were loaded and not adopted yet: hidden in `vectors`
  revision_t loaded; ///< newest mod_revision in the loaded file
};

} // namespace troupe::search
