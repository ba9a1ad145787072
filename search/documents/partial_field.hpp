#pragma once

#include <string_view>

namespace troupe::search {

/// A document has a boolean in this field if a part of its value is beyond the limits of extract(), so that a
/// filter may be wrong about it. As for points_field(), no value can have this name.
inline constexpr std::string_view partial_field = "\xFF\xFF";

} // namespace troupe::search
