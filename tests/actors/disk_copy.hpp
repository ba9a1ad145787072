#pragma once

// A copy of the content of a disk, to be restored later: as after the restore of an old folder, or after a
// power failure that lost the cache of the disk.

#include "base/assert.hpp"
#include "tests/support/fault_file.hpp"

#include <map>
#include <string>

namespace troupe::test {

using disk_copy = std::map<std::string, std::string>;

/// The durable content.
inline disk_copy copy_of(const fault_file_system& disk) {
  disk_copy out;
  for (auto& path : disk.files())
    out[path] = disk.durable_content(path);
  return out;
}

/// Precondition: no file is open.
inline void put_back(fault_file_system& disk, const disk_copy& before) {
  for (auto& path : disk.files())
    if (!before.contains(path)) TROUPE_ASSERT(disk.remove(path).has_value(), "a file that cannot be removed");
  for (auto& [path, bytes] : before)
    disk.set_content(path, bytes);
}

} // namespace troupe::test
