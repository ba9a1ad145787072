#pragma once

// The vectors of one text, and their encoding in put_embedding_operation::vectors.

#include "base/blob.hpp"
#include "base/feature_level.hpp"
#include "base/result.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace troupe {

/// A part of a text that fits an embedding model: a range of the text's bytes.
struct passage {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  friend bool operator==(const passage&, const passage&) = default;
};

/// The passages of one text in order, and one vector for each.
struct passage_vectors {
  std::vector<passage> passages;
  std::vector<float> vectors; ///< one after the other, each of the model's dimension

  friend bool operator==(const passage_vectors&, const passage_vectors&) = default;
};

/// Precondition (asserted): passages is not empty and vectors holds the same number of floats for each.
blob encode_vectors(const passage_vectors& v);
/// errc::corrupt unless `bytes` are what encode_vectors makes for vectors of this dimension, with finite
/// floats.
result<passage_vectors> decode_vectors(std::string_view bytes, std::uint32_t dimension);
/// Whether decode_vectors would succeed, without copying.
bool valid_vectors(std::string_view bytes, std::uint32_t dimension);
/// Returns the number of passages that encoded vectors state, or 0 if that is impossible.
std::size_t passage_count(std::string_view bytes);
/// Returns the size of what encode_vectors() makes of so many vectors.
std::size_t encoded_vectors_size(std::size_t passages, std::uint32_t dimension);
/// Returns how many passages of one value are embedded at this dimension and feature level.
std::uint32_t passages_max_of(std::uint32_t dimension, feature_level level);
/// The dimension of encoded vectors as their size implies it; 0 when the size fits no dimension.
std::uint32_t dimension_of(std::string_view bytes);

} // namespace troupe
