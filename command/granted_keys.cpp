#include "command/granted_keys.hpp"

#include <algorithm>

namespace troupe {

void granted_keys::add(const shared_ranges& of_role) {
  if (has_all_ || of_role->empty()) return;
  has_all_ = of_role->all();
  if (has_all_) of_roles_.clear();
  of_roles_.push_back(of_role);
}

const key_ranges::range* granted_keys::range_of(std::string_view key) const {
  const key_ranges::range* farthest = nullptr;
  for (const auto& keys : of_roles_) {
    const auto* found = keys->range_of(key);
    if (found == nullptr) continue;
    if (found->end.empty()) return found;
    if (farthest == nullptr || found->end > farthest->end) farthest = found;
  }
  return farthest;
}

bool granted_keys::contains(std::string_view key) const {
  return has_all_ || std::ranges::any_of(of_roles_, [key](const auto& keys) { return keys->contains(key); });
}

bool granted_keys::covers(std::string_view start, std::string_view end) const {
  while (end.empty() || start < end) {
    const auto* around = range_of(start);
    if (around == nullptr) return false;
    if (around->end.empty()) break;
    start = around->end;
  }
  return true;
}

granted_keys::shared_ranges granted_keys::merged() const {
  if (of_roles_.size() == 1) return of_roles_.front();
  std::vector<key_ranges::range> all;
  for (const auto& keys : of_roles_)
    all.insert(all.end(), keys->ranges().begin(), keys->ranges().end());
  return std::make_shared<const key_ranges>(key_ranges::union_of(std::move(all)));
}

} // namespace troupe
