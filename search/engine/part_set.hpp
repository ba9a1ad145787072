#pragma once

#include <algorithm>
#include <string>
#include <vector>

namespace troupe::search {

/// Some parts of a catalog, or all of it. A part is named by its prefix, and that of the keys outside of
/// collections by the empty one. Threads may read and change a catalog at once if their sets do not overlap.
class part_set {
public:
  /// Makes the empty set.
  part_set() = default;
  explicit part_set(std::string prefix) : prefixes_{std::move(prefix)} {}
  /// Returns the set of all parts. It also stands for the arrangement of the parts, on which every reader
  /// depends, so it overlaps every set that is not empty.
  static part_set all() {
    part_set whole;
    whole.is_all_ = true;
    return whole;
  }

  void add(const std::string& prefix) {
    const auto place = std::ranges::lower_bound(prefixes_, prefix);
    if (!is_all_ && (place == prefixes_.end() || *place != prefix)) prefixes_.insert(place, prefix);
  }
  void add(const part_set& other) {
    if (other.is_all_) *this = all();
    for (const auto& prefix : other.prefixes_)
      add(prefix);
  }
  bool empty() const { return !is_all_ && prefixes_.empty(); }
  bool is_all() const { return is_all_; }
  /// Returns the prefixes in ascending order. Precondition: not is_all().
  const std::vector<std::string>& names() const { return prefixes_; }
  bool contains(const std::string& prefix) const {
    return is_all_ || std::ranges::binary_search(prefixes_, prefix);
  }
  bool overlaps(const part_set& other) const {
    if (is_all_ || other.is_all_) return !empty() && !other.empty();
    const auto& fewer = prefixes_.size() < other.prefixes_.size() ? *this : other;
    const auto& more = &fewer == this ? other : *this;
    return std::ranges::any_of(fewer.prefixes_, [&](const auto& prefix) { return more.contains(prefix); });
  }

private:
  bool is_all_ = false;
  std::vector<std::string> prefixes_; ///< ascending
};

} // namespace troupe::search
