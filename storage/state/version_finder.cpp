#include "storage/state/version_finder.hpp"

#include "base/assert.hpp"

#include <utility>

namespace troupe::storage {

const version* version_finder::written_at(const key_space& keys, std::string_view key, revision_t at,
                                          std::size_t& steps) {
  TROUPE_ASSERT(at > keys.kept_from(), "only kept changes are read");
  if (std::exchange(compacted_, keys.compacted()) != keys.compacted()) shortcuts_.clear();
  const version* v = keys.versions_of(key);
  if (auto known = shortcuts_.find(key); known != shortcuts_.end())
    if (auto nearest = known->second.lower_bound(at); nearest != known->second.end()) v = nearest->second;
  for (std::size_t passed = 1; v && v->mod_revision > at; v = v->older, ++passed, ++steps)
    if (passed % stride == 0) shortcuts_[std::string{key}].emplace(v->mod_revision, v);
  return v && v->mod_revision == at && !ends_nothing(*v) ? v : nullptr;
}

} // namespace troupe::storage
