#pragma once

// The format version is the first byte of an encoded command. A command has the highest version that one of
// its parts needs. So commands of older releases keep their bytes, and no command has two encodings.

#include "base/feature_level.hpp"

#include <cstdint>
#include <limits>

namespace troupe {

using format_version = std::uint8_t;

inline constexpr format_version command_format_version = 1;
inline constexpr format_version command_format_version_embedding = 2; ///< stored embeddings, the model
inline constexpr format_version command_format_version_alarm = 3;
inline constexpr format_version command_format_version_level = 4;
inline constexpr format_version command_format_version_increment = 5;
inline constexpr format_version command_format_version_delete_range = 6;
inline constexpr format_version command_format_version_end = 7;    ///< TTLs and leases
inline constexpr format_version command_format_version_access = 8; ///< users, roles and tokens
/// Of a command with an author. The author follows, and then the command as it is encoded without one.
inline constexpr format_version command_format_version_author = 9;
/// Of initial_administrator, retry_embeddings, and a model with prefixes or a passage size.
inline constexpr format_version command_format_version_level_9 = 10;
/// Of what feature level 10 adds. A transaction of this version is called rich: its results are never
/// dropped.
inline constexpr format_version command_format_version_rich = 11;
inline constexpr format_version command_format_version_level_11 = 12; ///< what feature level 11 adds
inline constexpr format_version command_format_version_keep_vector = 13;
inline constexpr format_version command_format_version_keep_changes = 14;
inline constexpr format_version command_format_version_level_15 = 15; ///< what feature level 15 adds
inline constexpr format_version command_format_version_places = 16;
inline constexpr format_version command_format_version_level_18 = 17; ///< what feature level 18 adds
inline constexpr format_version command_format_version_html_text = 18;
inline constexpr format_version command_format_version_models = 19;   ///< of collections
inline constexpr format_version command_format_version_level_25 = 20; ///< what feature level 25 adds
inline constexpr format_version command_format_version_level_26 = 21; ///< what feature level 26 adds
inline constexpr format_version command_format_version_tags = 22;     ///< a change with a definition_tag
inline constexpr format_version command_format_version_signing_keys = 23;
inline constexpr format_version command_format_version_json_patch = 24;
inline constexpr format_version command_format_version_kept_metric = 25;
inline constexpr format_version command_format_version_newest = command_format_version_kept_metric;

/// The feature level that brought a version; above feature_level_newest for one of a later build.
constexpr feature_level level_of_format(format_version version) {
  switch (version) {
  case command_format_version_increment: return levels::counters;
  case command_format_version_delete_range: return levels::range_deletion;
  case command_format_version_end: return levels::expiry;
  case command_format_version_access:
  case command_format_version_author: return levels::access_control;
  case command_format_version_level_9: return levels::embedding_settings;
  case command_format_version_rich: return levels::rich_transactions;
  case command_format_version_level_11: return levels::collections;
  case command_format_version_keep_vector: return levels::kept_vectors;
  case command_format_version_keep_changes: return levels::compaction_records;
  case command_format_version_level_15: return levels::access_edits;
  case command_format_version_places: return levels::places;
  case command_format_version_level_18: return levels::shared_leases;
  case command_format_version_html_text: return levels::html_text;
  case command_format_version_models: return levels::collection_models;
  case command_format_version_level_25: return levels::lossless_writes;
  case command_format_version_level_26: return levels::remembered_archive;
  case command_format_version_tags: return levels::definition_tags;
  case command_format_version_signing_keys: return levels::signing_keys;
  case command_format_version_json_patch: return levels::json_patch;
  case command_format_version_kept_metric: return levels::checked_writes;
  default:
    return version <= command_format_version_level ? feature_level_first
                                                   : std::numeric_limits<feature_level>::max();
  }
}

} // namespace troupe
