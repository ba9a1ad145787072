#pragma once

#include "command/embedding.hpp"

#include <optional>

namespace troupe::search {

/// What `min_similarity=auto` is for a built-in model; none for all others. `bench/relevance --floors`
/// derives these numbers.
std::optional<double> calibrated_floor(const embedding_model& model);
/// For vector_settings.
bool unrelated_is_zero(const embedding_model& model);

} // namespace troupe::search
