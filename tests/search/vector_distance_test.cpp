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
        return distance_for(m, static_cast<simd>(level))({a.data() + 1}, {b.data() + 1}, size);
      };
      ASSERT_NEAR(by(vector_metric::l2), square, 1e-4) << level << ' ' << size;
      ASSERT_NEAR(by(vector_metric::inner_product), -dot, 1e-4) << level << ' ' << size;
      ASSERT_EQ(by(vector_metric::cosine), by(vector_metric::l2));
    }
}

TEST(vector_distance, has_the_same_bits_at_every_level_whether_scaled_before_or_meanwhile) {
  dice random{given_seed()};
  for (std::size_t size = 1; size <= 140; ++size) {
    std::vector<float> a(size), b(size), scaled_a(size), scaled_b(size);
    std::ranges::generate(a, [&] { return random.real(); });
    std::ranges::generate(b, [&] { return random.real(); });
    const scaled_floats x{a.data(), 1 / 3.0}, y{b.data(), 1 / 7.0};
    x.copy_to(scaled_a);
    y.copy_to(scaled_b);
    for (auto m : {vector_metric::l2, vector_metric::inner_product}) {
      const auto expected = distance_for(m, simd::portable)({scaled_a.data()}, {scaled_b.data()}, size);
      for (int level = 0; level <= static_cast<int>(widest_simd()); ++level) {
        const auto distance = distance_for(m, static_cast<simd>(level));
        ASSERT_EQ(distance({scaled_a.data()}, {scaled_b.data()}, size), expected) << level << ' ' << size;
        ASSERT_EQ(distance(x, y, size), expected) << level << ' ' << size;
      }
    }
  }
}

TEST(vector_distance, products_of_codes_are_exact_at_every_level) {
  dice random{given_seed()};
  for (std::size_t size = code_block; size <= 20 * code_block; size += code_block) {
    std::vector<std::int8_t> a(size), b(size);
    std::vector<std::int16_t> wide(size);
    std::int32_t narrow_product = 0, wide_product = 0;
    for (std::size_t i = 0; i < size; ++i) {
      a[i] = static_cast<std::int8_t>(127.9f * random.real());
      b[i] = static_cast<std::int8_t>(127.9f * random.real());
      wide[i] = static_cast<std::int16_t>(4'095.9f * random.real());
      narrow_product += a[i] * b[i];
      wide_product += wide[i] * b[i];
    }
    for (int level = 0; level <= static_cast<int>(widest_simd()); ++level) {
      const auto products = code_products_for(static_cast<simd>(level));
      ASSERT_EQ(products.narrow(a.data(), b.data(), size, a.data()), narrow_product) << level;
      ASSERT_EQ(products.wide(wide.data(), b.data(), size, a.data()), wide_product) << level;
    }
  }
}

TEST(vector_distance, does_not_overflow_on_the_largest_floats_admitted) {
  std::size_t size = limits::vector_dimension_max;
  std::vector<float> a(size, limits::vector_float_max), b(size, -limits::vector_float_max);
  for (int level = 0; level <= static_cast<int>(widest_simd()); ++level)
    for (auto m : {vector_metric::l2, vector_metric::inner_product})
      EXPECT_TRUE(std::isfinite(distance_for(m, static_cast<simd>(level))({a.data()}, {b.data()}, size)));
}

} // namespace
} // namespace troupe::search::vector_distance_tests
