#pragma once

// A role names keys by prefixes and by ranges. These functions treat both alike.

#include "command/access.hpp"

namespace troupe {

/// The prefixes as ranges, and then the ranges.
std::vector<key_ranges::range> readable_ranges(const access_role& role);
std::vector<key_ranges::range> writable_ranges(const access_role& role);

/// Adds the keys of a role, as ranges, and its permissions to those of `sum`.
void add_role(access_role& sum, const access_role& role);
/// Every permission includes `monitor`, and `users` includes `collections`.
bool includes(const std::vector<permission>& granted, permission wanted);

/// Sets what the role says of exactly these keys. Returns whether it said anything of them before.
bool set_role_keys(access_role& role, const key_ranges::range& keys, bool read, bool write);

} // namespace troupe
