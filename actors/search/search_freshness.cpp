#include "actors/search/search_freshness.hpp"

#include "command/several_searches.hpp"
#include "search/engine/catalog_listing.hpp"
#include "search/engine/catalog_selection.hpp"

namespace troupe {

key_ranges search_freshness::keys_of(const routed_search& s) const {
  const auto rights = access_.rights_of(s.caller);
  if (rights == nullptr || s.is_probe) return {};
  const auto& index = context_.index();
  const auto readable = context_.readable_by(*rights);
  if (s.listing && s.listing->name.empty()) return *readable;
  if (s.listing) {
    const auto* named = index.table().named(s.listing->name);
    return named != nullptr ? readable->with_prefix(named->settings.prefix) : key_ranges{};
  }
  if (s.request.further.empty()) return keys_read_by(index, s.request, *readable);
  std::vector<key_ranges::range> all;
  for (std::size_t i = 0; i < search_count(s.request); ++i) {
    const auto own = keys_read_by(index, search_at(s.request, i), *readable);
    all.insert(all.end(), own.ranges().begin(), own.ranges().end());
  }
  return key_ranges::union_of(std::move(all));
}

index_progress search_freshness::progress_for(const routed_search& s) const {
  if (!context_.progress.ready) return context_.progress;
  return context_.backlog.empty() ? context_.backlog.fetched() : context_.backlog.progress_of(keys_of(s));
}

search::part_set search_freshness::parts_of(const routed_search& s) const {
  const auto rights = access_.rights_of(s.caller);
  if (rights == nullptr) return {}; // It will be refused.
  const auto& index = context_.index();
  const auto readable = context_.readable_by(*rights);
  if (s.listing) return parts_listed_by(index, *s.listing);
  auto parts = parts_read_by(index, s.request, *readable);
  for (const auto& other : s.request.further)
    parts.add(parts_read_by(index, other, *readable));
  return parts;
}

std::optional<search::part_set> search_freshness::parts_if_whole(const routed_search& s,
                                                                 index_backlog::meeting& kept) const {
  // A later page shows the hits that were found with the first.
  if (s.request.cursor.empty() && !context_.backlog.empty() && !context_.backlog.is_whole(keys_of(s), kept))
    return std::nullopt;
  return parts_of(s);
}

} // namespace troupe
