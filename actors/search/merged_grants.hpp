#pragma once

#include "command/granted_keys.hpp"

#include <map>

namespace troupe {

/// A search needs the keys of all roles of its user in one list, and asks for them several times. This cache
/// keeps the lists of the users who have searched lately. It has one owner.
class merged_grants {
public:
  /// Beyond so many ranges in all, it begins anew.
  static constexpr std::size_t ranges_max = 32'768;

  granted_keys::shared_ranges of(const granted_keys& granted) {
    if (!granted.has_several_roles()) return granted.merged();
    if (const auto found = merged_.find(granted); found != merged_.end()) return found->second;
    if (ranges_ > ranges_max) *this = {};
    const auto& keys = merged_[granted] = granted.merged();
    ranges_ += keys->ranges().size() + ranges_of_entry;
    return keys;
  }

private:
  /// An entry may keep the ranges of roles alive that have been changed since.
  static constexpr std::size_t ranges_of_entry = 32;

  std::map<granted_keys, granted_keys::shared_ranges> merged_;
  std::size_t ranges_ = 0;
};

} // namespace troupe
