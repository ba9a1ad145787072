#pragma once

// Decides when the leader has its uploader write the continuous backup, and keeps what every node knows of
// that backup. Each upload is one *round* through the values of `phase`. It follows a read index, so a leader
// that was deposed cannot claim that nothing has happened.

#include "actors/raft/replicas/backup_flushes.hpp"
#include "actors/raft/replicas/replica_check.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"
#include "actors/raft/serial_proposer.hpp"

#include <optional>

namespace troupe {

class backup_schedule {
public:
  backup_schedule(raft_context& ctx, client_reads& reads, snapshot_schedule& snapshots,
                  const replica_check& replicas);

  /// Records that an uploader has started, perhaps in place of another, and begins anew as leader_changed()
  /// does.
  void uploader_started();
  /// Abandons the present round, and forgets the flushes that wait for one. If this node ran rounds, it tells
  /// the uploader to stop, except during a stop of a node that is not quarantined. Rounds begin anew if this
  /// node leads, has an uploader and is not quarantined. Also call it when this node is quarantined or
  /// released.
  void leader_changed();
  /// Notes the commit time of entries that are about to be applied, while this node runs rounds or stops.
  /// Precondition: `entries` is not empty.
  void committed(const std::vector<entry>& entries) {
    if (leading_ || stop_) note_commit(entries);
  }
  /// Updates the status from the uploader's report, and tells the snapshot schedule how much of the log the
  /// archive still needs. If that answers the order, it ends the round, plans a snapshot if a full backup is
  /// wanted, and answers the flushes whose outcome is known. Ignores the report unless this node runs rounds
  /// in the report's term.
  void uploader_reported(const upload_progress& progress);
  /// Takes over how much of the log the archive still needs from the leader's report, and also the status
  /// unless this node has a different target. From a follower's report, a leader takes the status only if it
  /// has no target itself. A node with a target notes it as a problem if the sender has another target or
  /// key. A follower ignores the reports of other followers.
  void peer_reported(const node_id& from, const backup_progress& progress);
  /// Forwards waiting flushes. While this node runs rounds (see leader_changed()), it also requests the
  /// snapshot for a full backup, and moves the round on as far as it can, or begins one when log_every_ms
  /// have passed, a new snapshot exists, or a flush waits. It notes an upload that takes longer than
  /// upload_ms_max as a problem. Call it several times a second.
  void advance();
  /// Sends the status to all peers if this node leads. A follower sends its own to the leader only if it
  /// hears none from there, or if their settings differ. Does nothing without a target. Call it about once a
  /// second.
  void maintain();

  /// Prepares the last upload; a leader has its leadership confirmed once more, to date that upload. Call it
  /// when the node begins to stop, before the leadership is transferred.
  void stopping();
  /// Sends the last order, which ends the uploader. If this node has run rounds during the stop, the order
  /// waits until all that is committed is applied. The upload needs no quorum; send_last_order() says what it
  /// covers.
  void end();
  /// Sends the last order if end() has waited for entries that are applied now.
  void applied() {
    if (stop_ && stop_->awaited && *stop_->awaited <= ctx_.facts.applied) send_last_order();
  }

  backup_flushes& flushes() { return flushes_; }
  /// Returns the state of the backup as this node knows it, with any mismatch of the nodes' settings, or a
  /// leader that reports no backup, as a problem. Returns nothing if this node has no target, and no peer has
  /// recently reported one.
  std::optional<backup_status> status() const;

private:
  /// A failed upload is tried again after log_every_ms, or after this long if that is shorter.
  static constexpr std::int64_t retry_ms = 10'000;
  /// The pause between failed full backups doubles up to this: each costs a snapshot.
  static constexpr std::int64_t full_pause_ms_max = 3'600'000;
  /// A peer's report counts for this long.
  static constexpr std::int64_t report_valid_ms = 5'000;
  /// An upload that takes longer is reported as a problem, because calls on a target directory have no
  /// timeout.
  static constexpr std::int64_t upload_ms_max = 30'000;

  /// What a round waits for: a majority that confirms the leadership, the read index to be applied, the
  /// applied entries to be durable, and then the uploader's answer.
  enum class phase { idle, confirming, applying, syncing, uploading };
  /// A full backup that waits for its snapshot.
  struct wanted_snapshot {
    index_t covers;           ///< The snapshot has to reach this index.
    std::int64_t unix_ms = 0; ///< when `covers` was the last committed entry
    unsigned asked = 0;       ///< not 0 once a snapshot has been requested for it
  };
  /// The state of the rounds while this node runs them.
  struct leading {
    phase step = phase::idle;
    std::int64_t next_round_ms = 0;
    std::int64_t ordered_ms = 0; ///< when the last order was sent to the uploader
    index_t snapshot_seen;       ///< the index of the newest snapshot when the last round began
    std::optional<wanted_snapshot> wanted;
    std::int64_t full_pause_ms = 0;
    std::int64_t next_full_ms = 0; ///< No snapshot for a full backup is planned before this time.
    bool has_failed = false;       ///< status_ has a problem other than that of a removal
    bool lacks_snapshot = false;   ///< the last snapshot that was wanted could not be written
  };

  /// What a stopping node gathers for its last order.
  struct last_upload {
    bool has_led = false;                ///< This node has run rounds since the stop began.
    std::int64_t confirmed_ms = 0;       ///< Unix time of the confirmation in stopping(); 0: there is none
    backup::commit_times seen = {};      ///< when entries were committed, also those of a successor
    std::optional<index_t> awaited = {}; ///< The last order is sent when this index is applied.
  };

  bool is_on() const { return !ctx_.options.backup.target.empty(); }
  /// Records the present time as the commit time of the entries. During a stop, last_upload::seen gets all of
  /// them. While this node runs rounds, times_ gets those of its own term; entries of earlier terms may have
  /// been committed long ago. Precondition: `entries` is not empty.
  void note_commit(const std::vector<entry>& entries);
  /// Gets the snapshot that a full backup waits for: requests one, once, and has a round begin when it
  /// exists. Gives the full backup up if that request has produced none.
  void advance_snapshot();
  /// Begins a round: asks a majority to confirm the leadership, and begins order_ with the read index. If the
  /// confirmation fails, the next advance() begins another round.
  void confirm();
  /// Has the leadership confirmed once more, after fix_order() has moved the time of the order forward. A
  /// deposed leader may see its last entries commit long after its successor has, and would date them too
  /// late.
  void confirm_again();
  /// Completes order_ so that it ends at the last applied entry, since only that has a known revision. Adds
  /// the snapshot for a full backup if it is ready.
  void fix_order();
  set_archive own_archive(index_t reached) const;
  /// Returns set_archive::reached, or 0 if the cluster remembers no archive of its own at this node's target.
  index_t remembered_end() const;
  /// Proposes to remember the archive, unless the cluster does so or cannot. Returns whether such an entry is
  /// on its way. Flushes wait for it, or the next leader could still begin another archive.
  bool has_to_remember(index_t reached);
  /// Sends the order that ends the uploader. It covers the applied entries; it names no entry if this node is
  /// quarantined, or knows no time for them. Precondition: stop_ is set.
  void send_last_order();
  /// Returns the Unix time for the entry `index`: the later of `confirmed_ms` and its commit time, if that is
  /// known.
  std::int64_t time_of(index_t index, std::int64_t confirmed_ms) const;

  raft_context& ctx_;
  client_reads& reads_;
  snapshot_schedule& snapshots_;
  const replica_check& replicas_;
  backup_flushes flushes_{ctx_};
  serial_proposer proposer_{ctx_};
  backup_status status_;
  /// When the leader last reported its status; if this node has no target, when any peer did.
  std::int64_t peer_reported_ms_ = 0;
  std::string mismatch_; ///< how the settings of the leader and of a follower differ
  std::int64_t mismatch_until_ms_ = 0;
  bool has_uploader_ = false;
  std::optional<leading> leading_; ///< while this node leads, has an uploader and is not quarantined
  // The following members outlive leading_.
  std::optional<last_upload> stop_; ///< set while the node stops
  term_t led_in_;                   ///< the last term in which this node ran rounds
  std::uint64_t rounds_ = 0;        ///< a counter that tells a late confirmation from the awaited one
  /// The order of this round or the last, whose answer may come after a quarantine.
  backup::upload_order order_;
  backup::commit_times times_; ///< commit times of entries that this node may archive in a later term
};

} // namespace troupe
