#pragma once

// Distance between two vectors, computed with the widest SIMD instructions that the processor supports. All
// levels give the same result, bit for bit.

#include "command/embedding.hpp"
#include "search/vectors/stored_vector.hpp"

#include <cstddef>
#include <cstdint>

namespace troupe::search {

enum class simd : std::uint8_t { portable = 0, avx2 = 1, avx512 = 2, avx512_vnni = 3 };

/// The widest level that this processor and its operating system support.
simd widest_simd();

/// Compares two vectors of `size` floats; smaller means nearer. For vector_metric::inner_product this is the
/// negated inner product, otherwise the squared Euclidean distance. Cosine expects vectors of length 1, and
/// does not use their inner product, because among near vectors that differs only in its last bits. The
/// vectors need no alignment.
using distance_function = float (*)(scaled_floats a, scaled_floats b, std::size_t size);

/// Precondition, here and below: the processor supports `level`.
distance_function distance_for(vector_metric m, simd level);

/// The size of a quantised vector is a multiple of this.
inline constexpr std::size_t code_block = 16;

/// Inner products of quantised vectors. Precondition: no int8 is -128, and the sum of the products'
/// magnitudes is below 2^31.
/// A walk mostly waits for memory, so x86 prefetches the vector `next` meanwhile, a line at a time.
struct code_products {
  std::int32_t (*narrow)(const std::int8_t* a, const std::int8_t* b, std::size_t size,
                         const std::int8_t* next);
  std::int32_t (*wide)(const std::int16_t* a, const std::int8_t* b, std::size_t size,
                       const std::int8_t* next);
};
code_products code_products_for(simd level);

} // namespace troupe::search
