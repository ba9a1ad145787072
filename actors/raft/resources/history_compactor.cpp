#include "actors/raft/resources/history_compactor.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

void history_compactor::compact_by_bytes() {
  auto& facts = ctx_.facts;
  auto due = policy_.due_by_bytes(facts.history_bytes_ever, facts.history_bytes, facts.revision,
                                  facts.changes_kept_after, ctx_.memory.verdict().history_room);
  if (due && proposer_.is_ready())
    compact(*due, ctx_.options.history.uses_free_quota ? "memory_quota_bytes has no more room for it"
                                                       : "it has reached history_keep_bytes");
}

void history_compactor::compact_by_age() {
  auto& facts = ctx_.facts;
  // A snapshot holds history too: without history the next snapshot needs less of the full disk.
  if (ctx_.log.disk_full) return compact_all("the disk is full");
  if (ctx_.memory.verdict().drop_history) return; // memory_space has it all compacted
  const bool keeps = ctx_.options.history.keep_newest_deletions && facts.newest_may_delete;
  const auto newest = keeps && facts.revision ? facts.revision - 1 : facts.revision;
  // The memory alarm must not wait until this entry is applied.
  if (auto due = policy_.due(ctx_.now_ms, newest, facts.changes_kept_after))
    compact(*due, "it has reached history_keep_revisions", /*awaited=*/false);
}

void history_compactor::compact(revision_t below, std::string_view cause, bool awaited) {
  if (ctx_.facts.changes_kept_after >= below) return;
  command c;
  c.body = compact_history{below};
  if (!(awaited ? proposer_.propose(c) : ctx_.propose(c))) return;
  spdlog::debug("history: {} bytes, compacting below revision {}", ctx_.facts.history_bytes, below.value);
  if (const auto left_ms = policy_.cut_short_to(below, ctx_.now_ms)) report_cut(*left_ms, cause);
}

void history_compactor::report_cut(std::int64_t left_ms, std::string_view cause) {
  constexpr std::int64_t warn_every_ms = std::int64_t{10} * 60 * 1000;
  ++cuts_;
  if (next_cut_warning_ && !next_cut_warning_->passed(ctx_.now_ms)) return;
  next_cut_warning_ = ctx_.due_in(warn_every_ms);
  spdlog::warn("history: cut to at most {} s instead of history_keep_time, {} s, because {}",
               left_ms / 1000 + 1, ctx_.options.history.keep_ms / 1000, cause);
}

} // namespace troupe
