#pragma once

// The snapshot files that clients are reading as backups. A file stays open, and so readable after newer
// snapshots have replaced it, until its last part was read or its reader is silent.

#include "base/deadline.hpp"
#include "command/request.hpp"
#include "storage/snapshots/snapshot_file.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <variant>

namespace troupe {

/// One owner, the snapshotter; knows no actor.
class backup_files {
public:
  static constexpr std::size_t open_max = 4;
  static constexpr std::size_t part_bytes = 1024 * 1024;

  /// The requested part. Offset 0 opens `newest`, which the caller knows to cover what the request wants, or
  /// begins again. Refuses further files when open_max are open, and parts of a file that is not open. An
  /// error means that the file is damaged or cannot be read.
  result<std::variant<backup_part, refusal>> read(file_system& files,
                                                  const std::optional<storage::snapshot_info>& newest,
                                                  const backup_request& what, deadline silent,
                                                  std::shared_ptr<value_pool> values = {});
  /// The index of the snapshot that this transfer reads; 0 if it has no open file.
  index_t snapshot_of(std::uint64_t transfer) const;
  /// Its readers have to begin again.
  void close(index_t snapshot);
  /// Closes the files whose deadline `silent` has passed.
  void close_silent(std::int64_t now_ms);
  /// A removed file takes disk space while it is open.
  void close_all_but(index_t snapshot);

private:
  struct open_file {
    storage::snapshot_source source;
    deadline silent;
  };
  std::map<std::uint64_t, open_file> open_; ///< by backup_request::transfer; at most open_max
};

} // namespace troupe
