#pragma once

// `node.id`: the identity of a data folder. A small file with a checksum, replaced as a whole
// (docs/internals/formats.md).

#include "base/feature_level.hpp"
#include "base/file.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"

#include <optional>
#include <string>

namespace troupe::storage {

struct node_identity {
  static constexpr std::size_t cluster_record_bytes_max = 64u << 10;

  storage_id storage; ///< chosen at random when the folder was created
  node_id node;       ///< the member this folder belongs to
  /// The membership agreed on in the bootstrap, encoded by the caller; empty before that.
  std::string cluster_record;
  /// The highest feature level that was ever in force in this folder: a build that does not support it must
  /// not use the folder. 0: the file was written by a version without feature levels.
  feature_level level = feature_level_first;

  friend bool operator==(const node_identity&, const node_identity&) = default;
};

/// Nothing if the file does not exist. errc::corrupt, naming the file, if it is damaged; errc::foreign if a
/// later version wrote it.
result<std::optional<node_identity>> read_node_identity(file_system& fs, const std::string& data_folder);

/// Replaces the file atomically: writes it under a temporary name, syncs it, renames it and syncs the folder.
/// After an error the old or the new file is there. errc::invalid_argument if `cluster_record` is too long.
result<void> write_node_identity(file_system& fs, const std::string& data_folder,
                                 const node_identity& identity);

} // namespace troupe::storage
