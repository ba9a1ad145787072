#pragma once

// Applies committed entries in their order, a bounded amount of work at a time.

#include "actors/messages/storage_messages.hpp"
#include "actors/storage/pending_hashes.hpp"
#include "actors/storage/storage_options.hpp"

#include <deque>

namespace troupe {

/// The facts that Raft and status reports need.
storage_facts facts_of(const storage::state_machine& m);

/// The consensus core bounds the bytes of the entries that wait here. It sends no message, so a side worker
/// may call it while the storage actor waits.
class entry_applier {
public:
  /// All arguments have to live as long.
  entry_applier(const storage_options& options, storage::state_machine& machine, pending_hashes& hashes)
      : options_(options), machine_(machine), hashes_(hashes) {}

  void add(std::vector<entry> entries);
  bool has_work() const { return !waiting_.empty() && !unknown_entry_; }
  /// Applies entries until storage_options::apply_work is used up. Returns false if it has not passed even
  /// one, because that needs more.
  bool apply_some();
  /// Applies the next entry, however long that takes.
  void apply_long_entry();
  /// Returns what was applied since the last call; nothing if no entry was.
  std::optional<applied_notice> take_notice();
  /// The first entry that only a later version can apply. Nothing from it on is applied.
  std::optional<index_t> unknown_entry() const { return unknown_entry_; }
  void state_replaced() { owes_all_leases_ = true; }

private:
  bool apply_next(storage::work_budget& step);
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
