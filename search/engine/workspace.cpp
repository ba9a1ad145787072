#include "search/engine/workspace.hpp"

#include <algorithm>

namespace troupe::search {

workspace::caches& workspace::caches_of(const std::shared_ptr<const void>& owner,
                                        const analyzer_settings& settings) {
  if (const auto known = caches_.find(owner); known != caches_.end()) return known->second;
  auto words = std::ranges::find_if(analyzers_, [&](const auto& one) { return one.first == settings; });
  if (words == analyzers_.end()) {
    const work_meter::cache_fill filling{pacing_.meter};
    pacing_.spend(1'000'000);
    words = analyzers_.emplace(words, settings, analyzer::make(settings).value());
  }
  auto& made = caches_[owner];
  made.words = &words->second;
  return made;
}

void workspace::begin_page() {
  for (auto& one : caches_)
    one.second.last_marked.reset();
}

std::vector<index_requests> workspace::take_requests() {
  std::vector<index_requests> all;
  for (auto& [owner, kept] : caches_)
    if (!kept.postings.requests.empty()) all.push_back({owner, std::exchange(kept.postings.requests, {})});
  return all;
}

std::uint64_t workspace::trim(std::uint64_t bytes_max) {
  std::erase_if(caches_, [](const auto& one) { return one.first.expired(); });
  std::uint64_t bytes = walk_.memory_bytes();
  for (const auto& one : caches_)
    bytes += sizeof one + one.second.postings.memory_bytes() + one.second.views.memory_bytes();
  for (const auto& one : analyzers_)
    bytes += one.second.memory_bytes();
  if (bytes <= bytes_max) return bytes;
  *this = workspace{pacing_};
  return 0;
}

} // namespace troupe::search
