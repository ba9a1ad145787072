#pragma once

// The encoding of the values in command/collection.hpp. docs/internals/formats.md, "Feature level 11",
// describes the bytes.

#include "base/archive.hpp"
#include "base/feature_level.hpp"
#include "command/collection.hpp"
#include "command/search_archive.hpp"

namespace troupe {

constexpr bool is_valid(vector_metric v) {
  return v <= vector_metric::l2;
}
constexpr bool is_valid(embedding_provider v) {
  return v <= embedding_provider::http;
}

template <class Archive>
void serialize(Archive& ar, embedding_model& v, unsigned level) {
  ar& v.provider;
  ar& v.name;
  ar& v.dimension;
  ar& v.metric;
  if (level >= levels::embedding_settings) {
    ar& v.passage_bytes;
    ar& v.query_prefix;
    ar& v.document_prefix;
  }
  if (level >= levels::collection_models) ar& v.alias;
  if constexpr (Archive::is_loading::value)
    if (auto valid = validate_model(v); !valid) throw archive_error(valid.error().detail);
}
template <class Archive>
void serialize(Archive& ar, query_rule& v, unsigned) {
  ar& v.query;
  ar& v.contains;
  ar& v.pin;
  ar& v.hide;
}
/// The settings that came after feature level 11.
template <class Archive>
void serialize_later_settings(Archive& ar, collection_settings& v, unsigned level) {
  if (level < levels::places) return;
  ar& v.geo;
  ar& v.html;
  ar& v.infix;
  ar& v.boosts;
  ar& v.rules;
  ar& v.collation;
  if (level >= levels::html_text) ar& v.html_text;
  if (level < levels::collection_models) return;
  // As any optional, but the archive of a snapshot does not know the level.
  bool has_model = v.model.has_value();
  ar& has_model;
  if (has_model) serialize(ar, v.model ? *v.model : v.model.emplace(), level);
}
template <class Archive>
void serialize(Archive& ar, collection_settings& v, unsigned level) {
  ar& v.prefix;
  ar& v.index;
  ar& v.fields;
  ar& v.embed;
  ar& v.embedded_fields;
  ar& v.language;
  ar& v.synonyms;
  ar& v.tie_break;
  serialize_later_settings(ar, v, level);
}
template <class Archive>
void serialize(Archive& ar, collection_change& v, unsigned level) {
  ar& v.name;
  ar& v.settings;
  if (level >= levels::collection_models) ar& v.drop_vectors;
  if (level >= levels::lossless_writes) {
    ar& v.kept;
    ar& v.expose_keys;
  }
  if (level >= levels::definition_tags) ar& v.if_tag;
  if constexpr (Archive::is_loading::value)
    if (auto valid = validate(v); !valid) throw archive_error(valid.error().detail);
}
template <class Archive>
void serialize(Archive& ar, collections_request& v, unsigned) {
  ar& v.name;
}
template <class Archive>
void serialize(Archive& ar, collection_status& v, unsigned level) {
  ar& v.name;
  ar& v.settings;
  ar& v.documents;
  ar& v.vectors;
  ar& v.ready;
  ar& v.built;
  ar& v.memory_bytes;
  ar& v.warnings;
  ar& v.model;
  if (level >= levels::checked_writes) ar& v.tag;
}
template <class Archive>
void serialize(Archive& ar, collection_listing& v, unsigned) {
  ar& v.collections;
}

} // namespace troupe
