#pragma once

// The empty file `superseded` of a data directory says that its node has met the cluster to which it really
// belongs. Without it, each restart would acknowledge writes until that cluster calls again.

#include "base/file.hpp"

namespace troupe::storage {

inline std::string superseded_path(const std::string& directory) {
  return directory + "/superseded";
}

/// The mark is durable on success.
inline result<void> mark_superseded(file_system& files, const std::string& directory) {
  if (const auto made = files.open(superseded_path(directory), open_mode::replace); !made)
    return made.error();
  return files.sync_folder(directory);
}

} // namespace troupe::storage
