#pragma once

// Private implementation of `engine`; only its .cpp files include this header.

#include "search/engine/chosen_fields.hpp"
#include "search/engine/corpus.hpp"
#include "search/engine/engine.hpp"
#include "search/engine/query_rules.hpp"
#include "search/engine/typed_query.hpp"
#include "search/engine/workspace.hpp"
#include "search/text/columns/collation.hpp"
#include "search/text/columns/field_counts.hpp"
#include "search/text/columns/field_places.hpp"
#include "search/text/columns/leading_slots.hpp"
#include "search/text/columns/score_boosts.hpp"
#include "search/text/columns/sort_value.hpp"
#include "search/words/query_tree.hpp"

#include <functional>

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
    bool is_whole = false;                     ///< hybrid: one of its texts is the query
    bool has_all_words = false;                ///< see mark_all_words()
    std::vector<sort_value> order_values = {}; ///< for each of plan::keys
    sort_value group = {};                     ///< its value for `distinct`, if it has one
    std::uint32_t pin = 0;                     ///< its place among the pinned hits, from 1; 0: it is none

    bool is_pinned_before(const ranked& other) const {
      return pin != 0 && (other.pin == 0 || pin < other.pin);
    }
  };
  /// Returns the first hits of a set, at most so many.
  using hit_finder = std::function<std::vector<ranked>(const slot_set&, std::size_t)>;

  /// A request with its parsed query and filter.
  struct plan {
    plan(const impl& engine, const search_request& asked, const key_ranges* readable, workspace& used);
    plan(const plan&) = delete;
    plan& operator=(const plan&) = delete;

    const search_request& request;
    workspace& space;
    pace pacing;
    bool restricted = false; ///< the caller may not read all keys
    // Null without a text index.
    workspace::caches* caches = nullptr;
    const index_view* view = nullptr;        ///< of the keys that the caller may read
    std::optional<index_view> all;           ///< that view, if it may read all
    const synonyms* synonym_rules = nullptr; ///< null: there are none that the caller may read
    std::vector<weighted_field> fields;
    std::optional<query_node> query; ///< text and hybrid; semantic if the query can be parsed
    std::optional<doc_set> within;   ///< readable documents with the prefix; none: all of the view
    std::optional<slot_set>
        among;                ///< those that pass the filter too; none: all of the view, or no text index
    bool is_filtered = false; ///< by the filter, a place, or a rule that hides
    std::optional<slot_set> unfiltered;  ///< what `among` was before that
    std::optional<doc_set> near;         ///< found by meaning; none: all that have a vector
    std::optional<query_node> all_words; ///< plain, if `query` finds values with only some of them
    std::optional<query_node> whole;     ///< plain, hybrid: finds values of which a text is the query itself
    std::vector<search_correction> corrections;
    std::optional<query_node> filter;
    std::vector<std::string> filter_words; ///< without a field
    std::vector<sort_key> order;           ///< as asked; empty: by score
    /// What the hits are ordered by before their keys: `order` and the tie-break. Empty: by score.
    std::vector<sort_key> keys;
    std::optional<collation> alphabet;  ///< of the keys
    std::optional<field_places> places; ///< in the field of search_request::near
    std::optional<score_boosts> boosts;
    std::vector<query_node> boost_conditions; ///< of the request
    std::vector<doc_id> pinned;               ///< in their order; all pass the filter
    const known_elsewhere* elsewhere = nullptr;
    mutable std::size_t highlight_bytes = highlight_bytes_max; ///< of texts that may still be read

    /// The documents that may be found, but for the filter; null: all.
    const doc_set* allowed() const { return within ? &*within : view ? view->visible_documents() : nullptr; }
    /// Asks the text index for those of them that pass the filter and match.
    text_request matching(const query_node& wanted) const;
    /// The same for the values that search_request::fill counts.
    text_request counted_for_fill(const query_node& wanted) const;
    std::size_t depth() const { return std::size_t{request.offset} + request.limit; }
    bool has_scores() const;
    /// Whether values that are far in meaning are left out by the range of the similarities.
    bool wants_relevant() const;
    bool has_floor() const { return request.min_similarity || request.auto_similarity; }
  };

  // engine.cpp
  void set_embedding(doc_id d, value_embedding embedding);
  void drop_vectors(doc_id d);

  bool is_synonyms(std::string_view key) const {
    return !settings.scope.synonyms_key.empty() && key == settings.scope.synonyms_key;
  }
  void set_synonyms(std::optional<synonyms> rules, revision_t revision);

  // engine_renewal.cpp
  /// Puts a document into the text index, and into the one that is to replace it.
  void index_text(doc_id d, const blob& replaced);
  /// Returns whether there is more to do. Precondition: the text index is neither being saved nor loaded.
  bool renew_some();
  bool fill_renewal();

  // engine_save_text.cpp
  /// As docs.reserve().
  doc_id number_for(std::string_view key);
  /// Whether the loaded text index has the value that was just put.
  bool confirm(doc_id d);
  void erase_text(doc_id d);
  std::function<const blob&(doc_id)> values() const {
    return [this](doc_id d) -> const blob& { return docs.at(d).value; };
  }

  // engine_search.cpp
  std::optional<search_result> problem_with(const search_request& request) const;
  std::optional<search_result> parse(plan& p) const;
  /// Reads a query of the query language, and adds synonyms to it.
  std::variant<query_node, query_problem> read_query(const plan& p) const;

  /// Call after parse(). Returns the hits up to plan::depth(), in their order, and sets all of the result but
  /// its hits; that may be a bad request.
  std::vector<ranked> rank(plan& p, search_result& out) const;
  /// Appends these hits to the result.
  void present(const plan& p, std::span<const ranked> page, search_result& out) const;

  // engine_order.cpp
  /// Sets plan::order and plan::keys.
  std::optional<search_result> choose_order(plan& p) const;
  /// The first `depth` matches of the query, in a set of them if there is one. Sets `total` to their number.
  std::vector<ranked> first_matches(const plan& p, const slot_set* among, std::size_t depth,
                                    std::uint64_t& total) const;
  /// The first `depth` of some slots by plan::keys. `scored`, in the order of their slots, are those with a
  /// score.
  std::vector<ranked> first_by_keys(const plan& p, slot_set among, std::size_t depth,
                                    std::span<const scored_doc> scored) const;
  /// Sets ranked::order_values, and sorts by them and by key.
  void sort_hits(const plan& p, std::vector<ranked>& hits) const;
  /// The first hit of each group, up to plan::depth().
  std::vector<ranked> first_of_groups(const plan& p, slot_set left, const slot_groups& groups,
                                      const hit_finder& first) const;
  void narrow(const plan& p, const sort_key& key, std::span<const scored_doc> scored,
              slot_choice& choice) const;
  bool choose_among_first_keys(const plan& p, slot_choice& choice) const;
  void choose_by_key(const plan& p, slot_choice& choice) const;

  // engine_options.cpp
  /// Call before the filter changes plan::among. Returns that set.
  slot_set& begin_filter(plan& p) const;
  void apply_places(plan& p) const;
  std::optional<search_result> read_boosts(plan& p) const;
  /// For semantic and hybrid scores.
  double boosted(const plan& p, doc_id d, double score) const;
  /// Call when the filter is complete.
  void apply_rules(plan& p) const;
  /// As `first` does, but with the pinned hits in front.
  std::vector<ranked> pinned_first(const plan& p, slot_set among, std::size_t depth,
                                   const hit_finder& first) const;

  // engine_setting_warnings.cpp
  /// Those that name the collection. Unlike warnings(), they count if one engine of a search has them.
  std::vector<std::string> collection_warnings(const plan& p, bool found_nothing) const;

  // engine_warnings.cpp
  /// Precondition: there is a text index.
  std::vector<std::string> warnings(const plan& p) const;

  // engine_plain.cpp
  typed_query read_typed(const plan& p, bool corrects = true) const;
  /// Sets the query so that its words are marked in hits that were found otherwise.
  void mark_typed_words(plan& p) const;
  /// Sets what a plain query has to match. Call when `among` is known.
  void find_typed_words(plan& p) const;
  /// Sets ranked::has_all_words.
  void mark_all_words(const plan& p, std::span<ranked> hits) const;

  // engine_fusion.cpp
  result<std::vector<ranked>> vector_hits(plan& p, std::size_t depth) const;
  /// For search_request::auto_similarity; none if there are too few vectors to tell.
  std::optional<double> estimated_floor(const plan& p) const;
  /// The documents that vector_hits() has chosen from.
  doc_set found_by_meaning(const plan& p) const;
  void join(const plan& p, std::vector<ranked>& texts, const std::vector<ranked>& others) const;
  /// `best`: the greatest score by words. `nearest`, `farthest`: the range of the scores by meaning.
  static double fused_score(const search_request& request, const ranked& r, double best, double nearest,
                            double farthest);
  std::vector<ranked> fused(const plan& p, std::vector<ranked> texts,
                            const std::vector<ranked>& vectors) const;
  /// The first `depth` of some slots, of which `scored`, in their order, have a score.
  std::vector<ranked> first_scored(const plan& p, const std::vector<ranked>& scored, const slot_set& among,
                                   std::size_t depth) const;

  // engine_search.cpp
  text_request text_part(const plan& p, std::size_t hits_max) const;
  std::vector<ranked> text_hits(const text_request& ask, std::uint64_t& total) const;
  /// As rank(), with so many hits of each ranking in semantic and hybrid mode.
  std::vector<ranked> rank_among(plan& p, std::size_t candidates, search_result& out) const;
  slot_set found_by(const plan& p) const;
  void add_facets(const plan& p, const slot_set& found, const slot_groups* groups, search_result& out) const;
  search_hit hit_of(const plan& p, const ranked& r) const;
  /// Adds explanations to the last hits, which have these ranks.
  void explain(const plan& p, std::span<const ranked> ranks, std::vector<search_hit>& hits) const;
  std::vector<search_snippet> highlights(const plan& p, const ranked& r) const;
  std::vector<search_snippet> marked_words(const plan& p, const document& d, const query_node& query,
                                           std::size_t& bytes_left) const;

  document document_of(doc_id d) const {
    const auto e = docs.at(d);
    return {e.key, e.value.view(), e.type, e.mod_revision};
  }

  extracted content_of(doc_id d) const {
    return extract(document_of(d), settings.searched, settings.html, settings.geo);
  }
  void forget_caches() { cache_owner = std::make_shared<char>(); }
  // Precondition: there is a text index.
  const slot_table& slots() const { return text->inverted().slots(); }
  slot_t slot_of(doc_id d) const { return slots().slot_of(d).value(); }

  /// How both indexes order documents of equal score.
  vector_tie_break by_key() const { return {corpus::key_of, &docs}; }

  engine_settings settings;
  std::shared_ptr<const collection> of; ///< null: the keys outside of collections
  query_rules rules;
  corpus docs;
  std::optional<text_index> text;
  /// Of what workspaces remember of `text` and of the synonyms; see forget_caches().
  std::shared_ptr<const void> cache_owner = std::make_shared<char>();
  struct renewed_text {
    text_index index;
    doc_id next = 0; ///< it has the documents before this one
  };
  std::unique_ptr<renewed_text> renewal; ///< is being filled to replace `text`
  std::optional<vector_index> vectors;
  std::optional<synonyms> synonym_rules;
  revision_t synonyms_revision;
  paged_array<value_embedding> value_embeddings; ///< by document; grows only for those with vectors
  std::uint64_t passage_bytes = 0;               ///< what they have allocated
  doc_set reserve;   ///< documents whose vectors were loaded and not adopted yet: hidden in `vectors`
  revision_t loaded; ///< newest mod_revision in the loaded file

  /// A value that the loaded text index has, and that was not put yet. Its key is reserved in `docs`.
  struct loaded_value {
    revision_t mod_revision;
    std::uint32_t checksum = 0;
    bool is_loaded = false;
  };
  std::vector<loaded_value> unconfirmed; ///< by document
  doc_id next_unconfirmed = 0;           ///< follows the one that was put last
  std::uint64_t confirmed = 0;
  doc_id dropped_until = 0; ///< drop_some_unconfirmed() has passed the documents before this one
  /// What a put or an erase counts for beside the bytes of its value.
  static constexpr std::uint64_t text_change_bytes = 32;
  std::uint64_t text_changes = 0;   ///< see catalog::unsaved()
  std::uint64_t vector_changes = 0; ///< likewise
  std::uint64_t& changes(index_kind of) { return of == index_kind::text ? text_changes : vector_changes; }
  struct running_save {
    index_kind of;
    std::uint64_t changes; ///< that the file will have
  };
  std::optional<running_save> saving;
};

} // namespace troupe::search
