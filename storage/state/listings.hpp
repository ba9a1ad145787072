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

/// The most versions of one key that add_former_versions() adds.
inline constexpr std::size_t former_versions_max = 64;

/// Adds the values that a key has had from the revision `first` to `last`, as far as the history has them,
/// and the newest first. Of too many it adds the newest and the oldest. Returns how many versions it has
/// visited.
std::size_t add_former_versions(const key_space& keys, std::string_view key, revision_t first,
                                revision_t last, std::vector<key_value>& out);

} // namespace troupe::storage
