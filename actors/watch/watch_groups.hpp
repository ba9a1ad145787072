#pragma once

// Finds who watches a key, however many watch others.

#include "base/ids.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// What a watch wants to see. Watches that want the same share their answers.
struct watch_selection {
  std::string start;
  std::string end; ///< exclusive; empty: no upper bound
  std::string filter;
  bool values = true;
  bool previous = false;
  std::string token_filter = {}; ///< of the caller's signed token; values that fail it count as absent

  friend auto operator<=>(const watch_selection&, const watch_selection&) = default;
};

struct watch_group;

/// The ranges of groups. Most are one key or one prefix, which are looked up; other ranges are compared with
/// each key. Does not own the groups. Pure.
class watch_ranges {
public:
  void insert(const watch_selection& what, watch_group* group);
  void erase(const watch_selection& what, const watch_group* group);

  /// Calls use(watch_group&) for each group whose range has the key.
  template <class Use>
  void each(std::string_view key, Use use) const {
    if (auto found = keys_.find(key); found != keys_.end())
      for (auto* group : found->second)
        use(*group);
    for (auto& [length, count] : prefix_lengths_) {
      if (length > key.size()) break;
      if (auto found = prefixes_.find(key.substr(0, length)); found != prefixes_.end())
        for (auto* group : found->second)
          use(*group);
    }
    for (auto& other : others_)
      if (key >= other.start && (other.end.empty() || key < other.end)) use(*other.group);
  }

private:
  struct range {
    std::string start;
    std::string end;
    watch_group* group;
  };
  using group_map = std::map<std::string, std::vector<watch_group*>, std::less<>>;

  group_map* map_of(const watch_selection& what);

  group_map keys_;                                    ///< ranges of one key
  group_map prefixes_;                                ///< ranges of all keys with a prefix
  std::map<std::size_t, std::size_t> prefix_lengths_; ///< how many prefixes have this length
  std::vector<range> others_;
};

} // namespace troupe
