#pragma once

// Applies committed entries in their order, a bounded amount of work at a time.

#include "actors/messages/storage_messages.hpp"
#include "actors/storage/pending_hashes.hpp"
#include "actors/storage/storage_options.hpp"

#include <deque>

namespace troupe {

/// Returns the facts about the state that the Raft actor and status reports need.
storage_facts facts_of(const storage::state_machine& m);

/// The consensus core bounds the bytes of the entries that wait here. The class sends no message, so a side
/// worker may call it while the storage actor waits.
class entry_applier {
public:
  /// All arguments must outlive this object.
  entry_applier(const storage_options& options, storage::state_machine& machine, pending_hashes& hashes)
      : options_(options), machine_(machine), hashes_(hashes) {}

  /// Queues committed entries behind the waiting ones. Drops them once there is an unknown_entry().
  void add(std::vector<entry> entries);
  bool has_work() const { return !waiting_.empty() && !unknown_entry_; }
  /// Applies waiting entries as long as they fit into storage_options::apply_work. Returns false if not even
  /// the first one fits, which then needs apply_long_entry(). Also returns true if it stops at an
  /// unknown_entry(). Precondition: has_work(), and the last notice has been taken.
  bool apply_some();
  /// Applies the next entry, however long that takes. If only a later version can apply it, it sets
  /// unknown_entry() instead. Precondition: has_work(), and the last notice has been taken.
  void apply_long_entry();
  /// Returns the notice for the Raft actor of what was applied since the last call, or nothing if no entry
  /// was.
  std::optional<applied_notice> take_notice();
  /// Returns the index of the first entry that only a later version can apply, if one was met. Nothing from
  /// it on is applied.
  std::optional<index_t> unknown_entry() const { return unknown_entry_; }
  /// Makes the next notice list all leases. Call it after a snapshot was installed.
  void state_replaced() { owes_all_leases_ = true; }

private:
  /// Applies the first waiting entry, spends its work from `step`, removes it from the queue, and returns
  /// true. The result goes into the notice only if this process has proposed the entry. An entry that an
  /// installed snapshot covers is only removed. Returns false if the entry stays, because it needs more work
  /// than `step` has left, or a later version; the latter sets unknown_entry_.
  bool apply_next(storage::work_budget& step);
  /// Drains the machine's lease changes into the notice, overwriting any that are there. The first call after
  /// a start or an installed snapshot also lists all leases.
  void list_leases();

  const storage_options& options_;
  storage::state_machine& machine_;
  pending_hashes& hashes_;
  std::deque<entry> waiting_;
  applied_notice notice_;
  std::optional<index_t> unknown_entry_;
  bool owes_all_leases_ = true;
};

} // namespace troupe
