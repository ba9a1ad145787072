#pragma once

#include <string_view>

namespace troupe::search {

/// The name of an internal field. A document has a boolean in it if its value is malformed, so that a filter
/// may be wrong about it. The name is not UTF-8, so no value can have it.
inline constexpr std::string_view partial_field = "\xFF\xFF";

} // namespace troupe::search
