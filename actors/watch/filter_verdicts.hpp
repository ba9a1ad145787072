#pragma once

// A cache of how recent events match the filters of a watch hub. Analysing a value costs far more than
// matching a filter against it, and watchers reach an event at different times. So the first one to reach it
// has it matched against all filters that may need it.

#include "command/watch.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace troupe {

/// Does no I/O, and is not thread-safe.
class filter_verdicts {
public:
  /// The verdicts of all filters on one event.
  struct of_event {
    /// Filters are numbered in the order of their arrival. The verdicts cover those up to this number.
    std::uint64_t last_filter = 0;
    /// The filters that the event passes, ascending by their numbers, and how it matches each.
    std::vector<std::pair<std::uint64_t, key_event::match>> matches = {};

    /// Returns how the event matches the filter with this number, or `none` if it does not pass.
    key_event::match of(std::uint64_t filter) const {
      const auto found =
          std::ranges::lower_bound(matches, filter, {}, [](const auto& one) { return one.first; });
      return found != matches.end() && found->first == filter ? found->second : key_event::match::none;
    }
  };

  /// Returns the verdicts on the event of this key at this revision. Returns null if there are none, or if
  /// they do not cover the filter with this number.
  const of_event* find(revision_t revision, const std::string& key, std::uint64_t filter) const {
    const auto of_revision = known_.find(revision);
    if (of_revision == known_.end()) return nullptr;
    const auto found = of_revision->second.find(key);
    return found != of_revision->second.end() && filter <= found->second.last_filter ? &found->second
                                                                                     : nullptr;
  }
  /// Stores the verdicts on an event, in place of any earlier ones. Then it forgets events, the oldest
  /// revisions first and perhaps this one too, until it takes at most `bytes_max`.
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
  /// Returns an estimate of the memory that the verdicts on one event take.
  static std::size_t bytes_of(const std::string& key, const of_event& verdicts) {
    constexpr std::size_t node_bytes = 192;
    return node_bytes + key.size() + verdicts.matches.size() * sizeof(verdicts.matches.front());
  }

  std::map<revision_t, std::map<std::string, of_event>> known_;
  std::size_t bytes_ = 0;
};

} // namespace troupe
