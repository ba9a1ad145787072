#pragma once

// Search requests and results: the values that clients send, that the search engine works on, and that it
// answers. docs/reference/queries.md describes the query language.

#include "base/blob.hpp"
#include "base/ids.hpp"
#include "command/facets.hpp"
#include "command/places.hpp"
#include "command/transaction.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe {

enum class consistency : std::uint8_t {
  linearizable = 0, ///< sees every write that was answered before the request was sent
  stale = 1,        ///< sees what the asked node has applied or indexed
};

/// search_request::sort for the order in which values were written.
inline constexpr std::string_view sort_by_revision = "@revision";
/// search_request::sort for the score, which is useful with further keys.
inline constexpr std::string_view sort_by_score = "@score";

enum class search_mode : std::uint8_t { text = 0, semantic = 1, hybrid = 2 };

/// How a query is read. Filters are always in the query language.
enum class search_syntax : std::uint8_t {
  plain = 0, ///< every sign is text, and nothing is an error
  query = 1, ///< the query language of docs/reference/queries.md
};

/// A JSON field in which words are looked for.
struct weighted_field {
  std::string name;
  double weight = 1; ///< how much an occurrence there counts; above 0, at most limits::field_weight_max

  friend bool operator==(const weighted_field&, const weighted_field&) = default;
};

/// "name" or "name^2.5". A ^ without a number behind it belongs to the name.
weighted_field read_weighted_field(std::string text);

struct sort_key {
  std::string field; ///< or sort_by_revision, sort_by_score or sort_by_distance
  bool descending = false;

  friend bool operator==(const sort_key&, const sort_key&) = default;
};

/// Says where the page of a cursor begins, for a node that has not kept the results.
struct page_start {
  std::string position; ///< the search_hit::position of the last hit before it
  std::string kept =
      {}; ///< if the page belongs to a snapshot: the part of the cursor by which one node finds it
  std::uint32_t hits_before = 0;
  revision_t revision = {}; ///< of the page before it
  // These two are set if the first page has made a snapshot.
  std::uint64_t total = 0;
  revision_t first_revision = {};
  // The node sets these two for a page beyond that snapshot; see search/engine/moved_hits.hpp.
  bool may_have_moves = false; ///< The index has changed since `revision`.
  /// If it is set, no page is found, and the search only tells whether one of these keys has moved.
  std::shared_ptr<const std::vector<key_value>> versions = {};

  friend bool operator==(const page_start&, const page_start&) = default;
};

/// Every node answers from its own index.
struct search_request {
  search_mode mode = search_mode::text;
  std::string query; ///< empty in text mode: all values that pass filter and prefix
  search_syntax syntax = search_syntax::plain;
  bool typos = true;         ///< plain: a word that no value has stands for the most similar ones
  bool as_you_type = false;  ///< plain: the last word may be the beginning of one
  std::vector<float> vector; ///< semantic and hybrid: instead of the embedded query
  std::string filter;
  std::string prefix;              ///< of keys
  std::vector<std::string> fields; ///< each as read_weighted_field() takes it
  std::vector<facet_request> facets;
  /// Text and hybrid mode: the hits are ordered by the values of this field, not by score; empty: by score.
  /// Or sort_by_revision. Values without the field come last.
  std::string sort;
  bool descending = false;  ///< with sort
  std::uint32_t limit = 10; ///< at most limits::search_limit_max
  std::uint32_t offset = 0; ///< with limit at most limits::search_results_max
  double text_weight = 1;   ///< hybrid; not negative, not both 0
  double vector_weight = 1;
  /// Semantic and hybrid: the least search_explanation::vector_score with which a value is found by meaning.
  std::optional<double> min_similarity = {};
  bool explain = false;
  bool values = true;
  bool highlights = true;
  /// Ask for a cursor, with which the next request continues on the same results.
  bool paged = false;
  /// From an earlier answer. The members that describe the search, except `limit`, are then ignored.
  std::string cursor;
  consistency freshness = consistency::linearizable;
  revision_t min_revision;   ///< the index must have reached this revision
  bool wait_vectors = false; ///< the vector index must be as fresh as the text index
  /// Orders hits that `sort` finds equal. With `sort` at most limits::sort_keys_max keys.
  std::vector<sort_key> then_by = {};
  /// Set by read_sort() where its text may also be the name of one field, such as "short desc". If a readable
  /// value has that field, this key replaces all others.
  std::optional<sort_key> literal_sort = {};
  std::string collection = {}; ///< empty: all keys
  /// Of the values that are equal in this field only the first is a hit. Total and facets count such groups.
  std::string distinct = {};
  /// A hit that is a JSON object has only these members, named by their paths; empty: all.
  std::vector<std::string> select = {};
  /// Semantic and hybrid: only near values are found by meaning, and counted. None: with `sort` or `facets`.
  /// Below feature level 25, false is sent as none.
  std::optional<bool> relevant = {};
  /// Plain: values with some of the words follow where fewer than this many have all. None: see fill_of().
  std::optional<std::uint32_t> fill = {};
  /// Searches that are answered with this one, at the same revision. See command/several_searches.hpp.
  std::vector<search_request> further = {};
  /// In place of `min_similarity`: one that fits the model, or else the stored vectors.
  bool auto_similarity = false;
  /// `fill` also counts the values that the filter excludes, as its default does.
  bool fill_before_filter = false;
  std::optional<geo_near> near = {};
  std::optional<geo_box> box = {};
  std::vector<std::string> boosts = {}; ///< beside those of the collection; see command/ranking_options.hpp
  std::string collation = {};           ///< of `sort`, in place of the collection's
  /// With `distinct`: the hits of each group, at most limits::group_size_max. See search_hit::group_hits.
  std::optional<std::uint32_t> group_size = {};
  /// As `relevant`, but only the values that pass the filter decide what is near.
  bool relevant_after_filter = false;
  std::int64_t now_ms = 0; ///< the Unix time that filters and boosts take for now; 0: the node's clock
  /// For changes by filter: lists the values that pass the filter in the order of their keys, from this key
  /// on, whatever rules hide. search_result::cursor is then the key at which the list continues, and a hit
  /// has the type `json` if it is read as JSON.
  std::optional<std::string> matches_from = {};
  std::uint32_t passages = 0; ///< semantic and hybrid: so many of each hit, at most limits::hit_passages_max
  /// In place of `vector`: that of this key, which the caller may read. The key is no hit.
  std::optional<std::string> like = {};
  bool include_vectors = false;
  std::optional<std::vector<std::string>> keys = {}; ///< only these are hits; at most limits::search_list_max
  std::optional<std::uint32_t> ef = {}; ///< in place of [search] hnsw_ef; 1 to limits::search_ef_max
  bool text_fallback = false;           ///< hybrid: searches by words alone while the model is unavailable
  bool is_embedded = false;             ///< the node has made `vector` of `query`. Never encoded

  /// With `matches_from`, this refuses a filter that matches words.
  bool strict = false;
  // The members below are part of feature level 25.
  /// Plain: a value that lacks only stop words counts as having all the words. None stands for true.
  std::optional<bool> optional_stop_words = {};
  /// With `matches_from`: the fields that the change sets. Its filter may ask for the values that lack one,
  /// even if no value has it yet.
  std::vector<std::string> patched_fields = {};
  /// The filter of the caller's signed token. The answer is that of an index without the values that fail it.
  /// Never encoded.
  std::string token_filter = {};
  /// With `paged`: false keeps no results, so each page is found anew, on any node. Part of feature level 30.
  bool snapshot = true;
  std::optional<page_start> after = {}; ///< The node has taken it from a cursor. Never encoded

  friend bool operator==(const search_request&, const search_request&) = default;
};

/// Returns whether the first sort key is something else than the score.
bool is_sorted_by_field(const search_request& request);

/// search_request::fill, or its default: 10, whatever the size of the page. If is_sorted_by_field() it is 1,
/// because partial matches would stand among the others, and without a page it is 0.
std::uint32_t fill_of(const search_request& request);
/// Returns false only if the caller has given search_request::fill.
inline bool fills_by_default(const search_request& request) {
  return !request.fill || request.fill_before_filter;
}

/// A cursor that begins so belongs to no snapshot.
inline constexpr std::string_view live_cursor_mark = "live.";
/// Returns whether the request asks for a further page of the results that one node has kept.
inline bool continues_snapshot(const search_request& request) {
  return !request.cursor.empty() && !request.cursor.starts_with(live_cursor_mark);
}

/// A piece of a value with the matching words marked.
struct search_snippet {
  std::string field; ///< JSON field it comes from; empty: a text value
  std::string text;  ///< whole words; "…" stands where text was left out
  /// Byte ranges of `text`, ascending, not overlapping.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> marks;

  friend bool operator==(const search_snippet&, const search_snippet&) = default;
};

/// The text escaped for HTML, with <mark> and </mark> around each match.
std::string html_of(const search_snippet& snippet);

/// One addend of a BM25 score.
struct score_addend {
  std::string term;
  std::string field; ///< empty: in every text
  double idf = 0;
  double frequency = 0; ///< of the term in the document
  double length = 0;    ///< of the document, in words
  double average_length = 0;
  double weight = 1; ///< below 1 for fuzzy matches, whose score also has a part that depends on nothing but
                     ///< the number of edits
  double score = 0;

  friend bool operator==(const score_addend&, const score_addend&) = default;
};

/// What a boost has multiplied a score by.
struct score_factor {
  std::string boost;
  double factor = 1;

  friend bool operator==(const score_factor&, const score_factor&) = default;
};

/// How the score of a hit came about.
struct search_explanation {
  std::vector<score_addend> text; ///< empty: the text does not match
  double text_score = 0;
  std::uint32_t text_rank = 0; ///< from 1; 0: not among the text hits
  double vector_score = 0;
  std::uint32_t vector_rank = 0; ///< from 1; 0: not among the vector hits
  std::uint32_t passage = 0;     ///< number of the nearest passage, from 0
  /// The scores above are those before these.
  std::vector<score_factor> boosts = {};

  friend bool operator==(const search_explanation&, const search_explanation&) = default;
};

/// A part of a value that has a vector of its own. That of a client's vector has only a number and a score.
struct search_passage {
  std::uint32_t number = 0; ///< among the vectors of the value, from 0
  std::string field;        ///< empty: a text value
  std::string text;
  std::uint32_t begin = 0; ///< of `text`, in bytes of the field's text
  std::uint32_t end = 0;
  double score = 0;

  friend bool operator==(const search_passage&, const search_passage&) = default;
};

struct search_hit {
  std::string key;
  revision_t mod_revision;
  media_type type = media_type::text;
  blob value; ///< empty when not asked for
  double score = 0;
  std::vector<search_snippet> highlights;
  std::optional<search_explanation> explanation;
  std::optional<double> distance = {}; ///< in metres, from search_request::near to its nearest point
  bool pinned = false;                 ///< by a rule of its collection
  // The members below need search_request::group_size.
  std::uint64_t group_count = 0;             ///< the matches in its group, with itself
  std::vector<search_hit> group_hits = {};   ///< those that follow it in its group
  std::vector<search_passage> passages = {}; ///< the best first
  blob vectors = {}; ///< for decode_vectors(), with search_request::include_vectors; empty: it has none
  /// Its place in the order of a paged search, if pages can be found anew from there. Never encoded.
  std::string position = {};

  friend bool operator==(const search_hit&, const search_hit&) = default;
};

/// A word of a plain query that no value has, and those that were searched instead.
struct search_correction {
  std::string word;
  std::vector<std::string> meant; ///< those in most values first

  friend bool operator==(const search_correction&, const search_correction&) = default;
};

/// One of the steps in which a search has narrowed down the values that may be hits.
struct plan_step {
  enum class way : std::uint8_t {
    prefix, ///< It listed the keys with a prefix.
    keys,   ///< It looked up search_request::keys.
    words,  ///< It found the values with the rare words of the query.
    scan,   ///< It read a field of all values.
    index,  ///< It looked a field up in an ordered index.
    test,   ///< It read a field of the values that the steps before had left.
  };

  way by = way::scan;
  std::string field;         ///< empty for the first three ways
  std::uint64_t matches = 0; ///< among the values that the steps before had left

  friend bool operator==(const plan_step&, const plan_step&) = default;
};
/// Further steps are not shown.
inline constexpr std::size_t plan_steps_max = 64;
std::string_view name_of(plan_step::way way);

enum class search_outcome : std::uint8_t {
  ok = 0,
  bad_request = 1, ///< `part`, `detail`, `begin` and `end` say what is wrong
  cursor_gone = 2, ///< the results of the cursor are not kept on this node, and have changed
  not_yet = 3,     ///< the index did not reach the required revision in time; the result has its revisions
  no_index = 4,    ///< the index is turned off in the configuration of this node
};

struct search_result {
  search_outcome code = search_outcome::ok;
  std::vector<search_hit> hits;
  /// Text: documents that match. Semantic: documents with a vector that pass filter and prefix. Hybrid:
  /// documents that pass them and match or have a vector. With min_similarity, of the documents with a vector
  /// only the similar ones; see `counts_cut`.
  std::uint64_t total = 0;
  std::vector<facet_result> facets; ///< in the order of the request
  std::vector<search_correction> corrections;
  std::string cursor;          ///< for the next page; empty: no more, or not asked for
  revision_t indexed_revision; ///< the text index has every write up to this one
  revision_t vector_revision;  ///< up to this one, every value has a vector or an outcome without one
  std::uint64_t took_us = 0;   ///< time of the search itself, without waiting
  std::string part;            ///< of a bad request: "q", "filter", "vector", "mode", ...
  std::string detail;
  std::uint32_t begin = 0; ///< bytes of that part at fault
  std::uint32_t end = 0;
  /// One sentence for each field that the request names and no readable value has.
  std::vector<std::string> warnings = {};
  std::vector<facet_range> facet_stats = {}; ///< of the facets with numbers, in the order of the request
  std::vector<search_result> further = {};   ///< to search_request::further, if the code is ok
  bool counts_cut = false;    ///< more values are similar enough than total, facets and groups have counted
  std::int64_t now_ms = 0;    ///< with search_request::matches_from: what the filter took for now
  bool text_fallback = false; ///< it was needed, and a warning says why
  /// With search_request::explain, if the caller may read all keys.
  std::vector<plan_step> plan = {};
  /// With page_start::may_have_moves: the matches that were written since the page before. Never encoded.
  std::vector<key_value> rewritten = {};

  friend bool operator==(const search_result&, const search_result&) = default;
};

/// A result without hits, and the reason.
inline search_result failed_search(search_outcome code, std::string detail) {
  search_result out;
  out.code = code;
  out.detail = std::move(detail);
  return out;
}

/// search_outcome::bad_request. `part` names the member of the request at fault; begin and end are the bytes
/// of it that are wrong, both 0 when no place can be named.
inline search_result bad_search(std::string part, std::string detail, std::uint32_t begin = 0,
                                std::uint32_t end = 0) {
  auto out = failed_search(search_outcome::bad_request, std::move(detail));
  out.part = std::move(part);
  out.begin = begin;
  out.end = end;
  return out;
}

/// The state of a node's indexes.
struct search_status {
  bool text_on = false;
  bool vectors_on = false;
  bool ready = false; ///< false: the indexes are still being built
  revision_t indexed_revision;
  revision_t vector_revision;
  std::uint64_t documents = 0;
  std::uint64_t vectors = 0;
  std::uint64_t pending = 0;          ///< values without a vector so far, cluster-wide
  std::string model;                  ///< name of the cluster's model; empty: none
  std::uint64_t failed = 0;           ///< values that the provider could not embed
  std::uint32_t client_dimension = 0; ///< of the vectors that clients supply; 0: the cluster takes none
  bool by_direction = false;          ///< the metric is the cosine
  std::uint64_t vectors_waiting = 0;  ///< of `vectors`, not yet in the graph

  friend bool operator==(const search_status&, const search_status&) = default;
};

} // namespace troupe
