#pragma once

// Finds the version that a revision gave a key. The versions of a key are linked from the newest to the
// oldest, and watchers read them in the other direction: for a counter with n versions that would take n²/2
// steps. So the finder remembers where every 32nd version of a long list is. Not thread-safe.

#include "storage/state/key_space.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace troupe::storage {

/// For one key space.
class version_finder {
public:
  /// Null if the revision did not change the key; also if its transaction created and deleted it. Adds the
  /// versions that were passed over to `steps`. Precondition: at > keys.kept_from().
  const version* written_at(const key_space& keys, std::string_view key, revision_t at, std::size_t& steps);

private:
  static constexpr std::size_t stride = 32;

  /// By key and revision. Versions up to kept_from() may have been freed; no search begins at one of them.
  std::map<std::string, std::map<revision_t, const version*>, std::less<>> shortcuts_;
  revision_t compacted_; ///< each compaction empties shortcuts_, which so never outgrows the history
};

} // namespace troupe::storage
