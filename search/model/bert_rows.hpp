#pragma once

// The functions of bert_kernel that work on one row. They are inlined into a function for each instruction
// set. Their inner loops have bert_lanes steps and no branches, so that the compiler vectorises them at -O2.

#include "search/model/bert_kernels.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

namespace troupe::search::bert_rows {

using lanes = std::array<float, bert_lanes>;

/// Adding this to a small float leaves the nearest integer in the low bits of the sum.
inline constexpr float rounder = 12'582'912; // 1.5 * 2^23

[[gnu::always_inline]] inline float sum_of(const lanes& of) {
  std::array<float, 4> sums{};
  for (std::size_t i = 0; i < sums.size(); ++i)
    sums[i] = (of[i] + of[i + 4]) + (of[i + 8] + of[i + 12]);
  return (sums[0] + sums[1]) + (sums[2] + sums[3]);
}

/// Returns the smaller of two numbers that are not negative. It compares their bits, since comparing floats
/// would keep the loop scalar.
[[gnu::always_inline]] inline float at_most(float value, float bound) {
  return std::bit_cast<float>(
      std::min(std::bit_cast<std::int32_t>(value), std::bit_cast<std::int32_t>(bound)));
}

/// Returns the sum of the squared differences between the numbers of the row and `centre`. Here and below,
/// `count` is a positive multiple of bert_lanes.
[[gnu::always_inline]] inline float squares_of(const float* row, std::size_t count, float centre) {
  lanes sums{};
  for (const float* end = row + count; row != end; row += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i)
      sums[i] += (row[i] - centre) * (row[i] - centre);
  return sum_of(sums);
}

/// Writes the row as integers and returns their scale; see bert_kernel::quantise.
[[gnu::always_inline]] inline float quantise(const float* __restrict row, std::size_t count,
                                             std::int16_t* __restrict out) {
  const float length = std::sqrt(std::max(squares_of(row, count, 0), 1e-30F));
  const float factor = quantised_length / length;
  for (std::size_t at = 0; at < count; at += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i)
      out[at + i] = static_cast<std::int16_t>(std::bit_cast<std::int32_t>(row[at + i] * factor + rounder));
  return length / quantised_length;
}

/// Applies layer normalisation in place; see bert_kernel::normalise.
[[gnu::always_inline]] inline void normalise(float* __restrict row, std::size_t width,
                                             const float* __restrict scale, const float* __restrict bias,
                                             float epsilon) {
  const std::size_t count = whole_lanes(width);
  lanes sums{};
  for (std::size_t at = 0; at < count; at += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i)
      sums[i] += row[at + i];
  const float mean = sum_of(sums) / static_cast<float>(width);
  std::fill(row + width, row + count, mean); // the padding must not add to the variance
  const float factor = 1 / std::sqrt(squares_of(row, count, mean) / static_cast<float>(width) + epsilon);
  for (std::size_t at = 0; at < count; at += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i)
      row[at + i] = (row[at + i] - mean) * factor * scale[at + i] + bias[at + i];
}

/// Replaces each x with x * (1 + erf(x / sqrt 2)) / 2, with erf to 3e-7 by Abramowitz and Stegun, formula
/// 7.1.28.
[[gnu::always_inline]] inline void gelu(float* row, std::size_t count) {
  for (const float* end = row + count; row != end; row += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i) {
      const float size = std::abs(row[i]);
      const float bounded = at_most(size, 6); // beyond it the tail would be a slow subnormal number
      const float z = bounded * 0.70710678F;
      const float high = 0.0001520143F + z * (0.0002765672F + z * 0.0000430638F);
      float tail = 1 / (1 + z * (0.0705230784F + z * (0.0422820123F + z * (0.0092705272F + z * high))));
      tail *= tail;
      tail *= tail;
      tail *= tail;
      row[i] = 0.5F * (row[i] + size - bounded * (tail * tail));
    }
}

/// Returns 2^-x for x >= 0, to 4e-6: a power of two times the Taylor series of the rest. An x above 60 counts
/// as 60.
[[gnu::always_inline]] inline float power_of_half(float x) {
  const float exponent = -at_most(x, 60);
  const float rounded = exponent + rounder;
  const float f = exponent - (rounded - rounder);
  const float rest =
      1 + f * (0.69314718F + f * (0.24022651F + f * (0.05550411F + f * (0.00961813F + f * 0.00133336F))));
  return std::bit_cast<float>(std::bit_cast<std::uint32_t>(rest) +
                              (std::bit_cast<std::uint32_t>(rounded) << 23U));
}

/// Replaces each x with exp(factor * (x - the row's maximum)), and returns the sum of the results.
[[gnu::always_inline]] inline float exponentials(float* row, std::size_t count, float factor) {
  lanes tops{};
  std::copy_n(row, bert_lanes, tops.begin());
  for (std::size_t at = bert_lanes; at < count; at += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i)
      tops[i] = row[at + i] > tops[i] ? row[at + i] : tops[i];
  float top = tops[0];
  for (const float one : tops)
    top = one > top ? one : top;
  factor *= 1.44269504F; // log2(e)
  lanes sums{};
  for (const float* end = row + count; row != end; row += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i) {
      row[i] = power_of_half((top - row[i]) * factor);
      sums[i] += row[i];
    }
  return sum_of(sums);
}

} // namespace troupe::search::bert_rows
