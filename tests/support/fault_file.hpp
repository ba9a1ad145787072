#pragma once

// A file system in memory that loses power, fills up and fails on demand, for tests of all code that stores
// data.
//
// It guarantees what POSIX guarantees and no more: the content of a file is durable after file::sync(), a
// name (created, replaced or removed) after sync_folder() of its folder. crash() drops the rest. All random
// choices come from the seed, so the same seed and the same calls give the same history.

#include "base/file.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

namespace fault {
struct disk;
}

/// The operations that fail() can select and operations() counts. Reading, listing and locking change
/// nothing.
enum class file_op { open, read, write, sync, allocate, truncate, rename, remove, sync_folder, list, lock };

enum class crash_mode {
  /// Only the process ended, as after kill -9: all written data can be read, but unsynced data can still be
  /// lost in a later crash.
  process_only,
  drop_unsynced, ///< all unsynced writes and names are lost
  keep_all,      ///< all unsynced writes and names had reached the disk
  /// Each unsynced write is kept, dropped or torn at a byte, and each unsynced name kept or dropped,
  /// independently.
  reorder,
};

/// Thread-safe. Files and locks obtained from it may outlive it.
///
/// A test that cuts the power at every operation:
///
///   for (std::uint64_t n = 0;; ++n) {
///     fault_file_system disk{seed};
///     disk.power_off_after(n);          // operation n + 1 and all later ones fail with io_error
///     run(disk);                        // stops at the first error and destroys the object under test
///     if (!disk.is_off()) break;        // the run needs no more than n operations
///     disk.crash(crash_mode::reorder);  // the power is back; old handles keep failing
///     check(disk);
///   }
class fault_file_system final : public file_system {
public:
  static constexpr std::uint64_t unlimited = UINT64_MAX;

  explicit fault_file_system(std::uint64_t seed = 0);
  ~fault_file_system() override;
  fault_file_system(const fault_file_system&) = delete;
  fault_file_system& operator=(const fault_file_system&) = delete;

  // Faults.

  /// The nth operation of this kind from now on (1: the next one) whose path contains `path_part` fails with
  /// `code`; with `and_later`, all following ones fail too. Several failures may be pending. A failed write
  /// stores a prefix of its bytes, whose length depends on the seed (a short write). After a failed sync the
  /// unsynced writes can still be read, but each of them is kept or dropped at that moment, and a later
  /// successful sync does not write the dropped ones to the disk, as on Linux.
  void fail(file_op op, std::uint64_t nth, errc code, bool and_later = false, std::string path_part = {});
  /// Cancels all failures requested with fail().
  void heal();
  /// The power goes off after this many more mutating operations: the next one is done in part or not at all
  /// and fails with io_error, as does every operation until crash(). `unlimited` cancels it.
  void power_off_after(std::uint64_t operations);
  bool is_off() const;
  /// Simulates a power cut and restart: the synced data remains, and the part of the rest that `mode` keeps.
  /// Handles and locks from before the crash fail.
  void crash(crash_mode mode);
  /// Limits the total size of all files. A write above the limit stores the prefix that fits and fails with
  /// disk_full.
  void set_capacity(std::uint64_t bytes);

  // Inspecting and damaging the stored data.

  std::uint64_t bytes_used() const;
  /// Number of mutating operations started so far: open that creates or empties a file, write, sync,
  /// allocate, truncate, rename, remove, make_folder, sync_folder.
  std::uint64_t operations() const;
  /// Number of operations of one kind started so far.
  std::uint64_t operations(file_op op) const;
  /// Paths of all files, sorted.
  std::vector<std::string> files() const;
  /// Content as a reader sees it now. Precondition here and below: the file exists (aborts otherwise).
  std::string content(const std::string& path) const;
  /// Content that would remain after crash(drop_unsynced), regardless of the file's name at that time.
  std::string durable_content(const std::string& path) const;
  /// Creates or replaces a file, durable at once, without counting as an operation.
  void set_content(const std::string& path, std::string bytes);
  /// Flips one bit (0 to 7) of the byte at `offset`, durable at once. Precondition: the byte exists.
  void flip_bit(const std::string& path, std::uint64_t offset, unsigned bit);

  // file_system.

  result<std::unique_ptr<file>> open(const std::string& path, open_mode mode) override;
  result<std::vector<std::string>> list(const std::string& folder) override;
  result<bool> exists(const std::string& path) override;
  result<void> rename(const std::string& from, const std::string& to) override;
  result<void> remove(const std::string& path) override;
  result<void> make_folder(const std::string& folder) override;
  result<void> sync_folder(const std::string& folder) override;
  result<std::uint64_t> space(const std::string& folder) override;
  result<std::uint64_t> capacity(const std::string& folder) override;
  result<std::unique_ptr<file_lock>> lock(const std::string& path) override;

private:
  class handle;
  class held_lock;

  std::shared_ptr<fault::disk> state_;
};

} // namespace troupe
