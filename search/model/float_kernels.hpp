#pragma once

// Multiplication of matrices of floats, for the attention of a BERT network, in several instruction sets.

#include <cstddef>
#include <span>
#include <string_view>

namespace troupe::search {

inline constexpr std::size_t panel_columns = 16;

/// Arguments of c = a * b. Every element is summed in the order of `depth`, whatever the number of rows, so
/// the result for a row does not depend on the other rows.
struct product {
  const float* a = nullptr; ///< rows x depth
  std::size_t a_stride = 0; ///< floats from one row of a to the next
  std::size_t rows = 0;
  std::size_t depth = 0;
  /// b, depth x columns: the first panel_columns columns of all rows, row after row, then the next ones.
  const float* panels = nullptr;
  std::size_t columns = 0; ///< a multiple of panel_columns
  float* c = nullptr;      ///< rows x columns; must not overlap the inputs
  std::size_t c_stride = 0;
};

/// One implementation. The same input always gives the same bits; results of different kernels differ by
/// rounding.
struct kernel {
  std::string_view name;
  void (*multiply)(const product& p) = nullptr;
};

/// The kernels that this processor supports, from the slowest ("portable") to the fastest.
std::span<const kernel> usable_kernels();

} // namespace troupe::search
