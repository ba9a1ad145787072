#pragma once

// The arithmetic of a BERT network, for several instruction sets.
//
// Dense layers multiply 16-bit integers (decision 26). Each row of the input and each column of
// the weights is scaled to the length quantised_length and rounded. By the Cauchy-Schwarz inequality no sum
// of their products then leaves 32 bits, whatever the model and the text.

#include "search/model/use_kernels.hpp"

#include <cstddef>
#include <cstdint>
#include <new>
#include <span>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Floats in the widest register. Rows are padded with zeros to a multiple of it.
inline constexpr std::size_t bert_lanes = 16;
inline constexpr float quantised_length = 32'700;

constexpr std::size_t whole_lanes(std::size_t count) {
  return (count + bert_lanes - 1) / bert_lanes * bert_lanes;
}

/// A load that crosses a cache line costs twice as much.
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

/// The weights of a dense layer. `depth` and `columns` are multiples of bert_lanes.
struct dense_weights {
  std::size_t depth = 0;
  std::size_t columns = 0;
  /// For each bert_lanes columns and each two rows: the two numbers of the first column, those of the next...
  line_vector<std::int16_t> panels;
  line_vector<float> scales; ///< of each column
  line_vector<float> bias;

  /// All zero. The sizes are rounded up.
  dense_weights(std::size_t inputs, std::size_t outputs);
  dense_weights() = default;
  /// `weights` has `depth` numbers.
  void set_column(std::size_t column, std::span<const std::int16_t> weights, float scale);
};

/// Arguments of c = a * b + bias, or c += a * b + bias. The result for a row does not depend on other rows.
struct dense_product {
  const std::int16_t* a = nullptr; ///< rows x depth, quantised
  std::size_t a_stride = 0;
  const float* a_scales = nullptr; ///< of each row
  std::size_t rows = 0;
  const dense_weights* b = nullptr;
  float* c = nullptr; ///< rows x columns, without gaps
  bool add = false;
};

/// One implementation. Results of different ones differ by rounding. Each `count` is a multiple of
/// bert_lanes.
struct bert_kernel {
  std::string_view name;
  void (*dense)(const dense_product& p) = nullptr;
  void (*multiply)(const product& p) = nullptr;
  /// Returns the scale by which the integers give the row again.
  float (*quantise)(const float* row, std::size_t count, std::int16_t* out) = nullptr;
  /// Layer normalisation of the first `width` numbers. The row, `scale` and `bias` are padded with zeros.
  void (*normalise)(float* row, std::size_t width, const float* scale, const float* bias,
                    float epsilon) = nullptr;
  void (*gelu)(float* row, std::size_t count) = nullptr;
  /// The numerators of the softmax of factor * row. Returns their sum.
  float (*exponentials)(float* row, std::size_t count, float factor) = nullptr;
};

/// Those that this processor supports, from the slowest ("portable") to the fastest.
std::span<const bert_kernel> usable_bert_kernels();

} // namespace troupe::search
