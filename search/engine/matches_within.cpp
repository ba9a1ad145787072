#include "search/engine/matches_within.hpp"

#include <algorithm>

namespace troupe::search {

doc_set set_of_documents(std::vector<doc_id> listed, const corpus& docs) {
  std::ranges::sort(listed);
  doc_set found(docs.limit());
  for (const auto d : listed)
    found.insert(d);
  return found;
}

slot_set matches_within(const engine_indexes& index, const index_view& view, analyzer& words,
                        const query_node& filter, const key_ranges& keys) {
  constexpr std::size_t listed_keys_max = 4'096;
  auto first = index.docs.first_with_keys(keys, listed_keys_max);
  view.pacing().spend(20 * first.size());
  std::optional<slot_set> among;
  if (first.size() < listed_keys_max)
    among = slots_of(set_of_documents(std::move(first), index.docs), view.index().slots(), view.pacing());
  return index.text->slots_matching(
      {.query = &filter, .view = &view, .among = among ? &*among : nullptr, .words = &words});
}

} // namespace troupe::search
