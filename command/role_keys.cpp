#include "command/role_keys.hpp"

#include "command/query.hpp"

#include <algorithm>
#include <iterator>

namespace troupe {

namespace {

using range_list = std::vector<key_ranges::range>;

range_list as_ranges(const std::vector<std::string>& prefixes, const range_list& ranges) {
  range_list all;
  all.reserve(prefixes.size() + ranges.size());
  for (const auto& prefix : prefixes)
    all.push_back({prefix, prefix_end(prefix)});
  all.insert(all.end(), ranges.begin(), ranges.end());
  return all;
}

bool set_listed(std::vector<std::string>& prefixes, range_list& ranges, const key_ranges::range& keys,
                bool listed) {
  const bool is_prefix = keys.end == prefix_end(keys.start);
  const auto before = std::erase(ranges, keys) + (is_prefix ? std::erase(prefixes, keys.start) : 0);
  if (listed && is_prefix) prefixes.push_back(keys.start);
  if (listed && !is_prefix) ranges.push_back(keys);
  return before > 0;
}

} // namespace

range_list readable_ranges(const access_role& role) {
  return as_ranges(role.read, role.read_ranges);
}

range_list writable_ranges(const access_role& role) {
  return as_ranges(role.write, role.write_ranges);
}

void add_role(access_role& sum, const access_role& role) {
  std::ranges::move(readable_ranges(role), std::back_inserter(sum.read_ranges));
  std::ranges::move(writable_ranges(role), std::back_inserter(sum.write_ranges));
  sum.cluster.insert(sum.cluster.end(), role.cluster.begin(), role.cluster.end());
}

bool includes(const std::vector<permission>& granted, permission wanted) {
  if (wanted == permission::collections && includes(granted, permission::users)) return true;
  return wanted == permission::monitor ? !granted.empty()
                                       : std::ranges::find(granted, wanted) != granted.end();
}

bool set_role_keys(access_role& role, const key_ranges::range& keys, bool read, bool write) {
  const bool was_readable = set_listed(role.read, role.read_ranges, keys, read);
  return set_listed(role.write, role.write_ranges, keys, write) || was_readable;
}

} // namespace troupe
