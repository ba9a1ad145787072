#pragma once

// Proposes the compactions of history, and warns when one drops revisions before history_limits::keep_ms.

#include "actors/raft/resources/history_policy.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <string_view>

namespace troupe {

class history_compactor {
public:
  /// `proposer` is that of the memory alarm, which so waits for the compactions that may avert it.
  history_compactor(raft_context& ctx, serial_proposer& proposer) : ctx_(ctx), proposer_(proposer) {}

  /// Call after each applied batch, because values that are replaced over and over fill a gigabyte in a few
  /// seconds. Also on followers, so that any of them can lead.
  void compact_by_bytes();
  /// Call about once a second while this node leads.
  void compact_by_age();
  /// `cause`: for the warning.
  void compact_all(std::string_view cause) { compact(ctx_.facts.revision, cause); }
  /// The policy counts bytes that the former state has freed.
  void state_replaced() { policy_ = history_policy{ctx_.options.history}; }
  /// Compactions that this process has proposed for revisions younger than history_limits::keep_ms.
  std::uint64_t cuts() const { return cuts_; }

private:
  /// `awaited`: proposer_ waits until it is applied.
  void compact(revision_t below, std::string_view cause, bool awaited = true);
  void report_cut(std::int64_t left_ms, std::string_view cause);

  raft_context& ctx_;
  serial_proposer& proposer_;
  history_policy policy_{ctx_.options.history};
  std::uint64_t cuts_ = 0;
  std::optional<deadline> next_cut_warning_;
};

} // namespace troupe
