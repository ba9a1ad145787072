#pragma once

// Changes of the key space, for search indexes. An index knows the log index it has reached and pulls the
// changes after it. It gets each changed key in its current state, which may be newer than the log index that
// the batch ends at. Once a batch is complete, all that it has got add up to the state of that moment.

#include "base/blob.hpp"
#include "command/collection_table.hpp"
#include "command/embedding.hpp"
#include "command/transaction.hpp"
#include "command/watch.hpp"
#include "storage/state/access_table.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::storage {

/// The result of embedding the newest value of a key with the current model.
struct stored_embedding {
  revision_t mod_revision;
  embedding_outcome outcome = embedding_outcome::embedded;
  blob vectors; ///< as put_embedding_operation::vectors; empty unless embedded

  friend bool operator==(const stored_embedding&, const stored_embedding&) = default;
};

/// The current state of one key.
struct key_change {
  std::string key;
  bool exists = false; ///< false: deleted, and the other members are empty
  blob value;
  media_type type = media_type::bytes;
  revision_t mod_revision;
  std::optional<stored_embedding> embedding; ///< of exactly this mod_revision

  friend bool operator==(const key_change&, const key_change&) = default;

  /// Replaces handles by their bytes.
  void load() {
    value = value.loaded();
    if (embedding) embedding->vectors = embedding->vectors.loaded();
  }
  std::size_t cost() const {
    return key.size() + value.size() + (embedding ? embedding->vectors.size() : 0) + 128;
  }
};

/// The model in force.
struct embedding_state {
  model_id id; ///< 0: no model was ever set
  embedding_model model;

  friend bool operator==(const embedding_state&, const embedding_state&) = default;
};

/// What stored embeddings name as their model, so that they are refused after a change of either.
inline model_id embedded_by(model_id model, const collection_table& collections) {
  return model_id{std::max(model.value, collections.version().value)};
}

/// The vector revision of each model for which values wait, by its alias.
using vector_revisions = std::map<std::string, revision_t, std::less<>>;

/// A node has a watch hub for each of these, so that no plain watch waits for a filter.
enum class watch_kind : std::uint8_t { plain, filtered };
inline constexpr std::size_t watch_kinds = 2;
constexpr std::size_t number_of(watch_kind kind) {
  return static_cast<std::size_t>(kind);
}

/// What happened after a revision, for watchers.
struct event_batch {
  bool compacted = false; ///< the changes after that revision are not kept any longer
  revision_t upto;        ///< all changes up to this revision are in `events` or were in an earlier batch
  revision_t newest;      ///< of the key space
  std::vector<revision_events> events; ///< with values, and with what was there before
  access_table access = {};            ///< not older than the events
  collection_table collections = {};   ///< likewise
};

/// The first values of a range as they are now, for an index that is built anew or has lost changes.
struct scanned_values {
  std::vector<key_change> items;
  std::optional<std::string> next; ///< the key with which to go on; none: there are no more
};

/// A place in the feed: after all changes of one entry, and after the first few of the next that has any.
struct feed_position {
  index_t index;
  std::size_t changes = 0;
};

struct change_batch {
  /// The feed no longer contains these changes, so any key may have changed. The batch has no items, and is
  /// complete.
  bool behind = false;
  index_t upto;               ///< all changes up to this log index are in `items` or were in an earlier batch
  revision_t revision;        ///< of the key space now
  bool complete = false;      ///< `upto` is the last applied entry
  revision_t vector_revision; ///< of the current state; meaningful if complete
  std::uint64_t pending = 0;  ///< values that wait for the embedder now
  embedding_state embedding;  ///< the current model; a new id invalidates its stored embeddings
  std::vector<key_change> items;              ///< ascending by key
  access_table access = {};                   ///< not older than the items
  std::uint64_t failed = 0;                   ///< values that the embedder has given up, now
  collection_table collections = {};          ///< as they are now
  std::optional<scanned_values> scanned = {}; ///< if the request had a range to scan
  std::uint64_t retries = 0;                  ///< changes with each retry_embeddings; differs between nodes
  vector_revisions by_model = {};             ///< if collections have models
  /// Before `items`, the keys with these prefixes lose their vectors of the cluster's model. The collection
  /// that has dropped them may be gone already.
  std::vector<std::string> dropped = {};
  std::size_t changes_after_upto = 0; ///< With `upto`, this is the feed_position at which to go on.
  bool is_of_snapshot = false;        ///< It is `behind` because a snapshot has replaced the state.
};

} // namespace troupe::storage
