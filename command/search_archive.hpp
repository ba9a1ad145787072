#pragma once

// The encoding of searches and their results, for command/command_archive.hpp. Loading does not check the
// limits of a search, which check_search does with better messages; it allocates memory only in proportion to
// the input.

#include "base/archive.hpp"
#include "base/json_number.hpp"
#include "command/search.hpp"
#include "command/vectors.hpp"

#include <cmath>
#include <string>
#include <utility>

namespace troupe {

constexpr bool is_valid(consistency v) {
  return v <= consistency::stale;
}
constexpr bool is_valid(search_mode v) {
  return v <= search_mode::hybrid;
}
constexpr bool is_valid(facet_value::type v) {
  return v <= facet_value::type::boolean;
}
constexpr bool is_valid(search_syntax v) {
  return v <= search_syntax::query;
}
constexpr bool is_valid(plan_step::way v) {
  return v <= plan_step::way::test;
}
constexpr bool is_valid(search_outcome v) {
  return v <= search_outcome::no_index;
}

/// A number of an answer. Loading refuses numbers that are not finite.
template <class Archive>
void serialize_finite(Archive& ar, double& v) {
  ar& v;
  if constexpr (Archive::is_loading::value)
    if (!std::isfinite(v)) throw archive_error("not a finite number");
}

/// Throws unless the text is a JSON number. Answers over HTTP contain such texts without quotation marks.
inline void require_json_number(std::string_view text) {
  if (!is_json_number(text)) throw archive_error("not a JSON number");
}

/// Encodes floats like any vector, but copies them at once.
template <class Archive>
void serialize_floats(Archive& ar, std::vector<float>& values) {
  if constexpr (Archive::is_loading::value) {
    std::uint32_t count{};
    ar& count;
    if (count > ar.remaining() / sizeof(float)) throw archive_error("count exceeds the input");
    values.resize(count);
    ar.load_binary(values.data(), count * sizeof(float));
  } else {
    ar& values;
  }
}

/// Encodes a list like any vector, with `each` for the elements.
template <class Archive, class T, class Each>
void serialize_list(Archive& ar, std::vector<T>& list, Each each) {
  auto count = static_cast<std::uint32_t>(list.size());
  ar& count;
  if constexpr (Archive::is_loading::value) {
    for (list.clear(); count > 0; --count)
      each(list.emplace_back());
  } else {
    for (auto& element : list)
      each(element);
  }
}

template <class Archive>
void serialize(Archive& ar, facet_request& v, unsigned level) {
  ar& v.field;
  auto limit = v.entries_max();
  ar& limit;
  if constexpr (Archive::is_loading::value) v.limit = limit;
  ar& v.query;
  if (level < levels::aggregations) return;
  ar& v.by;
  ar& v.zone;
  ar& v.stats;
  ar& v.sort;
}
template <class Archive>
void serialize(Archive& ar, geo_near& v, unsigned) {
  ar& v.field;
  ar& v.lat;
  ar& v.lng;
  ar& v.radius;
}
template <class Archive>
void serialize(Archive& ar, geo_box& v, unsigned) {
  ar& v.field;
  ar& v.south;
  ar& v.west;
  ar& v.north;
  ar& v.east;
}
template <class Archive>
void serialize(Archive& ar, sort_key& v, unsigned) {
  ar& v.field;
  ar& v.descending;
}
template <class Archive>
void serialize_relevant(Archive& ar, std::optional<bool>& relevant, unsigned level) {
  if (level >= levels::search_defaults) {
    ar& relevant;
    return;
  }
  bool is_asked = relevant == true;
  ar& is_asked;
  if constexpr (Archive::is_loading::value)
    if (is_asked) relevant = true;
}
/// Without the further searches, so that no input can nest them.
template <class Archive>
void serialize_one(Archive& ar, search_request& v, unsigned level) {
  ar& v.mode;
  ar& v.query;
  serialize_floats(ar, v.vector);
  ar& v.filter;
  ar& v.prefix;
  ar& v.fields;
  ar& v.facets;
  ar& v.limit;
  ar& v.offset;
  ar& v.text_weight;
  ar& v.vector_weight;
  ar& v.explain;
  ar& v.values;
  ar& v.highlights;
  ar& v.paged;
  ar& v.cursor;
  ar& v.freshness;
  ar& v.min_revision;
  ar& v.wait_vectors;
  ar& v.syntax;
  ar& v.typos;
  ar& v.as_you_type;
  ar& v.sort;
  ar& v.descending;
  ar& v.min_similarity;
  ar& v.then_by;
  ar& v.literal_sort;
  ar& v.collection;
  ar& v.distinct;
  ar& v.select;
  serialize_relevant(ar, v.relevant, level);
  ar& v.fill;
  ar& v.auto_similarity;
  ar& v.fill_before_filter;
  ar& v.near;
  ar& v.box;
  ar& v.boosts;
  ar& v.collation;
  ar& v.group_size;
  ar& v.relevant_after_filter;
  ar& v.now_ms;
  ar& v.matches_from;
  ar& v.passages;
  ar& v.like;
  ar& v.include_vectors;
  ar& v.keys;
  ar& v.ef;
  ar& v.text_fallback;
  ar& v.strict;
  if (level < levels::search_defaults) return;
  ar& v.optional_stop_words;
  ar& v.patched_fields;
  if (level >= levels::aggregations) ar& v.snapshot;
}
template <class Archive>
void serialize(Archive& ar, search_request& v, unsigned level) {
  serialize_one(ar, v, level);
  serialize_list(ar, v.further, [&](search_request& one) { serialize_one(ar, one, level); });
}

template <class Archive>
void serialize(Archive& ar, search_snippet& v, unsigned) {
  ar& v.field;
  ar& v.text;
  ar& v.marks;
}
template <class Archive>
void serialize(Archive& ar, score_addend& v, unsigned) {
  ar& v.term;
  ar& v.field;
  serialize_finite(ar, v.idf);
  serialize_finite(ar, v.frequency);
  serialize_finite(ar, v.length);
  serialize_finite(ar, v.average_length);
  serialize_finite(ar, v.weight);
  serialize_finite(ar, v.score);
}
template <class Archive>
void serialize(Archive& ar, score_factor& v, unsigned) {
  ar& v.boost;
  serialize_finite(ar, v.factor);
}
template <class Archive>
void serialize(Archive& ar, search_explanation& v, unsigned) {
  ar& v.text;
  serialize_finite(ar, v.text_score);
  ar& v.text_rank;
  serialize_finite(ar, v.vector_score);
  ar& v.vector_rank;
  ar& v.passage;
  ar& v.boosts;
}
template <class Archive>
void serialize(Archive& ar, search_passage& v, unsigned) {
  ar& v.number;
  ar& v.field;
  ar& v.text;
  ar& v.begin;
  ar& v.end;
  serialize_finite(ar, v.score);
}
template <class Archive>
void serialize_one(Archive& ar, search_hit& v) {
  ar& v.key;
  ar& v.mod_revision;
  ar& v.type;
  ar& v.value;
  serialize_finite(ar, v.score);
  ar& v.highlights;
  ar& v.explanation;
  ar& v.distance;
  ar& v.pinned;
  if constexpr (Archive::is_loading::value)
    if (!std::isfinite(v.distance.value_or(0))) throw archive_error("not a finite number");
  ar& v.passages;
  ar& v.vectors;
  if constexpr (Archive::is_loading::value)
    if (!v.vectors.empty() && !valid_vectors(v.vectors.view(), dimension_of(v.vectors.view())))
      throw archive_error("vectors that cannot be read");
}
template <class Archive>
void serialize(Archive& ar, search_hit& v, unsigned) {
  serialize_one(ar, v);
  ar& v.group_count;
  serialize_list(ar, v.group_hits, [&](search_hit& one) { serialize_one(ar, one); });
}
template <class Archive>
void serialize(Archive& ar, search_correction& v, unsigned) {
  ar& v.word;
  ar& v.meant;
}
template <class Archive>
void serialize(Archive& ar, facet_range& v, unsigned) {
  ar& v.field;
  serialize_finite(ar, v.min);
  serialize_finite(ar, v.max);
  ar& v.exact_min;
  ar& v.exact_max;
  ar& v.count;
  ar& v.sum;
  serialize_finite(ar, v.average);
  if constexpr (Archive::is_loading::value)
    for (const auto* exact : {&v.exact_min, &v.exact_max, &v.sum})
      if (!exact->empty()) require_json_number(*exact);
}
template <class Archive>
void serialize(Archive& ar, facet_value& v, unsigned) {
  ar& v.value;
  ar& v.count;
  ar& v.tag;
  ar& v.to;
  ar& v.stats;
  if constexpr (Archive::is_loading::value) {
    if (v.tag == facet_value::type::number && !(v.to && v.value.empty())) require_json_number(v.value);
    if (v.tag == facet_value::type::number && v.to && !v.to->empty()) require_json_number(*v.to);
    if (v.tag == facet_value::type::boolean && (v.to || (v.value != "true" && v.value != "false")))
      throw archive_error("not a JSON boolean");
  }
}
template <class Archive>
void serialize(Archive& ar, facet_result& v, unsigned) {
  ar& v.field;
  ar& v.values;
  ar& v.cut_from;
}
template <class Archive>
void serialize(Archive& ar, plan_step& v, unsigned) {
  ar& v.by;
  ar& v.field;
  ar& v.matches;
}
template <class Archive>
void serialize_one(Archive& ar, search_result& v) {
  ar& v.code;
  ar& v.hits;
  ar& v.total;
  ar& v.facets;
  ar& v.cursor;
  ar& v.indexed_revision;
  ar& v.vector_revision;
  ar& v.took_us;
  ar& v.part;
  ar& v.detail;
  ar& v.begin;
  ar& v.end;
  ar& v.corrections;
  ar& v.warnings;
  ar& v.facet_stats;
  ar& v.counts_cut;
  ar& v.now_ms;
  ar& v.text_fallback;
  ar& v.plan;
}
template <class Archive>
void serialize(Archive& ar, search_result& v, unsigned) {
  serialize_one(ar, v);
  serialize_list(ar, v.further, [&](search_result& one) { serialize_one(ar, one); });
}

template <class Archive>
void serialize(Archive& ar, search_status& v, unsigned) {
  ar& v.text_on;
  ar& v.vectors_on;
  ar& v.ready;
  ar& v.indexed_revision;
  ar& v.vector_revision;
  ar& v.documents;
  ar& v.vectors;
  ar& v.pending;
  ar& v.model;
  ar& v.failed;
  ar& v.client_dimension;
  ar& v.by_direction;
  ar& v.vectors_waiting;
}

} // namespace troupe
