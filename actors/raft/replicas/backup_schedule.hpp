#pragma once

// When the leader has its uploader write the continuous backup, and what every node knows of that backup.
// Each upload follows a read index, so a leader that was deposed cannot claim that nothing has happened.

#include "actors/raft/replicas/backup_flushes.hpp"
#include "actors/raft/replicas/replica_check.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"

#include <optional>

namespace troupe {

class backup_schedule {
public:
  backup_schedule(raft_context& ctx, client_reads& reads, snapshot_schedule& snapshots,
                  const replica_check& replicas);

  /// The uploader has started, perhaps in place of another.
  void uploader_started();
  /// Also call it when this node is quarantined or released.
  void leader_changed();
  /// These entries are about to be applied.
  void committed(const std::vector<entry>& entries) {
    if (leading_ || stop_) note_commit(entries);
  }
  void uploader_reported(const upload_progress& progress);
  void peer_reported(const node_id& from, const backup_progress& progress);
  /// Call several times a second.
  void advance();
  /// Call about once a second.
  void maintain();

  /// Call before the leadership is transferred.
  void stopping();
  /// Has the entries uploaded that this node has committed as the leader. That needs no quorum.
  void end();
  void applied() {
    if (stop_ && stop_->awaited && *stop_->awaited <= ctx_.facts.applied) send_last_order();
  }

  backup_flushes& flushes() { return flushes_; }
  /// None if neither this node nor a peer has a target.
  std::optional<backup_status> status() const;

private:
  /// A failed upload is tried again after log_every_ms, or after this long.
  static constexpr std::int64_t retry_ms = 10'000;
  /// The pause between failed full backups doubles up to this: each costs a snapshot.
  static constexpr std::int64_t full_pause_ms_max = 3'600'000;
  static constexpr std::int64_t report_valid_ms = 5'000;
  /// A call on a directory has no timeout, so an upload that takes longer is reported.
  static constexpr std::int64_t upload_ms_max = 30'000;

  enum class phase { idle, confirming, applying, syncing, uploading };
  /// A full backup that waits for its snapshot.
  struct wanted_snapshot {
    index_t covers;
    std::int64_t unix_ms = 0; ///< when `covers` was the last committed entry
    unsigned asked = 0;
  };
  struct leading {
    phase step = phase::idle;
    std::int64_t next_round_ms = 0;
    std::int64_t ordered_ms = 0;
    index_t snapshot_seen; ///< the newest when the last round began
    std::optional<wanted_snapshot> wanted;
    std::int64_t full_pause_ms = 0;
    std::int64_t next_full_ms = 0;
    bool has_failed = false;     ///< status_ has a problem other than that of a removal
    bool lacks_snapshot = false; ///< the last one that was wanted could not be written
  };

  struct last_upload {
    bool has_led = false; ///< since the stop began
    std::int64_t confirmed_ms = 0;
    backup::commit_times seen = {};      ///< also of a successor's entries
    std::optional<index_t> awaited = {}; ///< the last order follows when this is applied
  };

  bool is_on() const { return !ctx_.options.backup.target.empty(); }
  void note_commit(const std::vector<entry>& entries);
  void advance_snapshot();
  void confirm();
  void confirm_again();
  void fix_order();
  void send_last_order();
  std::int64_t time_of(index_t index, std::int64_t confirmed_ms) const;

  raft_context& ctx_;
  client_reads& reads_;
  snapshot_schedule& snapshots_;
  const replica_check& replicas_;
  backup_flushes flushes_{ctx_};
  backup_status status_;
  std::int64_t peer_reported_ms_ = 0; ///< when the leader last did, or, without a target here, any peer
  std::string mismatch_;              ///< between the settings of the leader and of a follower
  std::int64_t mismatch_until_ms_ = 0;
  bool has_uploader_ = false;
  std::optional<leading> leading_; ///< while this node leads, has an uploader and is not quarantined
  // These outlive leading_.
  std::optional<last_upload> stop_; ///< while the node stops
  term_t led_in_;
  std::uint64_t rounds_ = 0;   ///< tells a late confirmation from the awaited one
  backup::upload_order order_; ///< of this round or the last, whose answer may come after a quarantine
  backup::commit_times times_; ///< a later term of this node may archive these entries
};

} // namespace troupe
