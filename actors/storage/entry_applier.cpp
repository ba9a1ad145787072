#include "actors/storage/entry_applier.hpp"

#include "actors/audit.hpp"
#include "base/deliberate_bug.hpp"
#include "command/describe_command.hpp"
#include "messages/turn_times.hpp"
#include "storage/state/state_machine.hpp"
#include "values/value_cache.hpp"

namespace troupe {

storage_facts facts_of(const storage::state_machine& m) {
  storage_facts facts;
  facts.applied = m.applied();
  facts.revision = m.revision();
  facts.compacted = m.compacted();
  facts.keys = m.keys();
  facts.logical_bytes = m.logical_bytes();
  facts.memory_alarm = m.memory_alarm();
  facts.level = m.level();
  facts.level_held = m.level_held();
  facts.archive = m.archive();
  facts.history_bytes = m.history_bytes();
  facts.history_bytes_ever = m.history_bytes_ever();
  facts.sealed_bytes = m.sealed_bytes();
  facts.sessions = m.sessions();
  facts.idempotency_keys = m.idempotency_keys();
  facts.proposers = m.proposers();
  facts.proposer_bytes = m.proposer_bytes();
  facts.leases = m.leases().size();
  facts.next_end_ms = m.next_end_ms();
  facts.access = m.access();
  facts.collections = m.collections();
  facts.newest_may_delete = m.newest_may_delete();
  facts.changes_kept_after = m.changes_kept_after();
  facts.has_model = m.embedding().model.provider != embedding_provider::none;
  facts.model = m.shared_model();
  facts.has_embeddings = m.has_embeddings();
  return facts;
}

void entry_applier::add(std::vector<entry> entries) {
  if (unknown_entry_) return;
  std::ranges::move(entries, std::back_inserter(waiting_));
}

bool entry_applier::apply_next(storage::work_budget& step) {
  const auto& e = waiting_.front();
  // A snapshot that was installed in the meantime may cover the entry.
  if (e.index > machine_.applied()) {
    if (!machine_.can_apply(e)) {
      unknown_entry_ = e.index;
      return false;
    }
    const bool is_mine = e.from.number != 0 && e.from.incarnation == options_.incarnation;
    std::optional<entry> other; // No client can see this difference.
    if (deliberately(bug::apply_differently) && is_mine && e.index.value % 64 == 0)
      other.emplace(e).from = {};
    auto result = machine_.apply_within(other ? *other : e, step);
    if (!result) return false;
    if (const auto& line = machine_.audit(); !line.empty()) audit("entry={} {}", e.index.value, line);
    hashes_.applied(e.index, machine_);
    // The snapshotter gets the same error, and acts on it.
    if (options_.values) static_cast<void>(options_.values->relieve());
    // A repeated proposal was answered when it was first applied.
    if (is_mine && result->code != outcome::repeated) {
      if (options_.values) load_values_of_write(*options_.memory, *result);
      notice_.results.emplace_back(e.from.number, *std::move(result));
    }
  }
  notice_.done = e.index;
  waiting_.pop_front();
  return true;
}

void entry_applier::list_leases() {
  notice_.leases = machine_.drain_lease_changes();
  if (std::exchange(owes_all_leases_, false)) notice_.all_leases = machine_.describe_leases();
}

bool entry_applier::apply_some() {
  storage::work_budget turn{options_.apply_work};
  if (owes_all_leases_)
    turn.spend(static_cast<storage::work_t>(machine_.leases().size()) * storage::work::of_lookup);
  while (has_work() && !turn.is_used_up() && apply_next(turn)) {
  }
  if (notice_.done) list_leases();
  return notice_.done || unknown_entry_;
}

void entry_applier::apply_long_entry() {
  name_turn([next = waiting_.front()] {
    return "entry " + std::to_string(next.index.value) + ", " + describe_briefly(next.payload.view());
  });
  storage::work_budget all;
  if (apply_next(all)) list_leases();
}

std::optional<applied_notice> entry_applier::take_notice() {
  if (!notice_.done) return std::nullopt;
  notice_.facts = facts_of(machine_);
  return std::exchange(notice_, {});
}

} // namespace troupe
