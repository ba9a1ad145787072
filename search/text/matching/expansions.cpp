#include "search/text/matching/match_finder.hpp"
#include "search/words/edit_distance.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Walks the dictionary as term_dictionary::each_until() does, past the words that `distances` rules out.
template <class Use>
void walk_words(const index_view& view, const edit_distances& distances, Use use) {
  const auto& words = view.index().words();
  words.each_until(
      [&](term_id w) -> std::size_t {
        view.pacing().spend(80);
        return use(w, words.text(w));
      },
      [&](std::size_t shared, std::uint8_t next) { return distances.may_follow(shared, next); });
}

/// Calls use(word, distance) for the words in documents that are near enough.
template <class Use>
void each_near(const index_view& view, std::string_view word, unsigned distance, Use use) {
  edit_distances distances{word, distance};
  walk_words(view, distances, [&](term_id w, std::string_view text) -> std::size_t {
    const auto apart = distances.to(text);
    if (apart > distance) return distances.hopeless_bytes();
    view.pacing().spend(200);
    if (view.term_of(w) != no_term) use(w, apart);
    return 0;
  });
}

} // namespace

std::vector<expansion> each_once(std::vector<expansion> found, const pace& pacing) {
  std::sort(found.begin(), found.end(), pacing.comparing([](auto& a, auto& b) {
    return a.term != b.term ? a.term < b.term : a.distance < b.distance;
  }));
  found.erase(std::unique(found.begin(), found.end(), [](auto& a, auto& b) { return a.term == b.term; }),
              found.end());
  return found;
}

std::vector<expansion> expand_fuzzy(const index_view& view, std::string_view word, unsigned distance) {
  std::vector<expansion> found;
  each_near(view, word, distance, [&](term_id w, unsigned apart) {
    found.push_back({view.index().term_of(w), apart});
  });
  return each_once(std::move(found), view.pacing());
}

std::vector<std::pair<std::uint64_t, std::string_view>> words_near(const index_view& view,
                                                                   std::string_view word, unsigned distance) {
  std::vector<std::pair<std::uint64_t, std::string_view>> found;
  each_near(view, word, distance, [&](term_id w, unsigned) {
    found.emplace_back(view.documents() - view.documents_with(w), view.index().words().text(w));
  });
  return found;
}

std::vector<std::string_view> beginnings_near(const index_view& view, std::string_view typed,
                                              unsigned distance) {
  std::vector<std::string_view> found;
  edit_distances distances{typed, distance};
  walk_words(view, distances, [&](term_id, std::string_view word) {
    const auto bytes = distances.near_beginning(word);
    if (bytes == 0) return distances.hopeless_bytes();
    found.push_back(word.substr(0, bytes));
    return bytes;
  });
  std::ranges::sort(found);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

} // namespace troupe::search
