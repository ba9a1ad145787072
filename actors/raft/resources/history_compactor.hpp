#pragma once

// Proposes the compactions of history, and warns when one drops revisions before history_limits::keep_ms.

#include "actors/raft/resources/history_policy.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <string_view>

namespace troupe {

class history_compactor {
public:
  /// `proposer` is shared with the memory alarm, so that the alarm waits for the compactions that may avert
  /// it.
  history_compactor(raft_context& ctx, serial_proposer& proposer) : ctx_(ctx), proposer_(proposer) {}

  /// Proposes a compaction if the history has too many bytes, this node leads, and `proposer` is ready. Call
  /// it after each applied batch, because values that are replaced over and over fill a gigabyte in a few
  /// seconds. Call it on followers too: it takes the samples that any of them needs once it leads.
  void compact_by_bytes();
  /// Proposes a compaction of the revisions that are too old or too many, or of all history while the disk is
  /// full. If memory is short and the disk is not full, it does nothing, since memory_space then has all
  /// history compacted. It does not wait for `proposer` to be ready. Call it about once a second while this
  /// node leads.
  void compact_by_age();
  /// Proposes a compaction of all history, if there is any, without waiting for `proposer` to be ready.
  /// `cause` completes the warning, after the word "because".
  void compact_all(std::string_view cause) { compact(ctx_.facts.revision, cause); }
  /// Resets the policy after a snapshot was installed, since its samples count the bytes of the former state.
  void state_replaced() { policy_ = history_policy{ctx_.options.history}; }
  /// Returns how many compactions this process has proposed that drop revisions younger than
  /// history_limits::keep_ms.
  std::uint64_t cuts() const { return cuts_; }

private:
  /// Proposes to compact the history below this revision, unless that is done already. A refused proposal is
  /// silently dropped. With `awaited`, proposer_ is not ready again until the entry is applied.
  void compact(revision_t below, std::string_view cause, bool awaited = true);
  /// Counts a compaction that leaves at most `left_ms` of history, which is less than keep_ms, and warns of
  /// it at most every ten minutes.
  void report_cut(std::int64_t left_ms, std::string_view cause);

  raft_context& ctx_;
  serial_proposer& proposer_;
  history_policy policy_{ctx_.options.history};
  std::uint64_t cuts_ = 0;
  std::optional<deadline> next_cut_warning_;
};

} // namespace troupe
