#pragma once

#include "command/embedding.hpp"

#include <optional>

namespace troupe::search {

/// Returns the similarity that `min_similarity=auto` stands for with the built-in all-MiniLM-L6-v2. Returns
/// nothing for other models, and if a prefix is set, since prefixes make all texts more alike.
/// `bench/relevance --floors` derives the number.
std::optional<double> calibrated_floor(const embedding_model& model);
/// Returns whether the model is known to give unrelated texts a cosine of about 0, for vector_settings. That
/// is so only for the built-in all-MiniLM-L6-v2 without prefixes.
bool unrelated_is_zero(const embedding_model& model);

} // namespace troupe::search
