#pragma once

// The table of search parameters. The parsers of GET and POST /v1/search and the options of `troupe search`
// read it, and tests/reference writes it into net/rest/openapi.json and docs/reference/queries.md.

#include "command/limits.hpp"
#include "formats/json/search_setters.hpp"

#include <array>

namespace troupe::net::search_schema {

using kind = json_node::kind;
using r = search_request;

/// The forms of a search: the query string of a GET, and the JSON body of a POST.
enum class form : std::uint8_t { query, body };

/// Says how a scalar is read. A member of the body is converted to the text that a query string would have.
struct scalar_reader {
  kind type = kind::null; ///< of the member of the body
  setter set = nullptr;
  spelling other = nullptr;   ///< converts a member that has another type
  std::string_view also = {}; ///< names those types in an error message
};

/// Describes the option of `troupe search` that has the parameter's name, with `-` for `_`.
struct option_help {
  std::string_view help = {};       ///< empty: no option is made from this row
  std::string_view value_name = {}; ///< empty: that of its type
};

/// One row of the table.
struct parameter {
  std::string_view name;
  scalar_reader reader = {};
  std::optional<form> only_in = {}; ///< A scalar always exists in both forms.
  /// The OpenAPI schema of the member of the body. It only documents: check_search() enforces the ranges.
  std::string_view schema;
  std::string_view query_schema = {}; ///< empty: `schema` without its default
  std::uint64_t limit = 0;            ///< replaces the word LIMIT in the schemas
  /// The Markdown for the manual's table. Parameters with the same meaning share a row there.
  std::string_view meaning;
  /// Follows `meaning` in the OpenAPI document, whose reader does not have the rest of the manual's page.
  std::string_view details = {};
  option_help option = {};
  /// Tells the manual how `troupe search` takes a parameter that client/cli/ handles itself.
  std::string_view other_options = {};
};

inline constexpr std::string_view any_string = R"({"type": "string"})";
inline constexpr std::string_view any_boolean = R"({"type": "boolean"})";
inline constexpr std::string_view string_array =
    R"({"type": "array", "items": {"type": "string"}, "maxItems": LIMIT})";

inline constexpr std::string_view freshness_meaning =
    "How [fresh](../guides/search.md#freshness) the indexes must be.";
inline constexpr std::string_view weights_meaning =
    "The weights of words and of meaning in hybrid mode. Both are 1 by default.";
inline constexpr std::string_view paging_meaning = "A [cursor](#cursors) turns the pages.";
inline constexpr std::string_view place_meaning = "Only values at this [place](#places) are found.";

/// The parameters that a setter reads. They are set in this order: `mode` overrides that of `like`, and
/// `vector_format` looks at earlier ones. `troupe search --help` has the same order.
inline constexpr auto scalars = std::to_array<parameter>({
    {.name = "q",
     .reader = {kind::string, set_words<&r::query>},
     .schema = R"({"type": "string", "maxLength": LIMIT})",
     .query_schema = R"({"type": "string", "maxLength": LIMIT, "example": "blue shoes"})",
     .limit = limits::search_query_bytes_max,
     .meaning = "What to search for.",
     .details = "Write it as a person types it: words in any order, no special characters. `*` finds all "
                "values, and so does no `q` beside `filter`, `facets`, `sort` or `prefix`.",
     .other_options = "the argument"},
    {.name = "like",
     .reader = {kind::string, set_like, read_json_bytes},
     .schema = R"({"allOf": [{"$ref": "#/components/schemas/Key"}]})",
     .query_schema = any_string,
     .meaning =
         "Searches with the vector of [this key](#similar-values). The default mode is then `semantic`.",
     .details = "The key itself is no hit. `hybrid` needs `q` too.",
     .option = {"search by meaning with the vector of this key, and leave it out", "KEY"}},
    {.name = "mode",
     .reader = {kind::string, set_mode},
     .schema = R"({"type": "string", "enum": ["text", "semantic", "hybrid"]})",
     .meaning = "`text` (the default), `semantic` or `hybrid`.",
     .details = "They search by words, by meaning, or by both (the sum of the scaled scores). With `like`, "
                "the default is `semantic`.",
     .option = {"search by words (text), by meaning (semantic), or by both (hybrid)"}},
    {.name = "syntax",
     .reader = {kind::string, set_syntax},
     .schema = R"({"type": "string", "enum": ["plain", "query"]})",
     .meaning = "`plain` (the default) for a [plain query](#plain-queries), or `query` for the [query "
                "language](#query-language).",
     .details =
         "In the former no character is special. The latter has words, \"phrases\", prefix*, fuzzy~1, "
         "-without, OR, (groups) and field:word. The node's `[search] default_syntax` changes the default.",
     .option = {"plain, or query: \"phrases\", prefix*, fuzzy~1, -without, OR, field:word", "NAME"}},
    {.name = "typos",
     .reader = {kind::string, set_typos, typos_text, ", 0, true or false"},
     .schema = R"({"enum": ["auto", "0", 0, true, false], "default": "auto"})",
     .query_schema = R"({"type": "string", "enum": ["auto", "0"]})",
     .meaning = "`0` turns off the correction of typos. The default is `auto`.",
     .details = "With `auto`, a word of a plain query that no value has stands for the most similar ones.",
     .other_options = "`--exact`"},
    {.name = "as_you_type",
     .reader = {kind::boolean, set_flag<&r::as_you_type>},
     .schema = R"({"type": "boolean", "default": false})",
     .meaning = "The last word may be incomplete.",
     .details = "In a plain query, it then matches the beginning of a word.",
     .option = {"match the last word as a prefix"}},
    {.name = "sort",
     .reader = {kind::string, set_sort, sort_text,
                " or an array of strings, such as [\"price:desc\",\"name\"]"},
     .schema = R"({"oneOf": [{"type": "string"},)"
               R"( {"type": "array", "maxItems": LIMIT, "items": {"type": "string"}}]})",
     .query_schema = any_string,
     .limit = limits::sort_keys_max,
     .meaning = "The [order](#sorting) of the hits. The default is the best score first.",
     .details = "It has up to four fields: `price:desc,name`; `@revision:desc` puts the newest values first. "
                "If any value has all the words, only such values are sorted. Semantic mode refuses it.",
     .option = {"sort by up to four fields: price:desc,name; @revision:desc is newest first", "FIELDS"}},
    {.name = "limit",
     .reader = {kind::number, set_count<&r::limit>},
     .schema = R"({"type": "integer", "minimum": 0, "maximum": LIMIT, "default": 10})",
     .limit = limits::search_limit_max,
     .meaning = "The page size, 10 by default. With 0 a search only counts.",
     .details = "It counts hits.",
     .option = {"maximum number of results"}},
    {.name = "offset",
     .reader = {kind::number, set_count<&r::offset>},
     .schema = R"({"type": "integer", "minimum": 0, "maximum": LIMIT, "default": 0})",
     .limit = limits::search_results_max,
     .meaning = "The number of hits to skip.",
     .details = "Together with `limit` it is at most 10000.",
     .option = {"skip this many hits"}},
    {.name = "prefix",
     .reader = {kind::string, set_text<&r::prefix>, read_json_bytes},
     .schema = R"({"oneOf": [{"type": "string"}, {"$ref": "#/components/schemas/Base64"}]})",
     .query_schema = any_string,
     .meaning = "Only keys with this prefix are searched, and only they decide corrections and scores.",
     .option = {"only keys with this prefix"}},
    {.name = "filter",
     .reader = {kind::string, set_words<&r::filter>, filter_array_text,
                " such as \"price<20 colour=red\", or an array of strings"},
     .schema = R"({"$ref": "#/components/schemas/Filter"})",
     .query_schema = any_string,
     .meaning = "A condition that every hit must meet.",
     .details = "It has no effect on the ranking: `price<20 tags=blue`.",
     .option = {"conditions that hits must meet, without effect on the ranking: 'price<20 tags=blue'"}},
    {.name = "consistency",
     .reader = {kind::string, set_consistency},
     .schema = R"({"type": "string", "enum": ["linearizable", "stale"], "default": "linearizable"})",
     .meaning = freshness_meaning,
     .details = "`linearizable`, the default, sees every write answered before; `stale` answers from what "
                "this node has indexed.",
     .other_options = "`--stale`"},
    {.name = "min_revision",
     .reader = {kind::number, set_min_revision},
     .schema = R"({"type": "integer", "format": "int64", "minimum": 0})",
     .meaning = freshness_meaning,
     .details = "The search waits until the index includes this revision.",
     .option = {"wait until the index includes this revision"}},
    {.name = "timeout",
     .reader = {kind::string, set_timeout},
     .schema = R"({"type": "string", "example": "2s"})",
     .query_schema = any_string,
     .meaning = "How long the search may wait and run. Over HTTP it is at most `60s`.",
     .details = "It includes the wait for the index, and is written like `2s`.",
     .other_options = "`--timeout`"},
    {.name = "vectors",
     .reader = {kind::string, set_vectors},
     .schema = R"({"type": "string", "enum": ["wait"]})",
     .meaning = freshness_meaning,
     .details = "`wait` waits until the vector index has caught up with the text index.",
     .other_options = "`--wait-vectors`"},
    {.name = "explain",
     .reader = {kind::boolean, set_flag<&r::explain>},
     .schema = R"({"type": "boolean", "default": false})",
     .meaning = "Each hit shows the [parts of its score](../internals/ranking.md), and the answer the "
                "[plan](#plans) of the filter.",
     .option = {"show the parts of each score, and the plan of the filter"}},
    {.name = "values",
     .reader = {kind::boolean, set_flag<&r::values>},
     .schema = R"({"type": "boolean", "default": true})",
     .meaning = "`false` leaves the values out of the hits."},
    {.name = "highlights",
     .reader = {kind::boolean, set_highlights, highlights_text, ", or \"html\""},
     .schema = R"({"enum": [true, false, "html"], "default": true})",
     .query_schema = R"({"type": "string", "enum": ["true", "false", "html"]})",
     .meaning = "`false` leaves the snippets out, and `html` adds them as escaped HTML.",
     .details = "Snippets show why a hit matches.",
     .other_options = "`--html`"},
    {.name = "text_weight",
     .reader = {kind::number, set_number<&r::text_weight>},
     .schema = R"({"type": "number", "minimum": 0, "default": 1})",
     .meaning = weights_meaning,
     .details = "This one applies to the text score."},
    {.name = "vector_weight",
     .reader = {kind::number, set_number<&r::vector_weight>},
     .schema = R"({"type": "number", "minimum": 0, "default": 1})",
     .meaning = weights_meaning,
     .details = "This one applies to the semantic score."},
    {.name = "min_similarity",
     .reader = {kind::number, set_min_similarity, auto_text, ", or \"auto\""},
     .schema = R"({"oneOf": [{"type": "number"}, {"type": "string", "enum": ["auto"]}]})",
     .meaning = "Values with a lower similarity are not found by meaning. `auto` [chooses "
                "one](../guides/semantic-search.md#leave-out-poor-matches). There is no default.",
     .details = "It applies in semantic and hybrid mode, on the scale of the scores of a search by meaning. "
                "The choice of `auto` fits the model.",
     .other_options = "`--min-similarity`"},
    {.name = "paged",
     .reader = {kind::boolean, set_flag<&r::paged>},
     .schema = R"({"type": "boolean", "default": false})",
     .meaning = paging_meaning,
     .details = "`true` returns a cursor for the next page of the same results.",
     .option = {"print a cursor for the next page, if there is one"}},
    {.name = "cursor",
     .reader = {kind::string, set_text<&r::cursor>},
     .schema = any_string,
     .meaning = paging_meaning,
     .details =
         "Take it from an earlier response. It has to be within `prefix` and `collection`. All else but "
         "`limit`, `timeout`, `vector_format` and `highlights=html` is ignored.",
     .option = {"continue an earlier paged search"}},
    {.name = "snapshot",
     .reader = {kind::boolean, set_flag<&r::snapshot>},
     .schema = R"({"type": "boolean", "default": true})",
     .meaning = paging_meaning,
     .details = "With `paged`, `false` keeps no results, so that any node can go on while values change.",
     .option = {"with --paged and =false: keep no results, so that any node can go on"}},
    {.name = "collection",
     .reader = {kind::string, set_words<&r::collection>},
     .schema = any_string,
     .meaning = "Only this [collection](../guides/collections.md) is searched.",
     .details = "Its settings apply.",
     .option = {"search only this collection, with its settings", "NAME"}},
    {.name = "distinct",
     .reader = {kind::string, set_words<&r::distinct>},
     .schema = any_string,
     .meaning = "Only one hit is kept for each value of this field.",
     .details = "It is the first of its group. `total` and facets count such groups.",
     .option = {"return one hit for each distinct value of this field", "FIELD"}},
    {.name = "group_size",
     .reader = {kind::number, set_count<&r::group_size>},
     .schema = R"({"type": "integer", "minimum": 1, "maximum": LIMIT})",
     .limit = limits::group_size_max,
     .meaning = "So many hits of [each group](#distinct) are returned.",
     .details = "It needs `distinct`, and also returns the count of each group.",
     .option = {"with --distinct: return this many hits of each group, and its count"}},
    {.name = "relevant",
     .reader = {kind::boolean, set_flag<&r::relevant>},
     .schema = any_boolean,
     .meaning = "Only the [nearer values](../internals/ranking.md#limiting-what-is-found-by-meaning) are "
                "found by meaning. That is the default with `sort`, `facets` or `limit=0`.",
     .details = "It applies in semantic and hybrid mode, also to the counts.",
     .option = {"in semantic and hybrid mode, return and count only close matches"}},
    {.name = "relevant_after_filter",
     .reader = {kind::boolean, set_flag<&r::relevant_after_filter>},
     .schema = any_boolean,
     .meaning = "As `relevant`, but only the values that pass the filter decide what is near.",
     .option = {"as --relevant, but judge closeness among the values that pass the filter"}},
    {.name = "fill",
     .reader = {kind::number, set_count<&r::fill>},
     .schema = R"({"type": "integer", "minimum": 0, "maximum": LIMIT})",
     .limit = limits::search_results_max,
     .meaning = "Partial matches are added if fewer values than this contain all the words.",
     .details = "They have some of the words, and follow the others. The default is 10; with `sort` it is 1, "
                "and with `limit=0` it is 0. Without it, they enter no statistic.",
     .option = {"add partial matches if fewer than this many values have all words; 0: never"}},
    {.name = "optional_stop_words",
     .reader = {kind::boolean, set_flag<&r::optional_stop_words>},
     .schema = any_boolean,
     .meaning = "With `false`, a value needs the stop words of a plain query too, to count as containing all "
                "the words.",
     .details = "The default is true. The last word is always needed, as in `vitamin a`.",
     .option = {"with =false, a value needs words such as \"the\" too, to have all words"}},
    {.name = "collation",
     .reader = {kind::string, set_words<&r::collation>},
     .schema = any_string,
     .meaning = "Strings are [sorted](#sorting) in the alphabetical order of this language.",
     .details = "An example is `en`.",
     .option = {"sort strings in the alphabetical order of this language: en", "LANGUAGE"}},
    {.name = "passages",
     .reader = {kind::number, set_count<&r::passages>},
     .schema = R"({"type": "integer", "minimum": 0, "maximum": LIMIT})",
     .limit = limits::hit_passages_max,
     .meaning = "Each hit has so many of its [best passages](#passages).",
     .details = "It applies in semantic and hybrid mode.",
     .option = {"in semantic and hybrid mode, return this many of the best passages of each hit"}},
    {.name = "ef",
     .reader = {kind::number, set_count<&r::ef>},
     .schema = R"({"type": "integer", "minimum": 1, "maximum": LIMIT})",
     .limit = limits::search_ef_max,
     .meaning = "Replaces `hnsw_ef` for this search: more is slower and misses less. It is raised to the "
                "number of hits that the search needs, which is at least 64 in hybrid mode.",
     .details =
         "Like that setting of `[search]`, it is the number of candidates to keep in the vector graph.",
     .option = {"candidates to keep in the vector graph: more are slower, and miss less"}},
    {.name = "text_fallback",
     .reader = {kind::boolean, set_flag<&r::text_fallback>},
     .schema = any_boolean,
     .meaning = "While its model is unavailable, a hybrid search goes by words alone. The answer then has "
                "`\"text_fallback\": true`.",
     .option = {"in hybrid mode, search by words alone while the model is unavailable"}},
    {.name = "include_vectors",
     .reader = {kind::boolean, set_flag<&r::include_vectors>},
     .schema = any_boolean,
     .meaning = "Each hit has its `vector` and `further_vectors` as they were stored, in any mode.",
     .option = {"return the vectors of each hit"}},
    {.name = "vector_format",
     .reader = {kind::string, set_vector_format},
     .schema = R"({"type": "string", "enum": ["list", "base64"]})",
     .meaning = "Vectors come as a `list` (the default) or in `base64`.",
     .details = "It applies to the hits of this page.",
     .option = {"list, or base64 of little-endian float32", "NAME"}},
});

/// The lists and objects. Their two forms differ, so read_search() has code for each.
inline constexpr auto lists = std::to_array<parameter>({
    {.name = "fields",
     .schema = string_array,
     .query_schema = any_string,
     .limit = limits::search_fields_max,
     .meaning = "Words are searched only in these fields, with optional weights: `name^3,description`. "
                "Semantic search ignores it.",
     .details = "A word that names its own field is not affected, and text values have no fields. In a URL, "
                "commas separate the fields.",
     .other_options = "`--fields`"},
    {.name = "select",
     .schema = string_array,
     .query_schema = any_string,
     .limit = limits::search_fields_max,
     .meaning = "Only these members of JSON values are returned: `name,author.name`. Highlights still come "
                "from all fields.",
     .details = "In a URL, commas separate the members.",
     .other_options = "`--select`"},
    {.name = "facets",
     .schema =
         R"({"type": "array", "maxItems": LIMIT, "items": {"oneOf": [{"type": "string"},)"
         R"( {"type": "object", "properties": {"field": {"type": "string"},)"
         R"( "limit": {"type": "integer", "minimum": 1, "maximum": 10000,)"
         R"( "description": "Up to 1000 values, and 10 by default; or buckets, and all by default"},)"
         R"( "by": {"description": "Counts buckets: of a unit of time, of a width, or between bounds",)"
         R"( "oneOf": [{"type": "string", "enum": ["hour", "day", "week", "month", "quarter", "year"]},)"
         R"( {"type": "number"}, {"type": "array", "items": {"type": "number"}, "maxItems": 1000}]},)"
         R"( "zone": {"type": "string", "default": "UTC", "example": "Europe/Berlin"},)"
         R"( "stats": {"type": "array", "items": {"type": "string"}, "maxItems": 16,)"
         R"( "description": "Each entry gets the statistics of the numbers in these fields"},)"
         R"( "sort": {"type": "string", "example": "sum(cents):desc",)"
         R"( "description": "Orders the entries by the count, sum, avg, min or max of a field"},)"
         R"( "query": {"type": "string",)"
         R"( "description": "Only values that have words with these prefixes are listed"}},)"
         R"( "required": ["field"], "additionalProperties": false}]}})",
     .query_schema = any_string,
     .limit = limits::search_facets_max,
     .meaning = "The fields whose values are [counted](#facets), also in [buckets and with "
                "sums](#sums-and-buckets).",
     .details = "The counts cover all matches. Write `field` or `field:limit`, in a URL with commas between: "
                "`colour,tags:5`. Options follow as in `created:by=month:stats=[cents,minutes]`.",
     .other_options = "`--facet`"},
    {.name = "facet_query",
     .only_in = form::query,
     .schema = any_string,
     .meaning = "`FIELD:TEXT` [searches the values](#facets) of a facet.",
     .details = "The facet lists only values that have words with these prefixes. It may be repeated. In a "
                "body, give the facet a `query`.",
     .other_options = "`--facet-query`"},
    {.name = "vector",
     .only_in = form::body,
     .schema = R"({"allOf": [{"$ref": "#/components/schemas/AnyVector"}]})",
     .meaning = "Only in a body: [your own vector](../guides/retrieval.md#your-own-vectors) for the query.",
     .details = "In semantic and hybrid mode it replaces the text's own vector."},
    {.name = "boost",
     .schema = string_array,
     .query_schema = any_string,
     .limit = limits::boosts_max,
     .meaning = "[Raises or lowers](#boosts) scores. It may be repeated, and is a list in a body.",
     .details =
         "It multiplies them by a weight: where a condition holds (`in_stock=true^2`), for each factor of "
         "ten in a number (`rating^1.5`), or for what is new or near (`published~30d^2`, `@distance~5km^2`).",
     .other_options = "`--boost`"},
    {.name = "near",
     .schema = R"({"oneOf": [{"$ref": "#/components/schemas/Near"}, {"type": "string"}]})",
     .query_schema = any_string,
     .meaning = place_meaning,
     .details = "With `[FIELD:]LAT,LNG[,RADIUS]`, as in `48.14,11.58,5km`, hits get their distance. Without "
                "a radius, no value is left out.",
     .other_options = "`--near`"},
    {.name = "box",
     .schema = R"({"oneOf": [{"$ref": "#/components/schemas/Box"}, {"type": "string"}]})",
     .query_schema = any_string,
     .meaning = place_meaning,
     .details = "Hits lie within the box `[FIELD:]SOUTH,WEST,NORTH,EAST`.",
     .other_options = "`--box`"},
    {.name = "keys",
     .schema = R"({"type": "array", "items": {"$ref": "#/components/schemas/Key"}, "maxItems": LIMIT})",
     .query_schema = any_string,
     .limit = limits::search_list_max,
     .meaning = "Only [these keys](#long-lists) are searched.",
     .details = "An empty list finds nothing. In a URL, commas separate the keys; a long list, or a key with "
                "a comma, needs POST.",
     .other_options = "`--keys`, `--keys-file`"},
});

} // namespace troupe::net::search_schema
