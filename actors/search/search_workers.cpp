#include "actors/search/search_workers.hpp"

namespace troupe {

std::size_t search_workers::take_idle() {
  if (idle_.empty()) {
    all_.push_back({context_.spawn(search_worker_behavior)});
    return all_.size() - 1;
  }
  const auto number = idle_.back();
  idle_.pop_back();
  return number;
}

void search_workers::trim_caches_to(std::uint64_t bytes_max) {
  for (std::size_t i = 0; i < all_.size(); ++i) {
    const auto share = bytes_max / all_.size();
    if (!std::exchange(all_[i].has_worked, false) && all_[i].cache_bytes <= share) continue;
    context_.self()
        ->request(all_[i].actor, caf::infinite, trim_caches{share})
        .then([this, i](const trimmed_caches& left) {
          context_.cache_bytes += left.bytes - std::exchange(all_[i].cache_bytes, left.bytes);
          for (const auto& requests : left.requests)
            context_.accept(requests);
        });
  }
}

} // namespace troupe
