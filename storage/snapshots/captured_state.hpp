#pragma once

#include "storage/snapshots/read_view.hpp"
#include "storage/snapshots/snapshot_records.hpp"
#include "storage/state/state_machine_parts.hpp"

namespace troupe::storage {

/// The state that a read view shows, as of one log entry. While it exists, the key space keeps the versions
/// that it needs.
struct captured_state {
  explicit captured_state(const state_parts& m);
  captured_state(const captured_state&) = delete;
  captured_state& operator=(const captured_state&) = delete;
  ~captured_state() { keys->close_read_view(floor); }

  /// Gives the state the numbers of a new cluster, and leaves its history out.
  void renumber(const renumbering& how);
  /// Returns the stored embedding of a version that the view sees, or null. It leaves out those of a later
  /// model or of other fields, and only those that a later entry drops.
  const stored_embedding* embedding_of(std::string_view key, const version& v) const;

  std::shared_ptr<key_space> keys;
  revision_t floor; ///< returned by the key space, to close the view with
  std::shared_ptr<embedding_table> embedding;
  embedding_state model;
  state_record state;
  // Revisions as the key space numbers them. `state` has other numbers after renumber().
  revision_t oldest;
  revision_t readable;
  revision_t newest;
  revision_t certain; ///< newer versions are written with the revision of `state`
  std::vector<captured_session> sessions;
  captured_idempotency idempotency;
  std::vector<std::pair<incarnation_t, proposal_window>> proposers;
  std::vector<lease_record> leases;
  access_table access;
  collection_table collections;
  revision_t compacted_by_client;
  deletion_summary deletions;
  std::shared_ptr<value_pool> values;
};

} // namespace troupe::storage
