#pragma once

// An object_store in a directory, which several machines may share.

#include "backup/object_store.hpp"
#include "base/file.hpp"

namespace troupe::backup {

/// An upload fails unless it leaves a tenth of the file system free, or this much: a log may be there too.
inline constexpr std::uint64_t directory_reserve_bytes = std::uint64_t{2} << 30;

/// The directory is created by the first upload. `files` must outlive the store. `writer` is a random number
/// that keeps the temporary files of processes apart.
std::unique_ptr<object_store> open_directory_store(file_system& files, std::string directory,
                                                   std::uint64_t writer);

} // namespace troupe::backup
