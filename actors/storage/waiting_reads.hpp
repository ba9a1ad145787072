#pragma once

// Reads that the storage actor cannot answer yet, because their index is not applied or their revision does
// not exist.

#include "actors/messages/storage_messages.hpp"

#include <map>
#include <vector>

namespace troupe {

/// The number of reads is bounded by the limits of the gateways, and the time by their deadlines. Not
/// thread-safe.
class waiting_reads {
public:
  void until_index(index_t index, routed_query q) { by_index_.emplace(index, std::move(q)); }
  void until_revision(revision_t revision, routed_query q) { by_revision_.emplace(revision, std::move(q)); }

  /// Removes and returns the reads that a state at this index and revision can answer.
  std::vector<routed_query> ready(index_t applied, revision_t revision) {
    std::vector<routed_query> out;
    remove_before(by_index_, by_index_.upper_bound(applied), out);
    remove_before(by_revision_, by_revision_.upper_bound(revision), out);
    return out;
  }

  /// Removes and returns the reads whose deadline has passed.
  std::vector<routed_query> overdue(std::int64_t now_ms) {
    std::vector<routed_query> out;
    remove_overdue(by_index_, now_ms, out);
    remove_overdue(by_revision_, now_ms, out);
    return out;
  }

private:
  template <class Map>
  static void remove_before(Map& from, typename Map::iterator end, std::vector<routed_query>& out) {
    for (auto i = from.begin(); i != end; ++i)
      out.push_back(std::move(i->second));
    from.erase(from.begin(), end);
  }
  template <class Map>
  static void remove_overdue(Map& from, std::int64_t now_ms, std::vector<routed_query>& out) {
    erase_values_if(from, [&](auto& entry) {
      bool over = entry.second.due.passed(now_ms);
      if (over) out.push_back(std::move(entry.second));
      return over;
    });
  }

  std::multimap<index_t, routed_query> by_index_;
  std::multimap<revision_t, routed_query> by_revision_;
};

} // namespace troupe
