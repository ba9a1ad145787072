#include "formats/import/field_sets.hpp"

#include <algorithm>

namespace troupe::importer {

std::uint32_t field_sets::number_of(std::string_view record) {
  members_ = members_of(record, std::move(members_));
  name_hashes names;
  names.reserve(members_.size());
  for (const auto& one : members_)
    names.push_back(std::hash<std::string>{}(one.name));
  std::ranges::sort(names);
  if (const auto known = numbers_.find(names); known != numbers_.end()) return known->second;
  if (names_ > names_max) return 0;
  names_ += names.size();
  const auto added = numbers_.emplace(std::move(names), sets_.size() + 1).first;
  sets_.push_back(&added->first);
  return added->second;
}

bool field_sets::lacks_all_of(std::uint32_t set, std::string_view object, std::string_view key_field) {
  if (set == 0) return false;
  members_ = members_of(object, std::move(members_));
  std::erase_if(members_, [&](const json_member& one) { return same_name(one.name, key_field); });
  return !members_.empty() && std::ranges::none_of(members_, [&](const json_member& one) {
    return std::ranges::binary_search(*sets_.at(set - 1), std::hash<std::string>{}(one.name));
  });
}

} // namespace troupe::importer
