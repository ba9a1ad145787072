#include "search/text/postings/recent_lists.hpp"

#include "search/text/inverted_index.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr std::size_t kept_prefixes_max = 64;
constexpr std::size_t kept_completions_min = 128;
constexpr std::size_t kept_phrases_max = 16;
constexpr std::size_t kept_phrase_matches_max = 8'192;

} // namespace

void recent_lists::drop_outdated_lists(const inverted_index& index) {
  const auto& table = index.slots();
  const std::array<std::uint64_t, 3> now{table.end(), table.documents(), table.renumberings()};
  if (std::exchange(listed_at_, now) == now) return;
  completions_.clear();
  phrases_.clear();
}

std::vector<found_match> recent_lists::phrase_matches(const inverted_index& index, const phrase_terms& phrase,
                                                      const phrase_finder& find) {
  drop_outdated_lists(index);
  for (const auto& [terms, matches] : phrases_)
    if (terms == phrase) return matches;
  auto found = find();
  if (found.size() > kept_phrase_matches_max) return found;
  if (phrases_.size() == kept_phrases_max) phrases_.erase(phrases_.begin());
  phrases_.emplace_back(phrase, found);
  return found;
}

std::vector<completion> recent_lists::completions_of(const inverted_index& index, std::string_view beginning,
                                                     const std::function<std::vector<completion>()>& find) {
  drop_outdated_lists(index);
  if (const auto known = completions_.find(beginning); known != completions_.end()) return known->second;
  auto found = find();
  if (found.size() < kept_completions_min) return found;
  completions_.emplace(beginning, found);
  if (completions_.size() > kept_prefixes_max)
    completions_.erase(
        std::ranges::min_element(completions_, {}, [](auto& one) { return one.second.size(); }));
  return found;
}

std::uint64_t recent_lists::memory_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& one : completions_)
    bytes += one.second.size() * sizeof(completion);
  for (const auto& one : phrases_)
    bytes += one.second.size() * sizeof(found_match);
  return bytes;
}

} // namespace troupe::search
