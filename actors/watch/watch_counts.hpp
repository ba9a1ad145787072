#pragma once

#include "base/fair_shares.hpp"

#include <algorithm>
#include <cstddef>
#include <map>

namespace troupe {

/// How many watches each party has. Unlike fair_shares it keeps nothing for a watch, since each event renews
/// all of its watches.
class watch_counts {
public:
  void add(party_id party) {
    ++counts_[party];
    ++total_;
  }
  /// Precondition: the party has a watch.
  void remove(party_id party) {
    if (--counts_.at(party) == 0) counts_.erase(party);
    --total_;
  }

  std::size_t total() const { return total_; }
  std::size_t of(party_id party) const { return counts_.contains(party) ? counts_.at(party) : 0; }
  /// Returns the party with the most watches, or any if there are none.
  party_id greediest() const {
    const auto most = std::ranges::max_element(counts_, {}, [](const auto& one) { return one.second; });
    return most == counts_.end() ? party_id{} : most->first;
  }

private:
  std::map<party_id, std::size_t> counts_;
  std::size_t total_ = 0;
};

} // namespace troupe
