#pragma once

// What the filters of a watch hub have said of recent events. Analysing a value costs far more than matching
// a filter against it, and watchers come to an event at different times. So the first one to come has it
// matched against all filters that may need it.

#include "command/watch.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace troupe {

/// Pure; one owner.
class filter_verdicts {
public:
  struct of_event {
    /// Filters are numbered in the order of their arrival. Those up to this one have been asked.
    std::uint64_t last_filter = 0;
    std::vector<std::pair<std::uint64_t, key_event::match>> matches = {}; ///< ascending; only those that pass

    key_event::match of(std::uint64_t filter) const {
      const auto found =
          std::ranges::lower_bound(matches, filter, {}, [](const auto& one) { return one.first; });
      return found != matches.end() && found->first == filter ? found->second : key_event::match::none;
    }
  };

  /// Returns null unless this filter has been asked about the event.
  const of_event* find(revision_t revision, const std::string& key, std::uint64_t filter) const {
    const auto of_revision = known_.find(revision);
    if (of_revision == known_.end()) return nullptr;
    const auto found = of_revision->second.find(key);
    return found != of_revision->second.end() && filter <= found->second.last_filter ? &found->second
                                                                                     : nullptr;
  }
  /// Beyond `bytes_max`, it forgets the oldest revisions first.
  void add(revision_t revision, const std::string& key, of_event found, std::size_t bytes_max) {
    const auto [place, is_new] = known_[revision].try_emplace(key);
    bytes_ += bytes_of(key, found) - (is_new ? 0 : bytes_of(key, place->second));
    place->second = std::move(found);
    while (bytes_ > bytes_max) {
      auto& oldest = known_.begin()->second;
      bytes_ -= bytes_of(oldest.begin()->first, oldest.begin()->second);
      oldest.erase(oldest.begin());
      if (oldest.empty()) known_.erase(known_.begin());
    }
  }
  void clear() { *this = {}; }

private:
  static std::size_t bytes_of(const std::string& key, const of_event& verdicts) {
    constexpr std::size_t node_bytes = 192;
    return node_bytes + key.size() + verdicts.matches.size() * sizeof(verdicts.matches.front());
  }

  std::map<revision_t, std::map<std::string, of_event>> known_;
  std::size_t bytes_ = 0;
};

} // namespace troupe
