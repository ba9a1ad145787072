#pragma once

// A role names keys by prefixes and by ranges. These functions treat both alike.

#include "command/access.hpp"

namespace troupe {

/// The prefixes as ranges, and then the ranges.
std::vector<key_ranges::range> readable_ranges(const access_role& role);
std::vector<key_ranges::range> writable_ranges(const access_role& role);

/// Sets what the role says of exactly these keys. Returns whether it said anything of them before.
bool set_role_keys(access_role& role, const key_ranges::range& keys, bool read, bool write);

} // namespace troupe
