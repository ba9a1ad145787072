#pragma once

// When this node writes a snapshot, which log entries it keeps, and the callers that wait for a snapshot.
// A snapshot also replaces damaged files, which are looked for in the background.

#include "actors/raft/requests/waiting_callers.hpp"
#include "actors/raft/resources/snapshot_policy.hpp"

#include <optional>
#include <vector>

namespace troupe {

class snapshot_schedule {
public:
  static constexpr std::size_t requests_max = 64;
  /// In each period so many bytes of the newest snapshot and of the log are verified.
  static constexpr unsigned verify_period_s = 5;
  static constexpr std::size_t verify_snapshot_bytes = 4u << 20;
  static constexpr std::size_t verify_log_bytes = 1u << 20;

  snapshot_schedule(raft_context& ctx, const raft_start& found);

  /// The request is answered with a snapshot that contains everything applied by now.
  void accept(const request& r, const answer_sink_actor& caller);
  /// Has the snapshotter answer with a part of the newest snapshot if that covers what the backup needs.
  /// Otherwise writes one, and tells the caller to ask again, or why the last one could not be written.
  void accept(const request& r, const backup_request& backup, const answer_sink_actor& caller);
  void write();
  bool is_writing() const { return running_; }
  /// Call about once a second.
  void maintain();
  /// Whether a new snapshot could free log space; false while one is being written.
  bool would_free_log() const { return !running_ && ctx_.facts.applied > policy_.newest().index; }
  /// Removes the log entries that are in the newest snapshot and that no follower needs, if there are enough
  /// of them to justify a record in the log and a sync.
  void compact_log();
  /// With a continuous backup, the entries after this one are kept for it while there is space.
  void set_archived(index_t last) { archived_ = last; }
  index_t archived() const { return archived_; }

  /// These entries are about to be applied.
  void log_grew(const std::vector<entry>& entries);
  /// The snapshot that this node wrote, or could not write.
  void reported(const snapshot_report& r);
  /// A snapshot from the leader has replaced the state: makes the log empty, to continue after the snapshot.
  void received(const snapshot_received& r);
  void log_was_reset(const log_reset_done& r);
  /// The newest snapshot is damaged: writes snapshots until one has replaced it.
  void replace_newest();
  /// Removes this segment and all before it, as soon as a snapshot has their entries.
  void replace_log(const log_damaged& found);
  /// Refuses the requests whose deadline has passed.
  void refuse_overdue();
  /// With each tick: has the values on disk written and erased.
  void advance();

  const snapshot_meta& newest() const { return policy_.newest(); }
  const damage_counts& damaged() const { return damaged_; }

private:
  /// Backups that wait for a snapshot ask several times a second, so each hears of the failure in this time.
  /// Later ones cause another attempt.
  static constexpr std::int64_t failure_told_ms = 1'000;
  struct failed_snapshot {
    refusal why;
    deadline told_until;
  };

  void compact_log(bool is_new_snapshot);
  index_t first_for_archive(bool has_space) const;
  void close_silent_backups();
  bool writes_sparse() const { return ctx_.options.memory->values && ctx_.level >= levels::values_on_disk; }
  void verify_and_repair();
  void repair();
  std::optional<index_t> damaged_log_end() const;

  struct waiting {
    index_t applied; ///< when the request came: the snapshot has to cover it
  };

  raft_context& ctx_;
  snapshot_policy policy_;
  waiting_callers<waiting> requests_{ctx_, requests_max};
  index_t archived_;
  bool running_ = false;                      ///< the snapshotter writes one
  std::optional<snapshot_received> received_; ///< until the log was reset to this snapshot
  std::optional<failed_snapshot> failed_;     ///< the last one, for as long as waiting backups are told
  std::optional<deadline> backups_silent_;    ///< until then the snapshotter may have files open for backups
  std::uint64_t seconds_ = 0;                 ///< calls of maintain()
  bool newest_is_damaged_ = false;
  std::optional<index_t> damaged_log_end_; ///< no later entry is in a damaged segment
  damage_counts damaged_;
  bool newest_is_sparse_;
  std::shared_ptr<const void> tending_ = std::make_shared<char>(); ///< tend_values::ticket
  std::int64_t next_tending_ms_ = 0;
};

} // namespace troupe
