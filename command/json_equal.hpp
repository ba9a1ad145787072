#pragma once

#include "command/patch_work.hpp"

#include <string_view>

namespace troupe {

/// Compares two valid JSON values as `test` of RFC 6902 does: numbers by their exact value, strings by their
/// characters, and objects regardless of order. Of members with equal names the last counts. Numbers that
/// decimal::read() refuses are compared by their bytes. Returns false once the work is exceeded.
///
/// Precondition: neither has blanks around it, and one is shallow enough for recursion.
bool json_equal(std::string_view left, std::string_view right, patch_work& work);

} // namespace troupe
