#pragma once

// Feature levels make rolling upgrades possible.
//
// A level names one set of apply rules and encodings. The level in force is part of the replicated state. An
// entry of the log raises it once every member has reported that it supports the next level
// (docs/operate/upgrade.md, "Upgrading"). What a level adds is neither written, sent nor applied below that
// level, so nodes of two versions hold the same state. In `serialize` functions the level is the third
// argument:
//
//   ar& v.old_member;
//   if (level >= levels::expiry) ar& v.new_member;

namespace troupe {

using feature_level = unsigned;

/// The level of a state whose level was never raised.
inline constexpr feature_level feature_level_first = 1;
/// The newest level that this build supports.
inline constexpr feature_level feature_level_newest = 31;
/// The level of release 0.7.0. A node admits no peer that does not know it, sends at least at this level, and
/// takes the writes of clients only once it is in force. So only stored data needs conditions on lower
/// levels.
inline constexpr feature_level feature_level_floor = 30;
/// The level of release 0.7.0. A C++ client and a node work together if both know it, whatever level is in
/// force in the cluster.
inline constexpr feature_level client_level_oldest = 30;

/// The level that brought each feature. Features that came together share a number. Those that changed only
/// messages need no name below the floor.
namespace levels {

inline constexpr feature_level eviction = 2; ///< of old sessions and proposers
inline constexpr feature_level counters = 3;
inline constexpr feature_level range_deletion = 4;
inline constexpr feature_level expiry = 6; ///< TTLs and leases
inline constexpr feature_level access_control = 7;
inline constexpr feature_level embedding_settings = 9; ///< prefixes, passage size, retries
inline constexpr feature_level rich_transactions = 10; ///< range reads, nesting, previous values
inline constexpr feature_level merge_patch = 10;
inline constexpr feature_level collections = 11;
inline constexpr feature_level evictable_tokens = 11;
inline constexpr feature_level unique_lease_ids = 12;   ///< among clusters
inline constexpr feature_level kept_vectors = 13;       ///< and vectors in reads
inline constexpr feature_level compaction_records = 14; ///< of clients' compactions, and of dropped deletions
inline constexpr feature_level access_edits = 15;       ///< and ranges in roles
inline constexpr feature_level revision_skips = 15;
inline constexpr feature_level places = 16; ///< and boosts, rules, parts of words, collation, HTML fields
inline constexpr feature_level shared_leases = 18;
inline constexpr feature_level sealed_compactions = 18; ///< storage::key_space::seal()
inline constexpr feature_level certificate_names = 18;  ///< colons, and administrators without a password
inline constexpr feature_level values_on_disk = 19;     ///< snapshots without values, and hashes of checksums
inline constexpr feature_level html_text = 21;
inline constexpr feature_level collection_models = 22;
/// A write keeps what it does not name: settings, vectors, a TTL, the rest of a record. And numeric compares.
inline constexpr feature_level lossless_writes = 25;
/// More passages, the prompts of a model, and the values that had been skipped for their size or type.
inline constexpr feature_level whole_embeddings = 25;
inline constexpr feature_level search_defaults = 25; ///< A client can turn them off.
/// And a first administrator whose token does not expire.
inline constexpr feature_level remembered_archive = 26;
inline constexpr feature_level definition_tags = 27; ///< conditional changes of users, roles and collections
inline constexpr feature_level signing_keys = 29;
inline constexpr feature_level json_patch = 30;
inline constexpr feature_level aggregations = 30; ///< buckets and statistics, and pages without a snapshot
/// Strong entity tags, a kept metric, JSON Patches without stray members, and each node's models in its
/// reports.
inline constexpr feature_level checked_writes = 31;
inline constexpr feature_level guarded_pages = 31; ///< cursors that know the revision of the first page

} // namespace levels

} // namespace troupe
