#pragma once

// The arithmetic of a BERT network, for several instruction sets.
//
// Dense layers multiply 16-bit integers (decision 26). Each row of the input and each column of
// the weights is scaled to the length quantised_length and rounded. By the Cauchy-Schwarz inequality no sum
// of their products then leaves 32 bits, whatever the model and the text.

#include "search/model/float_kernels.hpp"

#include <cstddef>
#include <cstdint>
#include <new>
#include <span>
#include <string_view>
#include <vector>

namespace troupe::search {

/// The number of floats in the widest SIMD register. Rows are padded with zeros to a multiple of it.
inline constexpr std::size_t bert_lanes = 16;
/// The Euclidean length to which a row is scaled before it is rounded to 16-bit integers.
inline constexpr float quantised_length = 32'700;

/// Rounds `count` up to a multiple of bert_lanes.
constexpr std::size_t whole_lanes(std::size_t count) {
  return (count + bert_lanes - 1) / bert_lanes * bert_lanes;
}

/// Allocates memory that is aligned to cache lines, since a load that crosses one costs twice as much.
template <class T>
struct line_allocator {
  using value_type = T;
  static constexpr std::align_val_t line{64};

  line_allocator() = default;
  template <class U>
  explicit line_allocator(const line_allocator<U>& /*other*/) {}
  T* allocate(std::size_t count) { return static_cast<T*>(::operator new(count * sizeof(T), line)); }
  void deallocate(T* memory, std::size_t /*count*/) { ::operator delete(memory, line); }
  friend bool operator==(const line_allocator&, const line_allocator&) = default;
};
template <class T>
using line_vector = std::vector<T, line_allocator<T>>;

/// The quantised weights of a dense layer, with `depth` inputs and `columns` outputs. Both are multiples of
/// bert_lanes.
struct dense_weights {
  std::size_t depth = 0;
  std::size_t columns = 0;
  /// The weights, in panels of bert_lanes columns. A panel holds one pair of rows after the other, and for
  /// each pair the two numbers of its first column, then those of the next column, and so on.
  line_vector<std::int16_t> panels;
  line_vector<float> scales; ///< of each column
  line_vector<float> bias;

  /// Makes weights that are all zero. Both sizes are rounded up to whole lanes.
  dense_weights(std::size_t inputs, std::size_t outputs);
  dense_weights() = default;
  /// Stores the quantised weights of one output, and their scale. `weights` has `depth` numbers.
  void set_column(std::size_t column, std::span<const std::int16_t> weights, float scale);
};

/// Arguments of c = a * b + bias, or c += a * b + bias. The result for a row does not depend on other rows.
struct dense_product {
  const std::int16_t* a = nullptr; ///< rows x depth, quantised
  std::size_t a_stride = 0;        ///< numbers from the start of one row of `a` to the next
  const float* a_scales = nullptr; ///< of each row
  std::size_t rows = 0;
  const dense_weights* b = nullptr;
  float* c = nullptr; ///< rows x columns, without gaps
  bool add = false;   ///< true: the result is added to c
};

/// The arithmetic for one instruction set. Results of different kernels differ by rounding. Each `count` is a
/// multiple of bert_lanes.
struct bert_kernel {
  std::string_view name;
  /// Computes a dense layer from quantised rows.
  void (*dense)(const dense_product& p) = nullptr;
  /// Multiplies matrices of floats, for attention.
  void (*multiply)(const product& p) = nullptr;
  /// Writes the row to `out` as 16-bit integers, scaled to quantised_length. Returns the factor by which the
  /// integers approximate the row.
  float (*quantise)(const float* row, std::size_t count, std::int16_t* out) = nullptr;
  /// Applies layer normalisation to the first `width` numbers, in place. The row, `scale` and `bias` are
  /// padded with zeros.
  void (*normalise)(float* row, std::size_t width, const float* scale, const float* bias,
                    float epsilon) = nullptr;
  /// Applies the activation function GELU to each number, in place.
  void (*gelu)(float* row, std::size_t count) = nullptr;
  /// Replaces each x with exp(factor * (x - the row's maximum)), and returns the sum of the results, by which
  /// the caller divides for the softmax. Preconditions: `count` and `factor` are positive.
  float (*exponentials)(float* row, std::size_t count, float factor) = nullptr;
};

/// Returns the kernels that this processor supports, from the slowest ("portable") to the fastest.
std::span<const bert_kernel> usable_bert_kernels();

} // namespace troupe::search
