#pragma once

// The content of a log entry of kind `command`.

#include "base/compiled_variant.hpp"
#include "base/feature_level.hpp"
#include "command/access.hpp"
#include "command/collection.hpp"
#include "command/transaction.hpp"

#include <optional>

namespace troupe {

/// Makes sure that a retried request is applied once (Raft dissertation §6.3). Sequence numbers start at 1
/// and are never reused.
struct session_stamp {
  session_id session;
  sequence_t sequence;
  /// The smallest number without an answer so far; results of smaller numbers are forgotten.
  sequence_t lowest_outstanding;

  friend bool operator==(const session_stamp&, const session_stamp&) = default;
};

/// An HTTP Idempotency-Key. The same key with another fingerprint is refused.
struct idempotency_stamp {
  std::string key;                ///< 1 to limits::idempotency_key_bytes_max bytes
  std::uint64_t fingerprint_high; ///< 128-bit hash of method, path, conditions and body as received
  std::uint64_t fingerprint_low;

  friend bool operator==(const idempotency_stamp&, const idempotency_stamp&) = default;
};

/// Registers a session. Its id is the log index of this entry.
struct open_session {
  friend bool operator==(const open_session&, const open_session&) = default;
};

struct close_session {
  session_id session;
  friend bool operator==(const close_session&, const close_session&) = default;
};

/// Drops versions that no read at `revision` or later can see. Clamped to the revisions that exist.
/// Compaction cannot be undone by a smaller revision.
struct compact_history {
  revision_t revision;
  /// The request of a client, which needs write permission on all keys. It is refused, not clamped, if the
  /// revision does not exist yet or is not above the compacted one. Part of feature level 10.
  bool exact = false;
  /// With `exact`: the changes of `revision` stay too, for watchers that begin there. The state records the
  /// revision, and only a later one than the recorded is accepted. Part of feature level 14.
  bool keep_changes = false;
  friend bool operator==(const compact_history&, const compact_history&) = default;
};

/// Raises the revision to `revision`, unless it is higher, without a change of any key. Then it compacts as a
/// client's compact_history with keep_changes does, so whoever knows an older revision has to read again. It
/// needs write permission on all keys. Part of feature level 15.
struct skip_to_revision {
  /// Half of what JavaScript's numbers hold.
  static constexpr revision_t revision_max{std::uint64_t{1} << 52};
  revision_t revision;
  friend bool operator==(const skip_to_revision&, const skip_to_revision&) = default;
};

/// Turns the memory alarm on or off. It is replicated so that every node, also a new leader or a restarted
/// node, has it from the log. Writes are refused because of it before they are proposed
/// (docs/internals/decisions/0008). Without effect when nothing changes.
struct set_memory_alarm {
  bool on = false;
  friend bool operator==(const set_memory_alarm&, const set_memory_alarm&) = default;
};

/// Raises the feature level from this entry on; every member knows it. Without effect while the level is
/// held, or when it is not above the current one.
struct raise_feature_level {
  feature_level level = feature_level_first;
  friend bool operator==(const raise_feature_level&, const raise_feature_level&) = default;
};

/// Holds the feature level, so that members can return to the previous version, or lets it rise again.
struct hold_feature_level {
  bool on = false;
  friend bool operator==(const hold_feature_level&, const hold_feature_level&) = default;
};

/// Makes the cluster remember the archive of its continuous backup, so that no leader begins a second one in
/// a directory that only has the same name. A client may only send an empty one, which forgets the archive.
/// Part of feature level 26.
struct set_archive {
  cluster_id cluster; ///< A restored cluster has the state of another one, but not its archive.
  std::uint32_t target_checksum = 0; ///< the CRC-32C of [backup] target
  index_t reached;                   ///< The archive has an object that ends with this entry or a later one.
  friend bool operator==(const set_archive&, const set_archive&) = default;
};

struct command {
  std::optional<session_stamp> session;
  std::optional<idempotency_stamp> idempotency;
  compiled_variant<transaction, open_session, close_session, compact_history, set_embedding, set_memory_alarm,
                   raise_feature_level, hold_feature_level, grant_lease, revoke_lease, expire_keys,
                   access_change, retry_embeddings, collection_change, skip_to_revision, set_archive>
      body;
  /// The node that received the command adds it (with_author() in command/codec.hpp), never a client.
  caller_id author = anonymous_caller;

  friend bool operator==(const command&, const command&) = default;
};

/// The version in which the command is encoded, without its author.
format_version format_of(const command& c);

/// Whether applying the command may make the state larger: it grants a lease, or has a put, an increment or a
/// vector in one of its branches. Deletes, compares, reads, new ends of keys, sessions and maintenance
/// commands do not count.
bool may_grow(const command& c);

} // namespace troupe
