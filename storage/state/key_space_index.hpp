#pragma once

// The ordered map of a key_space, for the files that implement it.

#include "storage/state/key_counts.hpp"
#include "storage/state/key_space.hpp"

namespace troupe::storage {

/// What a version counts for in key_space::bytes(), beside its value.
inline constexpr std::size_t version_charge = 64;

struct key_space::index {
  key_set keys;
  key_counts counts{keys};

  /// The places of the keys k with start <= k < end (empty end: no upper bound).
  std::pair<key_set::const_iterator, key_set::const_iterator> range(std::string_view start,
                                                                    std::string_view end) const {
    if (!end.empty() && start >= end) return {keys.end(), keys.end()};
    return {keys.lower_bound(key_probe{start}), end.empty() ? keys.end() : keys.lower_bound(key_probe{end})};
  }
};

} // namespace troupe::storage
