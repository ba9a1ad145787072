#pragma once

// A node's data folder, and the lock that prevents a second process from using it.

#include "base/file.hpp"

#include <memory>
#include <string>

namespace troupe::storage {

/// Holds the lock of the folder. Move-only; the destructor releases the lock.
class data_folder {
public:
  /// Creates the folder if necessary and locks its file LOCK. errc::locked, naming the folder, if another
  /// process holds the lock.
  static result<data_folder> open(file_system& fs, const std::string& path);

  const std::string& path() const { return path_; }
  std::string wal_folder() const { return path_ + "/wal"; }
  std::string watermark_path() const { return path_ + "/watermark"; }
  std::string snapshot_folder() const { return path_ + "/snapshots"; }
  std::string value_folder() const { return path_ + "/values"; }

private:
  data_folder(std::string path, std::unique_ptr<file_lock> lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  std::string path_;
  std::unique_ptr<file_lock> lock_;
};

/// Removes the files of a directory durably. It need not exist.
result<void> remove_files(file_system& fs, const std::string& directory);

} // namespace troupe::storage
