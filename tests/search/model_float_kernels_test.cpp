#include "search/model/float_kernels.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

namespace troupe::search::model_float_kernels_tests {
namespace {

/// Compares all tile shapes with a simple matrix product.
TEST(float_kernels_test, compute_the_matrix_product) {
  std::uint64_t state = 7;
  const auto next = [&] {
    state = state * 6364136223846793005ULL + 1442695040888963407ULL;
    return static_cast<float>(state >> 40) / static_cast<float>(1 << 24) - 0.5F;
  };
  for (const std::size_t rows : {1, 2, 3, 5, 6, 7, 11, 12, 13, 25})
    for (const std::size_t columns : {16, 32, 48})
      for (const std::size_t depth : {1, 7, 64}) {
        const std::size_t a_stride = depth + 3;
        const std::size_t c_stride = columns + 5;
        std::vector<float> a(rows * a_stride);
        std::vector<float> b(depth * columns);
        std::vector<float> before(rows * c_stride);
        for (auto* values : {&a, &b, &before})
          for (auto& v : *values)
            v = next();
        for (const auto& k : usable_kernels()) {
          auto c = before;
          k.multiply({a.data(), a_stride, rows, depth, b.data(), columns, c.data(), c_stride});
          for (std::size_t r = 0; r < rows; ++r)
            for (std::size_t i = 0; i < c_stride; ++i) {
              double want = i >= columns ? before[r * c_stride + i] : 0;
              for (std::size_t d = 0; i < columns && d < depth; ++d)
                want += double{a[r * a_stride + d]} * b[(i / 16 * depth + d) * 16 + i % 16];
              ASSERT_NEAR(c[r * c_stride + i], want, 1e-5)
                  << k.name << " " << rows << "x" << depth << "x" << columns << " at " << r << "," << i;
            }
        }
      }
}

} // namespace
} // namespace troupe::search::model_float_kernels_tests
