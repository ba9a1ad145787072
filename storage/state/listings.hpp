#pragma once

// Reads for those who browse: the directories of a range, and the versions of a key.

#include "command/query.hpp"

#include <cstddef>

namespace troupe::storage {

class key_space;

/// Keys that one page of directories may visit, which takes a few milliseconds at most. Counting a directory
/// visits at most two partitions of storage/state/key_counts.hpp, however large it is.
inline constexpr std::size_t directory_page_work = 200'000;

/// At the newest revision. Each page makes progress. Precondition: no revision is being written.
query_result list_directories(const key_space& keys, const directory_query& q,
                              std::size_t work = directory_page_work);

/// Down to the version that a read at the oldest readable revision sees. Versions that are only kept for
/// watchers or snapshots are left out, so that all nodes answer alike.
query_result list_versions(const key_space& keys, const versions_query& q);

} // namespace troupe::storage
