#pragma once

// The write-ahead log: Raft's persistent state (term, vote, log entries, snapshot pointer; paper, figure 2)
// in segment files.
//
// One thread writes the log with this class; readers of old entries run on other threads
// (storage/log/log_reader.hpp). storage/log/space_reserve.hpp decides what happens when the disk is full.
// docs/internals/formats.md describes the bytes of the files and the rules of recovery.

#include "base/entry.hpp"
#include "base/file.hpp"
#include "storage/log/segment_writer.hpp"
#include "storage/log/space_reserve.hpp"
#include "storage/log/wal_map.hpp"
#include "storage/log/wal_state.hpp"
#include "storage/log/watermark.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

struct wal_options {
  /// The folder of the segment files. Created, with its parents, if it does not exist.
  std::string folder;
  /// Size of a segment file. At least segment_bytes_min, otherwise invalid_argument. An entry that does not
  /// fit into an empty segment gets a larger file.
  std::uint64_t segment_bytes = 64u << 20;
  /// Largest record body that is written or accepted. Must have room for the largest entry.
  std::size_t record_bytes_max = (16u << 20) + (64u << 10);
  /// Largest size of recovered_log::tail (entry::cost()).
  std::size_t recovered_tail_bytes_max = 64u << 20;
  /// The file that reserves disk space (storage/log/space_reserve.hpp), and its size. At least 128 KiB,
  /// otherwise invalid_argument; 0: no reserve.
  std::string reserve_path;
  std::uint64_t reserve_bytes = 0;
  /// If false, an empty folder is errc::corrupt. For a node that is known to have had a log.
  bool create = true;
  /// The file of the watermark (storage/log/watermark.hpp); empty: there is none. A watermark with another
  /// storage id is that of an earlier log.
  std::string watermark_path;
  storage_id storage;
  /// If set, a log whose newest segment is damaged or missing ends before the damage. The value is the newest
  /// intact snapshot; index 0: none. This destroys records, so it is only for a copy of the files.
  std::optional<snapshot_meta> salvage;
};

/// The state of the log when it was opened.
struct recovered_log {
  hard_state state;
  snapshot_meta snapshot; ///< the newest snapshot; index 0: none
  membership members;     ///< newest membership at or before `last`; empty before the bootstrap
  index_t members_index;  ///< the index of its entry, or of the snapshot that contained it
  index_t first{1};       ///< first kept entry
  index_t last;           ///< last entry; first == last + 1 when there is none
  index_t commit;         ///< known to be committed, from the watermark or the snapshot; at most `last`
  /// Every run of entries with the same term in first..last, ascending.
  std::vector<term_run> term_runs;
  /// The memberships of all entries after the snapshot, ascending. They may still be truncated.
  std::vector<membership_at> memberships;
  /// The newest entries up to `last`, as many as the limit allows, and at least one if there is one.
  std::vector<entry> tail;
  /// An unfinished write was found after the last valid record and removed.
  bool torn_tail = false;
  std::string notes;   ///< what was cut off or removed, for the operator's log
  std::string missing; ///< with wal_options::salvage: where the log is damaged, and what it has lost
  /// With wal_options::salvage, this is damage that keeps a node from starting, in entries that the snapshot
  /// has.
  std::string covered_damage;
};

struct recovered_files;

/// The staging functions (append, save, ...) change nothing on disk. sync() makes all staged records durable
/// in their order, and only then may the caller vote, acknowledge or answer. Not thread-safe.
///
/// After an io_error from any function the log is poisoned: all later calls fail with io_error, and the
/// records staged since the last successful sync() may or may not be on disk. The caller must stop the
/// process.
class wal {
public:
  /// Largest number of bytes that may be staged for one sync(). append() fails with too_large, and stages
  /// nothing, if it would exceed this. A single entry may be larger (up to record_bytes_max) if nothing else
  /// is staged.
  static constexpr std::size_t staged_bytes_max = 64u << 20;

  /// Opens or creates the log, cuts off a torn tail and makes the remaining records durable. errc::corrupt:
  /// the log is damaged at the file and offset in the message, and was not changed. errc::foreign: a later
  /// version wrote the log. The caller must hold the lock of the data folder
  /// (storage/folder/data_folder.hpp). `fs` must outlive the log.
  static result<std::unique_ptr<wal>> open(file_system& fs, wal_options options, recovered_log& out);
  ~wal();
  wal(const wal&) = delete;
  wal& operator=(const wal&) = delete;

  /// Appends entries. Precondition, otherwise invalid_argument: the indexes are consecutive from last() + 1
  /// on, and the terms do not decrease. disk_full: there is no space for the segment that they need; nothing
  /// was staged, and the call may be repeated later. too_large: an entry exceeds record_bytes_max, or see
  /// staged_bytes_max.
  result<void> append(std::span<const entry> entries);
  /// Saves the term and the vote. Precondition, otherwise invalid_argument: the term does not decrease.
  /// Possible on a full disk until the space for metadata is used up (segment_writer::purpose).
  result<void> save(const hard_state& state);
  /// Removes the entries from `from` on; there may be none. Precondition, otherwise invalid_argument: `from`
  /// is above the snapshot's index, because entries up to it are committed.
  result<void> truncate_suffix(index_t from);
  /// Compacts the log: a snapshot at meta.index is durable, and entries below first_kept are no longer
  /// needed. The next sync() removes the segments that contain only such entries. Precondition, otherwise
  /// invalid_argument: first() <= first_kept <= meta.index + 1, and meta.index is between the previous
  /// snapshot's index and last().
  result<void> save_snapshot(const snapshot_meta& meta, index_t first_kept);
  /// Removes all entries, because a snapshot from the leader was installed. The log continues after
  /// meta.index. Precondition, otherwise invalid_argument: meta.index is not below the previous snapshot's
  /// index.
  result<void> reset_to(const snapshot_meta& meta);
  /// Makes all staged records durable with one write and one fdatasync; with two of each and a rename if they
  /// continue in the next segment.
  result<void> sync();

  /// This entry is committed, and was synced. The next watermark says so.
  void committed(index_t index, term_t term);
  /// Writes the watermark, without a sync, if it has changed. errc::disk_full: the earlier one stays.
  result<void> write_watermark();
  /// For a stop: makes the watermark durable. Errors likewise.
  result<void> sync_watermark();
  /// Stages the end of this segment if it is the newest one, so that compaction can remove it. disk_full:
  /// nothing was staged.
  result<void> seal(std::uint64_t sequence);

  /// Whether prepare_next() should be called now, while no append waits.
  bool needs_next() const;
  /// Prepares the file of the next segment in bounded steps (first its allocation, then about 1 MiB of zeros
  /// per call). errc::disk_full: there is no space for it; the log is intact, and the call may be repeated
  /// later. Any step that was not done here is done by the append() that needs the segment.
  result<void> prepare_next();

  /// The disk space that is reserved for a full disk, and what the log may use of it.
  space_reserve& reserve() { return reserve_; }
  const space_reserve& reserve() const { return reserve_; }
  /// Whether small entries can be appended without allocating disk space.
  bool has_room() const { return !poisoned_ && writer_.has_room(); }

  index_t first() const { return state_.first_kept(); } ///< first kept entry, including staged changes
  index_t last() const { return state_.last(); }        ///< last entry, including staged changes
  std::size_t staged_bytes() const { return writer_.staged_bytes(); }
  std::uint64_t bytes_on_disk() const { return map_->bytes() + writer_.unnamed_bytes(); }
  /// Bytes of records written since the log was created. Increases with every sync().
  std::uint64_t position() const { return writer_.synced_position(); }
  /// The map for log_reader. It contains synced entries only.
  std::shared_ptr<const wal_map> map() const { return map_; }

private:
  wal(file_system& fs, wal_options options);

  /// Fails if the log is poisoned. Poisons it if the step fails with an error that leaves the files in an
  /// unknown state.
  template <class Step>
  result<void> guarded(Step step);
  result<void> start(recovered_files files);
  result<void> begin_segment();
  result<void> stage_entries(std::span<const entry> entries);
  result<void> next_segment(std::size_t body_bytes, segment_writer::purpose why);
  result<void> stage_snapshot(const snapshot_pointer& pointer);
  result<void> make_room(std::size_t body_bytes);
  void stage(record_type type, std::string_view body);
  result<void> remove_old_segments();

  file_system& fs_;
  wal_options options_;
  wal_state state_; ///< including staged changes
  std::shared_ptr<wal_map> map_;
  std::vector<map_change> unpublished_; ///< changes that the next sync() adds to map_
  mark_maker marks_;
  space_reserve reserve_;
  segment_writer writer_;
  watermark_file watermark_file_;
  watermark watermark_; ///< as of the last sync
  watermark written_;   ///< as in the file
  bool poisoned_ = false;
};

} // namespace troupe::storage
