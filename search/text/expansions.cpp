#include "search/text/match_finder.hpp"
#include "search/words/edit_distance.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Several words may have the same term; the smallest distance counts.
std::vector<expansion> each_once(std::vector<expansion> found) {
  std::sort(found.begin(), found.end(),
            [](auto& a, auto& b) { return a.term != b.term ? a.term < b.term : a.distance < b.distance; });
  found.erase(std::unique(found.begin(), found.end(), [](auto& a, auto& b) { return a.term == b.term; }),
              found.end());
  return found;
}

/// Calls use(word, distance) for the words in documents that are near enough.
template <class Use>
void each_near(const index_view& view, std::string_view word, unsigned distance, Use use) {
  edit_distances distances{word, distance};
  view.index().words().each_until([&](term_id w) -> std::size_t {
    const auto apart = distances.to(view.index().words().text(w));
    if (apart > distance) return distances.hopeless_bytes();
    if (view.term_of(w) != no_term) use(w, apart);
    return 0;
  });
}

} // namespace

std::vector<expansion> expand_prefix(const index_view& view, std::string_view front) {
  std::vector<expansion> found;
  view.index().words().each_with_prefix(front, [&](term_id w) {
    if (const auto t = view.term_of(w); t != no_term) found.push_back({t, 0});
  });
  return each_once(std::move(found));
}

std::vector<expansion> expand_fuzzy(const index_view& view, std::string_view word, unsigned distance) {
  std::vector<expansion> found;
  each_near(view, word, distance, [&](term_id w, unsigned apart) {
    found.push_back({view.index().term_of(w), apart});
  });
  return each_once(std::move(found));
}

std::vector<std::pair<std::uint64_t, std::string_view>> words_near(const index_view& view,
                                                                   std::string_view word, unsigned distance) {
  std::vector<std::pair<std::uint64_t, std::string_view>> found;
  each_near(view, word, distance, [&](term_id w, unsigned) {
    found.emplace_back(view.documents() - view.documents_with(w), view.index().words().text(w));
  });
  return found;
}

} // namespace troupe::search
