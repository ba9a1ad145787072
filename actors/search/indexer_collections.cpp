// What the indexer answers about collections.

#include "actors/search/indexer_driver.hpp"
#include "command/several_searches.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

bool indexer_driver::waits_for_rebuild(const routed_search& s) const {
  if (engine_->settled() || (s.request.freshness == consistency::stale && !s.request.min_revision))
    return false;
  const auto* rights = access_.rights_of(s.caller);
  for (std::size_t i = 0; rights && i < search_count(s.request); ++i)
    if (engine_->lacks_values_for(search_at(s.request, i), rights->read)) return true;
  return false;
}

void indexer_driver::list_collections(const routed_search& s) {
  if (auto why = authorize(access_, s.caller, *s.listing))
    return answers_.refuse(s.sink, s.id, *std::move(why));
  const auto& rights = *access_.rights_of(s.caller);
  answers_.add(s.sink, troupe::answer{s.id, engine_->list(*s.listing, rights.read,
                                                          rights.has(permission::collections))});
}

} // namespace troupe
