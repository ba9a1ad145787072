#pragma once

// Snapshots on disk: one file each, `snapshot-<index>-<term>.snap` with both numbers as 20 decimal digits, so
// that names sort by age. A file is written under the temporary name `<name>.tmp`, synced and renamed, and
// the folder is synced: a file with a final name is complete unless the disk damaged it. Format:
// docs/internals/formats.md, "Snapshot files". A *sparse* snapshot ends with `.keys`, and has only references
// to the values on disk.
//
// Folders must exist. Each object has one owner and may be used on any single thread. Errors: those of
// base/file.hpp; errc::corrupt, with file and offset, for damaged bytes; errc::foreign for files of a later
// version.

#include "base/entry.hpp"
#include "base/feature_level.hpp"
#include "base/file.hpp"
#include "storage/state/state_machine.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

struct read_frame;

/// Largest chunk in a snapshot file. Read views never return a larger chunk when asked for at most
/// chunk_bytes.
inline constexpr std::size_t snapshot_chunk_bytes_max = 64 * 1024 * 1024;
/// A writer syncs after about this many bytes: one large sync at the end would delay the syncs of the log.
inline constexpr std::size_t snapshot_sync_bytes = 8 * 1024 * 1024;
inline constexpr std::size_t snapshots_kept = 2;

struct snapshot_info {
  snapshot_meta meta;
  std::string path;
  std::uint64_t bytes = 0; ///< size of the file
  bool is_sparse = false;
};

/// File name, without folder, of the snapshot at this index and term.
std::string snapshot_name(index_t index, term_t term, bool is_sparse = false);

/// Writes the chunks of a read view to a file. If destroyed before finish(), it removes the temporary file.
/// Only one writer or sink per index and term may exist at a time, because they share the temporary name.
class snapshot_writer {
public:
  /// Replaces a temporary file that an earlier run left behind. `is_sparse`: the chunks are
  /// sparse_chunk::encode().
  static result<snapshot_writer> begin(file_system& fs, const std::string& folder, const snapshot_meta& meta,
                                       bool is_sparse = false);
  /// Writes a complete snapshot as `folder`/`name`.
  static result<snapshot_writer> begin_backup(file_system& fs, const std::string& folder,
                                              const std::string& name, const snapshot_meta& meta);
  snapshot_writer(snapshot_writer&&) noexcept;
  snapshot_writer& operator=(snapshot_writer&&) noexcept;
  ~snapshot_writer();

  /// After an error the writer may only be destroyed.
  result<void> append(std::string_view chunk);
  /// On success the snapshot is durable under its final name. Call once.
  result<snapshot_info> finish();

private:
  struct impl;
  explicit snapshot_writer(std::unique_ptr<impl> parts);
  static result<snapshot_writer> write_head(std::unique_ptr<impl> parts);
  std::unique_ptr<impl> impl_;
};

/// Reads the chunks of a snapshot file in order, one in memory at a time, and checks every frame.
class snapshot_reader {
public:
  static result<snapshot_reader> open(file_system& fs, const std::string& path);
  /// Chunks and info().bytes are those of the complete snapshot, even if the file is sparse. Such a file is
  /// read once to learn that size. errc::not_found also if its values are gone.
  static result<snapshot_reader> open_complete(file_system& fs, const std::string& path,
                                               std::shared_ptr<value_pool> values);
  snapshot_reader(snapshot_reader&&) noexcept;
  snapshot_reader& operator=(snapshot_reader&&) noexcept;
  ~snapshot_reader();

  const snapshot_info& info() const;
  /// The next chunk. Nothing after the last one, once the totals and the checksum of the whole file were
  /// checked.
  result<std::optional<std::string>> next();

private:
  struct impl;
  explicit snapshot_reader(std::unique_ptr<impl> parts);
  std::unique_ptr<impl> impl_;
};

/// Reads the whole file and checks every checksum.
result<snapshot_info> verify_snapshot(file_system& fs, const std::string& path);
/// Reads the whole file into a new state machine. Needs the memory of the state and one chunk. `known`: a
/// state above this feature level is errc::foreign, and so is a sparse snapshot unless `values` has its
/// values.
result<state_machine> load_snapshot(file_system& fs, const std::string& path,
                                    feature_level known = feature_level_newest,
                                    std::shared_ptr<value_pool> values = {});

struct damaged_snapshot {
  index_t index; ///< from the file name
  term_t term;
  std::string path;
  error why;
};

struct snapshot_search {
  std::optional<snapshot_info> newest_good;
  /// Damaged snapshots newer than newest_good (or all of them, if there is none), newest first. The log may
  /// already be cut at one of these: before starting from newest_good, check that the log begins at or before
  /// the entry after it.
  std::vector<damaged_snapshot> damaged;
};

/// Verifies snapshots, newest first, until it finds a good one. Ignores temporary files. An I/O error ends
/// the search with that error: an unreadable disk does not prove that the file is damaged.
result<snapshot_search> newest_good_snapshot(file_system& fs, const std::string& folder);

/// Removes all but the newest `keep` snapshots by name, but never `newest_good` or a newer one. Of two
/// files of that snapshot the other one goes. Returns the removed names.
result<std::vector<std::string>> remove_old_snapshots(file_system& fs, const std::string& folder,
                                                      const snapshot_info& newest_good,
                                                      std::size_t keep = snapshots_kept);
/// Removes temporary files that a crash left behind. Call only while no snapshot is being written or
/// received.
result<void> remove_unfinished_snapshots(file_system& fs, const std::string& folder);

/// Reads the bytes of a snapshot file to send them to a follower, and returns none whose frame it has not
/// checked. Keeps one frame in memory. An open file stays readable after its removal, so a transfer continues
/// when the snapshot is replaced. Of a sparse file it gives the bytes of the complete one.
class snapshot_source {
public:
  static result<snapshot_source> open(file_system& fs, const std::string& path,
                                      std::shared_ptr<value_pool> values = {});
  const snapshot_info& info() const { return info_; }
  /// Up to bytes_max bytes from `offset`; empty at the end. errc::corrupt if they are damaged.
  result<std::string> read(std::uint64_t offset, std::size_t bytes_max);

private:
  snapshot_source(std::unique_ptr<file> f, snapshot_info info)
      : file_(std::move(f)), info_(std::move(info)) {}
  struct frame_start {
    std::uint64_t offset = 0;
    std::uint64_t in_file = 0;
    std::uint32_t checksum = 0; ///< of the bytes before `offset`, if the file is sparse
  };
  result<void> load_frame_at(std::uint64_t offset);
  result<std::string> completed(const read_frame& frame, std::uint32_t number) const;

  std::unique_ptr<file> file_;
  snapshot_info info_;
  std::uint64_t file_bytes_ = 0;
  std::shared_ptr<value_pool> values_;
  std::shared_ptr<const void> hold_;
  std::vector<frame_start> starts_{frame_start{}}; ///< of the frames that were read, and of the next one
  std::string frame_;                              ///< the frame that was read last
  std::uint64_t frame_start_ = 0;
};

/// Receives the bytes of a snapshot_source. If destroyed before finish(), it removes the temporary file.
class snapshot_sink {
public:
  /// `meta` was announced by the sender; a file with another meta is corrupt.
  static result<snapshot_sink> begin(file_system& fs, const std::string& folder, const snapshot_meta& meta);
  /// Receives a backup, which may be any snapshot, as `folder`/`name`. `suffix`: what the name has in
  /// addition until the file is complete.
  static result<snapshot_sink> begin_backup(file_system& fs, const std::string& folder,
                                            const std::string& name, std::string_view suffix);
  snapshot_sink(snapshot_sink&&) noexcept;
  snapshot_sink& operator=(snapshot_sink&&) noexcept;
  ~snapshot_sink();

  /// The offset at which the next write must begin.
  std::uint64_t offset() const;
  /// errc::invalid_argument, without any change, if `at` is not offset(). After any other error the sink may
  /// only be destroyed.
  result<void> write(std::uint64_t at, std::string_view bytes);
  /// Verifies the whole file and makes it durable under its final name. Call once.
  result<snapshot_info> finish();

private:
  struct impl;
  explicit snapshot_sink(std::unique_ptr<impl> parts);
  std::unique_ptr<impl> impl_;
};

} // namespace troupe::storage
