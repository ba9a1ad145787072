#include "formats/import/field_sets.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

/// Objects that lie deeper count as one value.
constexpr std::size_t compared_depth_max = 8;

/// `above` is the hash of the object that has the field, and 0 for the record itself.
std::size_t hash_of_field(std::size_t above, const std::string& name) {
  return above * 31 + std::hash<std::string>{}(name);
}

/// A set has this beside the hash of a field whose value is an object.
std::size_t mark_of_object(std::size_t field) {
  return ~field;
}

void add_fields(const std::vector<json_member>& members, std::size_t above, std::size_t depth,
                std::vector<std::size_t>& into) {
  for (const auto& one : members) {
    const auto hash = into.emplace_back(hash_of_field(above, one.name));
    if (!one.value.starts_with('{') || depth == compared_depth_max) continue;
    into.push_back(mark_of_object(hash));
    add_fields(members_of(one.value), hash, depth + 1, into);
  }
}

std::optional<std::string> first_field_outside(const std::vector<std::size_t>& set, std::string_view object,
                                               std::size_t above) {
  for (const auto& one : members_of(object)) {
    if (one.value == "null") continue;
    const auto hash = hash_of_field(above, one.name);
    if (!std::ranges::binary_search(set, hash)) return one.name;
    if (!one.value.starts_with('{') || !std::ranges::binary_search(set, mark_of_object(hash))) continue;
    if (const auto inner = first_field_outside(set, one.value, hash)) return one.name + "." + *inner;
  }
  return std::nullopt;
}

} // namespace

std::optional<std::string> field_sets::first_lacking(std::uint32_t set, std::string_view object) const {
  const name_hashes none;
  return first_field_outside(set == 0 ? none : *sets_.at(set - 1), object, 0);
}

std::uint32_t field_sets::number_of(std::string_view record) {
  members_ = members_of(record, std::move(members_));
  name_hashes names;
  names.reserve(members_.size());
  add_fields(members_, 0, 0, names);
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
    return std::ranges::binary_search(*sets_.at(set - 1), hash_of_field(0, one.name));
  });
}

} // namespace troupe::importer
