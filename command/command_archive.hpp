#pragma once

// The encoding of the values in this folder: their members in order, with the archives of base/archive.hpp.
// Loading checks limits while it reads, before it allocates memory. docs/internals/formats.md, "Commands",
// describes the bytes. Operations have their encoding in their own headers.

#include "base/archive.hpp"
#include "base/entry_archive.hpp"
#include "command/access_archive.hpp"
#include "command/collection_archive.hpp"
#include "command/limits.hpp"
#include "command/replicas_archive.hpp"
#include "command/request.hpp"
#include "command/search_archive.hpp"
#include "command/transaction_archive.hpp"
#include "command/vectors.hpp"
#include "command/watch_archive.hpp"

namespace troupe {

constexpr bool is_valid(count_mode v) {
  return v <= count_mode::only;
}
constexpr bool is_valid(query_outcome v) {
  return v <= query_outcome::too_large;
}
constexpr bool is_valid(refusal_kind v) {
  return v <= refusal_kind::forbidden;
}
constexpr bool is_valid(node_role v) {
  return v <= node_role::learner;
}

/// A vector of at most count_max elements. The count is checked before the first element is read, because an
/// element in memory can be much larger than its encoding.
template <class Archive, class T>
void serialize_bounded(Archive& ar, std::vector<T>& values, std::size_t count_max) {
  if constexpr (Archive::is_loading::value) {
    std::uint32_t count{};
    ar& count;
    if (count > count_max) throw archive_error("too many elements");
    // The shortest element has two bytes: its alternative or a bool, and one more.
    if (count > ar.remaining() / 2) throw archive_error("count exceeds the input");
    values.clear();
    values.reserve(count);
    for (std::uint32_t i = 0; i < count; ++i)
      ar& values.emplace_back();
  } else {
    ar& values;
  }
}

template <class Archive>
void serialize(Archive& ar, session_stamp& v, unsigned) {
  ar& v.session;
  ar& v.sequence;
  ar& v.lowest_outstanding;
}
template <class Archive>
void serialize(Archive& ar, idempotency_stamp& v, unsigned) {
  ar& v.key;
  ar& v.fingerprint_high;
  ar& v.fingerprint_low;
  if constexpr (Archive::is_loading::value)
    if (v.key.empty() || v.key.size() > limits::idempotency_key_bytes_max)
      throw archive_error("idempotency key empty or too long");
}
template <class Archive>
void serialize(Archive&, open_session&, unsigned) {}
template <class Archive>
void serialize(Archive& ar, close_session& v, unsigned) {
  ar& v.session;
}
template <class Archive>
void serialize(Archive& ar, compact_history& v, unsigned level) {
  ar& v.revision;
  if (level >= levels::rich_transactions) ar& v.exact;
  if (level >= levels::compaction_records) ar& v.keep_changes;
}
template <class Archive>
void serialize(Archive& ar, skip_to_revision& v, unsigned) {
  ar& v.revision;
  if constexpr (Archive::is_loading::value)
    if (v.revision > skip_to_revision::revision_max) throw archive_error("a revision that is too high");
}
template <class Archive>
void serialize(Archive& ar, set_embedding& v, unsigned) {
  ar& v.model;
}
template <class Archive>
void serialize(Archive&, retry_embeddings&, unsigned) {}
template <class Archive>
void serialize(Archive& ar, set_memory_alarm& v, unsigned) {
  ar& v.on;
}
template <class Archive>
void serialize(Archive& ar, raise_feature_level& v, unsigned) {
  ar& v.level;
}
template <class Archive>
void serialize(Archive& ar, hold_feature_level& v, unsigned) {
  ar& v.on;
}
template <class Archive>
void serialize(Archive& ar, set_archive& v, unsigned) {
  ar& v.cluster;
  ar& v.target_checksum;
  ar& v.reached;
}
template <class Archive>
void serialize(Archive& ar, grant_lease& v, unsigned level) {
  ar& v.id;
  serialize_ttl(ar, v.ttl_ms);
  if (level >= levels::shared_leases) ar& v.shared;
  if constexpr (Archive::is_loading::value)
    if (v.id.value > limits::lease_id_max) throw archive_error("id of a lease out of range");
}
template <class Archive>
void serialize(Archive& ar, revoke_lease& v, unsigned) {
  serialize_lease(ar, v.id);
}
template <class Archive>
void serialize(Archive& ar, expire_keys& v, unsigned) {
  serialize_bounded(ar, v.leases, limits::leases_at_once_max);
  ar& v.until_ms;
  ar& v.keys_max;
  ar& v.granted_until;
}
template <class Archive>
void serialize(Archive& ar, command& v, unsigned) {
  ar& v.session;
  ar& v.idempotency;
  ar& v.body;
}

template <class Archive>
void serialize(Archive& ar, command_result& v, unsigned) {
  ar& v.code;
  ar& v.replayed;
  ar& v.truncated;
  ar& v.succeeded;
  ar& v.revision;
  ar& v.session;
  serialize_results(ar, v.results);
}

template <class Archive>
void serialize(Archive& ar, get_query& v, unsigned) {
  ar& v.key;
  ar& v.at;
  ar& v.vectors;
}
template <class Archive>
void serialize(Archive& ar, range_query& v, unsigned level) {
  ar& v.start;
  ar& v.end;
  ar& v.limit;
  ar& v.bytes_max;
  ar& v.keys_only;
  ar& v.reverse;
  ar& v.at;
  ar& v.count;
  ar& v.sort;
  ar& v.filter;
  ar& v.vectors;
  if (level >= levels::lossless_writes) ar& v.only_client_vectors;
}
template <class Archive>
void serialize(Archive& ar, lease_query& v, unsigned) {
  serialize_bounded(ar, v.ids, limits::leases_at_once_max);
  ar& v.after;
  ar& v.with_time_left;
}
template <class Archive>
void serialize(Archive& ar, lease_keys_query& v, unsigned) {
  ar& v.lease;
  ar& v.after;
  ar& v.limit;
}
template <class Archive>
void serialize(Archive& ar, directory_query& v, unsigned) {
  ar& v.start;
  ar& v.end;
  ar& v.prefix_bytes;
  ar& v.delimiter;
  ar& v.limit;
  ar& v.bytes_max;
  ar& v.keys_only;
}
template <class Archive>
void serialize(Archive& ar, versions_query& v, unsigned) {
  ar& v.key;
  ar& v.before;
  ar& v.limit;
  ar& v.bytes_max;
  ar& v.keys_only;
}
template <class Archive>
void serialize(Archive& ar, key_directory& v, unsigned) {
  ar& v.prefix;
  ar& v.keys;
}
template <class Archive>
void serialize(Archive& ar, key_deletion& v, unsigned) {
  ar& v.revision;
  ar& v.expired;
}
template <class Archive>
void serialize(Archive& ar, item_vectors& v, unsigned) {
  ar& v.vectors;
  ar& v.superseded;
  ar& v.from_client;
  if constexpr (Archive::is_loading::value)
    if (!v.vectors.empty() && !valid_vectors(v.vectors.view(), dimension_of(v.vectors.view())))
      throw archive_error("vectors that cannot be read");
}
template <class Archive>
void serialize(Archive& ar, query_result& v, unsigned) {
  ar& v.code;
  ar& v.revision;
  ar& v.compacted;
  ar& v.items;
  ar& v.more;
  ar& v.ends;
  ar& v.leases;
  ar& v.count;
  ar& v.directories;
  ar& v.next_start;
  ar& v.deletions;
  ar& v.vectors;
}

template <class Archive>
void serialize(Archive& ar, write_request& v, unsigned) {
  ar& v.command;
  ar& v.embed;
  bool reserved = false;
  ar& reserved;
  if (reserved) throw archive_error("a reserved byte that is not 0");
}
template <class Archive>
void serialize(Archive& ar, read_request& v, unsigned) {
  ar& v.body;
  ar& v.mode;
  ar& v.wait_for_revision;
}
template <class Archive>
void serialize(Archive&, status_request&, unsigned) {}
template <class Archive>
void serialize(Archive&, snapshot_now_request&, unsigned) {}
template <class Archive>
void serialize(Archive& ar, transfer_request& v, unsigned) {
  ar& v.target;
}
constexpr bool is_valid(member_action a) {
  return a <= member_action::replace;
}
template <class Archive>
void serialize(Archive& ar, member_request& v, unsigned) {
  ar& v.action;
  ar& v.id;
  ar& v.peer_address;
}
template <class Archive>
void serialize(Archive& ar, backup_request& v, unsigned) {
  ar& v.transfer;
  ar& v.covers;
  ar& v.offset;
}
template <class Archive>
void serialize(Archive& ar, renew_leases_request& v, unsigned) {
  serialize_bounded(ar, v.ids, limits::leases_at_once_max);
}
template <class Archive>
void serialize(Archive& ar, request& v, unsigned) {
  ar& v.id;
  ar& v.timeout_ms;
  ar& v.body;
}

template <class Archive>
void serialize(Archive& ar, refusal& v, unsigned) {
  ar& v.kind;
  ar& v.retry_after_ms;
  ar& v.detail;
}
template <class Archive>
void serialize(Archive& ar, memory_usage& v, unsigned) {
  ar& v.limit_bytes;
  ar& v.data_bytes;
  ar& v.text_index_bytes;
  ar& v.vector_index_bytes;
  ar& v.request_bytes;
  ar& v.full;
  ar& v.index_missing;
}
template <class Archive>
void serialize(Archive& ar, value_usage& v, unsigned) {
  ar& v.logical_bytes;
  ar& v.disk_bytes;
  ar& v.cache_bytes;
  ar& v.cache_limit_bytes;
  ar& v.hits;
  ar& v.misses;
  ar& v.failed_reads;
}
template <class Archive>
void serialize(Archive& ar, node_usage& v, unsigned) {
  ar& v.disk_free_bytes;
  ar& v.disk_size_bytes;
  ar& v.log_bytes;
  ar& v.resident_bytes;
  ar& v.memory;
  ar& v.disk_slow;
  ar& v.values;
}
template <class Archive>
void serialize(Archive& ar, member_progress& v, unsigned) {
  ar& v.id;
  ar& v.match;
  ar& v.last_contact_ms;
  ar& v.keeps_up;
  ar& v.lost_log;
}
template <class Archive>
void serialize(Archive& ar, leader_view& v, unsigned) {
  ar& v.commit;
  ar& v.members;
}
template <class Archive>
void serialize(Archive& ar, member_status& v, unsigned) {
  ar& v.id;
  ar& v.peer_address;
  ar& v.http_address;
  ar& v.role;
  ar& v.match;
  ar& v.last_contact_ms;
  ar& v.voter;
  ar& v.keeps_up;
  ar& v.disk_full;
  ar& v.version;
  ar& v.known_level;
  ar& v.lost_log;
  ar& v.usage;
  ar& v.replica;
  ar& v.read_replica;
}
template <class Archive>
void serialize(Archive& ar, cluster_status& v, unsigned level) {
  ar& v.cluster;
  ar& v.self;
  ar& v.role;
  ar& v.leader;
  ar& v.term;
  ar& v.commit;
  ar& v.applied;
  ar& v.last;
  ar& v.first;
  ar& v.snapshot;
  ar& v.revision;
  ar& v.compacted;
  ar& v.keys;
  ar& v.log_bytes;
  ar& v.memory_bytes;
  ar& v.memory_quota;
  ar& v.memory_alarm;
  ar& v.disk_full;
  ar& v.version;
  ar& v.level;
  ar& v.level_held;
  ar& v.members;
  ar& v.waiting;
  ar& v.search;
  ar& v.recovered;
  ar& v.by_leader;
  ar& v.backup;
  ar& v.compared_unix_ms;
  ar& v.address_problem;
  if (level >= levels::checked_writes) ar& v.model_problem;
}
template <class Archive>
void serialize(Archive& ar, snapshot_result& v, unsigned) {
  ar& v.index;
  ar& v.term;
  ar& v.bytes;
}
template <class Archive>
void serialize(Archive& ar, transfer_result& v, unsigned) {
  ar& v.leader;
  ar& v.term;
}
template <class Archive>
void serialize(Archive& ar, member_result& v, unsigned) {
  ar& v.changed;
  ar& v.index;
  ar& v.voters;
  ar& v.learners;
}
template <class Archive>
void serialize(Archive& ar, backup_part& v, unsigned) {
  ar& v.covers;
  ar& v.file_bytes;
  ar& v.bytes;
}
template <class Archive>
void serialize(Archive& ar, answer& v, unsigned) {
  ar& v.id;
  ar& v.body;
  // Not with the result itself, whose encoding is also that of sessions and snapshots.
  auto* written = std::get_if<command_result>(&v.body);
  if (written == nullptr) return;
  ar & written->warnings;
  ar & written->cause;
}

} // namespace troupe
