#pragma once

// Semantic searches of users who may read only some keys, beside those of an administrator.

#include <cstddef>
#include <cstdint>
#include <span>

/// `vectors`: of the values, which alternate between two collections, and then `queries` more. Prints one
/// JSON object with the median processor time of a search for 10 hits. Returns false if a step has failed.
bool measure_restricted_search(std::span<const float> vectors, std::uint32_t dimension, std::size_t queries,
                               int rounds);
