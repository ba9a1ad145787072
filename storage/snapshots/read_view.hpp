#pragma once

// A read view: the whole state as of one log entry, read in bounded chunks while writes continue.
//
// The key space keeps several versions of each key, so a read view only prevents compaction from freeing the
// versions it needs. The other parts of the state are captured without copying: the view shares each session
// until the session next changes, and shares the append-only segments of the idempotency table. Opening a
// read view costs one pointer per session and one per thousand idempotency keys, and does not touch the keys.
//
// Stored embeddings are not captured: the view returns the embedding that a value has when it is read. That
// embedding may come from a later entry than the view, but never from another model. This is harmless: for
// one value and model a stored embedding only improves, and applying the entries after the view leads to the
// same embeddings (docs/internals/architecture.md, "Derived data: vectors").

#include "base/entry.hpp"
#include "command/query.hpp"
#include "storage/snapshots/sparse_chunk.hpp"
#include "storage/state/change.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::storage {

class state_machine;
struct state_parts;

/// Largest number of open read views of one state machine; each keeps old versions in memory.
inline constexpr std::size_t read_views_max = 8;
/// Default size of a chunk.
inline constexpr std::size_t chunk_bytes = 1024 * 1024;

/// New numbers for a state that begins a new cluster (node/recover.hpp). They prevent the new cluster from
/// assigning revisions and indexes that clients of the old cluster may still hold.
struct renumbering {
  index_t index; ///< of the snapshot
  /// The current revision and the oldest that can be read. Above every revision of the state.
  revision_t revision;
  /// The old cluster may have given other values the revisions above this one. Values with such a revision
  /// are written as if put at `revision`.
  revision_t certain;
};

/// Move-only; the destructor closes the view. A view may outlive its state machine (installing a snapshot
/// replaces the state machine of a follower) and then keeps the old key space in memory. Use and destroy it
/// only on the thread that runs the state machine: the storage actor sends chunks to other actors, never the
/// view.
class read_view {
public:
  read_view(read_view&& other) noexcept;
  read_view& operator=(read_view&& other) noexcept;
  ~read_view();

  /// Index, term and membership of the state, as for a snapshot of it.
  const snapshot_meta& meta() const;
  revision_t revision() const;
  /// The oldest revision that this view can answer for.
  revision_t compacted() const;
  /// The time given to open_read_view, for the caller's leases.
  std::int64_t opened_at_ms() const;

  /// Changes meta() and the chunks to those of the first state of a new cluster, without history.
  /// Precondition: no chunk was read.
  void renumber(const renumbering& how);
  /// The chunks then have no embeddings, and so depend on the log up to meta() alone. From
  /// levels::values_on_disk on, size and checksum stand for a large value. Precondition: no chunk was read.
  void reduce_for_hash();

  /// All chunks were read.
  bool done() const;
  /// The next part of the state (docs/internals/formats.md, "Snapshot chunks"), for snapshot_loader. Ends
  /// after the record that reaches `bytes_max`, so it can exceed the limit by one record: one version of a
  /// key, one session, or the collections. May be empty: the work per call is bounded, even if many keys are
  /// newer than the view. Precondition: not done().
  std::string next_chunk(std::size_t bytes_max = chunk_bytes);
  /// The same chunk without reading the values on disk.
  sparse_chunk next_sparse_chunk(std::size_t bytes_max = chunk_bytes);

  /// The same state for a search index: the keys in ascending order, with values and stored embeddings, about
  /// `bytes_max` bytes. May be empty: the work per call is bounded. A value may have no stored embedding here
  /// if it is no longer the newest of its key, and has none if the model has changed since the view was
  /// opened. Independent of next_chunk. Precondition: not items_done().
  std::vector<key_change> next_items(std::size_t bytes_max = chunk_bytes);
  bool items_done() const;
  /// The model of these stored embeddings: the model in force when the view was opened.
  const embedding_state& embedding() const;
  const collection_table& collections() const;

  /// Answers at the view's revision, or at the query's revision if that is between compacted() and
  /// revision(), even if the key space was compacted further since. Independent of next_chunk.
  query_result run(const query& q) const;

private:
  friend std::optional<read_view> open_read_view(state_machine& machine, std::int64_t now_ms);
  friend std::string digest_of(const state_machine& machine);
  struct impl;
  read_view(const state_parts& state, std::int64_t now_ms);

  std::unique_ptr<impl> impl_;
};

/// Opens a read view of the state after machine.applied(). Nothing if read_views_max views are open. The view
/// only stores `now_ms`, the caller's clock.
std::optional<read_view> open_read_view(state_machine& machine, std::int64_t now_ms);

} // namespace troupe::storage
