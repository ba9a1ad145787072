#pragma once

// Semantic and hybrid scores. A hybrid score adds those by words and by meaning, each scaled to what it has
// at most (Bruch, Gai and Ingber, "An Analysis of Fusion Functions for Hybrid Retrieval", TOIS 2023). A value
// of which a text is the query itself comes first, whatever it means to the model.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// The best of these similarities, and the last one within fusion_depth.
std::pair<double, double> similarity_range(std::vector<double> scores);
/// Scores the hybrid hits of any number of engines on one scale, with their boosts. Sorts each list, unless
/// the request has sort keys. Reads no former ranked_hit::score, so lists may be fused again with others.
void fuse(const search_request& request, std::span<hit_list> lists);
/// Applies the boosts of a hit to a score, which may be negative.
double boosted(const ranked_hit& r, double score);

} // namespace troupe::search
