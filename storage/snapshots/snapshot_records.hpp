#pragma once

// The records in the chunks of a snapshot (docs/internals/formats.md, "Snapshot chunks"): a byte for the
// kind, then the members of the record's struct in order, encoded by base/archive.hpp. A chunk is any number
// of whole records. The concatenated chunks of one state are always the same bytes, however they were
// divided.

#include "base/archive.hpp"
#include "base/entry_archive.hpp"
#include "command/command_archive.hpp"
#include "storage/state/change.hpp"
#include "storage/state/deletion_summary.hpp"
#include "storage/state/proposal_table.hpp"

namespace troupe::storage {

/// Versions of the state record: 4 if the feature level is not the first or is held, otherwise 3 with the
/// memory alarm on, otherwise 2, so each state has exactly one encoding. Version 1, which has neither model
/// nor stored embeddings, can still be read.
inline constexpr std::uint8_t snapshot_state_version = 2;
inline constexpr std::uint8_t snapshot_state_version_alarm = 3;
inline constexpr std::uint8_t snapshot_state_version_level = 4;

enum class snapshot_record : std::uint8_t {
  state = 1,       ///< the first record
  proposer = 2,    ///< ascending by incarnation
  session = 3,     ///< ascending by id
  idempotency = 4, ///< in the order of the log
  value = 5,       ///< values and tombstones: keys ascending, versions of a key from newest to oldest
  tombstone = 6,
  end = 7, ///< the last record
  // Added later: their numbers do not follow the order of the records.
  embedding = 8,        ///< before the values; absent if no model was ever set
  stored_embedding = 9, ///< of the preceding value, which is the newest version of its key
  // From feature level 6 on.
  lease = 10,             ///< ascending by id, before the values
  ending_value = 11,      ///< as `value`, then a u64: storage::end_mark::bits
  expired_tombstone = 12, ///< as `tombstone`, of a key whose end had come
  // From feature level 7 on, between the leases and the values.
  access = 13,      ///< absent if the access table was never changed
  access_item = 14, ///< access_table::item
  // From feature level 10 on, after the values.
  write_order = 15, ///< ascending by revision
  // From feature level 11 on, between the access table and the values.
  collections = 16, ///< absent if there never was one; it holds them all
  // From feature level 14 on, before the end.
  compaction = 17,
};
constexpr bool is_valid(snapshot_record v) {
  return v >= snapshot_record::state && v <= snapshot_record::compaction;
}

struct lease_record {
  lease_id id;
  std::int64_t ttl_ms = 0;
  index_t granted;
  user_id owner = {};
  bool shared = false;
};
template <class Archive>
void serialize(Archive& ar, lease_record& v, unsigned level) {
  serialize_lease(ar, v.id);
  serialize_ttl(ar, v.ttl_ms);
  ar& v.granted;
  if (level >= levels::access_control) ar& v.owner;
  if (level >= levels::shared_leases) ar& v.shared;
}

struct access_record {
  index_t version;
  index_t on_since;
};
template <class Archive>
void serialize(Archive& ar, access_record& v, unsigned) {
  ar& v.version;
  ar& v.on_since;
}
template <class Archive>
void serialize(Archive& ar, access_user& v, unsigned level) {
  ar& v.id;
  ar& v.name;
  ar& v.roles;
  ar& v.password;
  if (level >= levels::certificate_names) ar& v.certified;
}

/// The collections follow, ascending by prefix, as the elements of a vector.
struct collections_record {
  index_t version;
  index_t others_embedded_since;
  std::uint32_t count = 0;
};
template <class Archive>
void serialize(Archive& ar, collections_record& v, unsigned) {
  ar& v.version;
  ar& v.others_embedded_since;
  ar& v.count;
}

struct state_record {
  std::uint8_t version = snapshot_state_version;
  snapshot_meta meta;
  std::int64_t leader_time_ms = 0;
  revision_t revision;
  revision_t compacted;
  bool memory_alarm = false;
  feature_level level = feature_level_first;
  bool level_held = false;
  index_t proposals_forgotten; ///< proposal_table::forgotten; from level 2 on
  set_archive archive = {};    ///< from level 26 on

  std::uint8_t version_of_content() const {
    if (level != feature_level_first || level_held) return snapshot_state_version_level;
    return memory_alarm ? snapshot_state_version_alarm : snapshot_state_version;
  }
};
template <class Archive>
void serialize(Archive& ar, state_record& v, unsigned) {
  ar& v.version;
  if constexpr (Archive::is_loading::value)
    if (v.version > snapshot_state_version_level) throw newer_format_error("written by a later version");
  ar& v.meta;
  ar& v.leader_time_ms;
  ar& v.revision;
  ar& v.compacted;
  if (v.version == snapshot_state_version_level) {
    ar& v.level;
    ar& v.level_held;
    ar& v.memory_alarm;
    if (v.level >= levels::eviction) ar& v.proposals_forgotten;
    if (v.level >= levels::remembered_archive) ar& v.archive;
  } else if constexpr (Archive::is_loading::value) {
    v.memory_alarm = v.version == snapshot_state_version_alarm;
  }
}

/// The newest proposals of one process, at level 1.
struct proposer_record {
  incarnation_t who;
  std::int64_t last_used_ms = 0;
  std::uint64_t highest = 0;
  std::vector<std::uint64_t> ring; ///< storage/state/proposal_table.hpp, ring_of
};
template <class Archive>
void serialize(Archive& ar, proposer_record& v, unsigned) {
  ar& v.who;
  ar& v.last_used_ms;
  ar& v.highest;
  ar& v.ring;
}

template <class Archive>
void serialize(Archive& ar, number_set::block& v, unsigned) {
  ar& v.first;
  ar& v.count;
  ar& v.bits;
}

/// The newest proposals of one process, from level 2 on.
struct proposer_record_2 {
  incarnation_t who;
  index_t last_used;
  index_t since;
  std::uint64_t highest = 0;
  std::vector<number_set::block> blocks;
};
template <class Archive>
void serialize(Archive& ar, proposer_record_2& v, unsigned) {
  ar& v.who;
  ar& v.last_used;
  ar& v.since;
  ar& v.highest;
  ar& v.blocks;
}

/// A session. Its remembered results follow (u64 sequence, blob), as the elements of a vector.
struct session_record {
  session_id id;
  std::int64_t last_used_ms = 0;
  sequence_t lowest;
  std::uint32_t results = 0;
  user_id owner = {};
};
template <class Archive>
void serialize(Archive& ar, session_record& v, unsigned level) {
  ar& v.id;
  ar& v.last_used_ms;
  ar& v.lowest;
  ar& v.results;
  if (level >= levels::access_control) ar& v.owner;
}

template <class Archive>
void serialize(Archive& ar, embedding_state& v, unsigned level) {
  ar& v.id;
  serialize(ar, v.model, level);
}

template <class Archive>
void serialize(Archive& ar, deletion_summary::cell& v, unsigned) {
  ar& v.place;
  ar& v.revision;
}

struct compaction_record {
  revision_t by_client;
  // The summary of all deletions up to the compacted revision.
  revision_t unknown_until;
  std::vector<deletion_summary::cell> cells;
  bool sealed = false; ///< by_client, which is one above the compacted revision
};
template <class Archive>
void serialize(Archive& ar, compaction_record& v, unsigned level) {
  ar& v.by_client;
  ar& v.unknown_until;
  ar& v.cells;
  if (level >= levels::sealed_compactions) ar& v.sealed;
}

struct end_record {
  std::uint64_t records = 0; ///< number of records before this one
};
template <class Archive>
void serialize(Archive& ar, end_record& v, unsigned) {
  ar& v.records;
}

} // namespace troupe::storage
