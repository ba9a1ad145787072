#pragma once

#include "base/feature_level.hpp"

#include <span>
#include <string>
#include <string_view>

namespace troupe::storage {

/// Whether two JSON values have the same strings in the fields that are embedded, so that a
/// vector of one fits the other. No fields stand for all. An apply rule, which follows
/// search::embeddable_text.
bool same_embedded_text(std::string_view a, std::string_view b, std::span<const std::string> fields,
                        feature_level level);

} // namespace troupe::storage
