#include "formats/import/target.hpp"

#include "command/query.hpp"
#include "command/role_keys.hpp"

#include <algorithm>

namespace troupe::importer {

user_rights rights_in(const access_listing& own) {
  if (!own.on || own.users.empty()) return {};
  access_role sum;
  for (const auto& role : own.roles)
    add_role(sum, role);
  return {own.users.front().name, key_ranges::union_of(std::move(sum.read_ranges)),
          key_ranges::union_of(std::move(sum.write_ranges)), includes(sum.cluster, permission::collections)};
}

result<void> check_sync_rights(const user_rights& rights, const std::string& prefix) {
  const auto end = prefix_end(prefix);
  if (rights.read.covers(prefix, end) && rights.write.covers(prefix, end)) return {};
  return refusal("the user " + rights.user + " may not read and write all keys with the prefix " +
                 quoted_key(prefix) + ", which a sync needs");
}

std::vector<std::string> point_fields(const description& about) {
  std::vector<std::string> names;
  for (const auto& [name, type] : about.columns)
    if (type == column_type::point) names.push_back(name);
  return names;
}

result<collection_plan> plan_collection(const std::string& name, const std::string& prefix,
                                        const std::vector<std::string>& points,
                                        const collection_listing& existing, bool may_change) {
  const auto& all = existing.collections;
  const auto found =
      std::ranges::find_if(all, [&](const auto& one) { return prefix.starts_with(one.settings.prefix); });
  const bool creates = found == all.end() && !name.empty();
  if (creates && !all.empty())
    return refusal("the collection " + name + " was created meanwhile, with another prefix");
  auto settings = found == all.end() ? collection_settings{prefix} : found->settings;
  auto missing = points;
  std::erase_if(missing, [&](const auto& field) { return std::ranges::count(settings.geo, field) > 0; });
  if (!creates && missing.empty()) return collection_plan{};
  if (!creates && (name.empty() || !may_change))
    return collection_plan{{},
                           "a search by place needs " + listed_names(missing) +
                               " in the setting geo of a collection; " +
                               (name.empty() ? "name one with --collection, and the import sets it"
                                             : "changing that needs the permission collections")};
  settings.geo.insert(settings.geo.end(), missing.begin(), missing.end());
  collection_change change{name, std::move(settings)};
  if (auto valid = validate(change); !valid) return valid.error();
  return collection_plan{std::move(change)};
}

} // namespace troupe::importer
