// All SIMD levels compute the same distances, for vectors of every length.

#include "command/limits.hpp"
#include "search/vectors/vector_distance.hpp"
#include "vector_support.hpp"

#include <gtest/gtest.h>

namespace troupe::search::vector_distance_tests {
namespace {

TEST(vector_distance, agrees_with_double_precision_at_every_length) {
  dice random{given_seed()};
  for (int level = 0; level <= static_cast<int>(widest_simd()); ++level)
    for (std::size_t size = 1; size <= 140; ++size) {
      // Unaligned by one float, as vectors in the graph's memory may be.
      std::vector<float> a(size + 1), b(size + 1);
      double dot = 0, square = 0;
      for (std::size_t i = 1; i <= size; ++i) {
        a[i] = random.real();
        b[i] = random.real();
        dot += static_cast<double>(a[i]) * b[i];
        square += (static_cast<double>(a[i]) - b[i]) * (static_cast<double>(a[i]) - b[i]);
      }
      auto by = [&](vector_metric m) {
        return distance_for(m, static_cast<simd>(level))(a.data() + 1, b.data() + 1, size);
      };
      ASSERT_NEAR(by(vector_metric::l2), square, 1e-4) << level << ' ' << size;
      ASSERT_NEAR(by(vector_metric::inner_product), -dot, 1e-4) << level << ' ' << size;
      ASSERT_EQ(by(vector_metric::cosine), by(vector_metric::l2));
    }
}

TEST(vector_distance, does_not_overflow_on_the_largest_floats_admitted) {
  std::size_t size = limits::vector_dimension_max;
  std::vector<float> a(size, limits::vector_float_max), b(size, -limits::vector_float_max);
  for (int level = 0; level <= static_cast<int>(widest_simd()); ++level)
    for (auto m : {vector_metric::l2, vector_metric::inner_product})
      EXPECT_TRUE(std::isfinite(distance_for(m, static_cast<simd>(level))(a.data(), b.data(), size)));
}

} // namespace
} // namespace troupe::search::vector_distance_tests
