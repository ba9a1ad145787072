// Compiled with -ffp-contract=off, as vector_store.cpp is: a fused multiply-add rounds differently.

#include "search/vectors/vector_distance.hpp"

#include <cstring>

#if defined(__x86_64__)
#include <immintrin.h>
#elif defined(__aarch64__)
#include <arm_neon.h>
#endif

namespace troupe::search {

namespace {

/// Every level keeps so many partial sums, and adds them in the same order.
constexpr std::size_t partial_sums = 16;

using four_floats = float __attribute__((vector_size(16)));
using four_doubles = double __attribute__((vector_size(32)));
using eight_floats = float __attribute__((vector_size(32)));
using eight_doubles = double __attribute__((vector_size(64)));

template <class Doubles, class Floats>
[[gnu::always_inline]] inline void load_scaled(Floats& into, scaled_floats from, bool is_scaled,
                                               std::size_t at) {
  std::memcpy(&into, from.numbers + at, sizeof into);
  if (!is_scaled) return;
  into = __builtin_convertvector(__builtin_convertvector(into, Doubles) * from.factor, Floats);
}

/// Inlined, and thereby compiled, into the function of each level.
template <class Floats, class Doubles, bool IsProduct>
[[gnu::always_inline]] inline float distance_in(scaled_floats a, scaled_floats b, std::size_t size) {
  constexpr auto lanes = sizeof(Floats) / sizeof(float);
  Floats sums[partial_sums / lanes] = {};
  const bool scales_a = a.factor != 1, scales_b = b.factor != 1;
  std::size_t at = 0;
  for (; at + partial_sums <= size; at += partial_sums) {
#pragma GCC unroll 8
    for (std::size_t part = 0; part < partial_sums / lanes; ++part) {
      Floats x, y;
      load_scaled<Doubles>(x, a, scales_a, at + part * lanes);
      load_scaled<Doubles>(y, b, scales_b, at + part * lanes);
      sums[part] += IsProduct ? x * y : (x - y) * (x - y);
    }
  }
  float parts[partial_sums];
#pragma GCC unroll 16
  for (std::size_t i = 0; i < partial_sums; ++i)
    parts[i] = sums[i / lanes][i % lanes];
  auto total = 0.f;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < 4; ++i)
    total += (parts[i] + parts[i + 8]) + (parts[i + 4] + parts[i + 12]);
  for (; at < size; ++at)
    total += IsProduct ? a[at] * b[at] : (a[at] - b[at]) * (a[at] - b[at]);
  return IsProduct ? -total : total;
}

template <bool IsProduct>
float distance_portable(scaled_floats a, scaled_floats b, std::size_t size) {
  return distance_in<four_floats, four_doubles, IsProduct>(a, b, size);
}

#if defined(__aarch64__)

// Every such processor has NEON, so it is the portable level.

int16x8_t eight_codes_at(const std::int8_t* from) {
  return vmovl_s8(vld1_s8(from));
}

int16x8_t eight_codes_at(const std::int16_t* from) {
  return vld1q_s16(from);
}

template <class Code>
std::int32_t code_product_portable(const Code* a, const std::int8_t* b, std::size_t size,
                                   const std::int8_t*) {
  int32x4_t sums[4] = {};
  for (std::size_t at = 0; at < size; at += code_block)
#pragma GCC unroll 2
    for (std::size_t half = 0; half < 2; ++half) {
      const auto x = eight_codes_at(a + at + 8 * half), y = eight_codes_at(b + at + 8 * half);
      sums[2 * half] = vmlal_s16(sums[2 * half], vget_low_s16(x), vget_low_s16(y));
      sums[2 * half + 1] = vmlal_high_s16(sums[2 * half + 1], x, y);
    }
  return vaddvq_s32((sums[0] + sums[1]) + (sums[2] + sums[3]));
}

#else

template <class Code>
std::int32_t code_product_portable(const Code* a, const std::int8_t* b, std::size_t size,
                                   const std::int8_t*) {
  std::int32_t total = 0;
  // The compiler vectorises a loop that it knows to have no remainder.
  for (std::size_t at = 0; at < size / code_block * code_block; ++at)
    total += a[at] * b[at];
  return total;
}

#endif

#if defined(__x86_64__)

template <bool IsProduct>
__attribute__((target("avx2"))) float distance_avx2(scaled_floats a, scaled_floats b, std::size_t size) {
  return distance_in<four_floats, four_doubles, IsProduct>(a, b, size);
}

template <bool IsProduct>
__attribute__((target("avx512f"))) float distance_avx512(scaled_floats a, scaled_floats b, std::size_t size) {
  return distance_in<eight_floats, eight_doubles, IsProduct>(a, b, size);
}

__attribute__((target("avx2"))) __m256i code_block_at(const std::int8_t* from) {
  return _mm256_cvtepi8_epi16(_mm_loadu_si128(reinterpret_cast<const __m128i*>(from)));
}

__attribute__((target("avx2"))) __m256i code_block_at(const std::int16_t* from) {
  return _mm256_loadu_si256(reinterpret_cast<const __m256i*>(from));
}

/// Eight partial sums of the products of two blocks.
__attribute__((target("avx2"))) __m256i two_block_products(const std::int16_t* a, const std::int8_t* b) {
  return _mm256_add_epi32(_mm256_madd_epi16(code_block_at(a), code_block_at(b)),
                          _mm256_madd_epi16(code_block_at(a + code_block), code_block_at(b + code_block)));
}

/// Bytes need not be widened if one factor is unsigned, so the other one takes its sign.
__attribute__((target("avx2"))) __m256i two_block_products(const std::int8_t* a, const std::int8_t* b) {
  const auto x = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(a));
  const auto y = _mm256_loadu_si256(reinterpret_cast<const __m256i*>(b));
  return _mm256_madd_epi16(_mm256_maddubs_epi16(_mm256_abs_epi8(x), _mm256_sign_epi8(y, x)),
                           _mm256_set1_epi16(1));
}

template <class Code>
__attribute__((target("avx2"), always_inline)) inline std::int32_t
add_code_product(__m256i sums, const Code* a, const std::int8_t* b, std::size_t size,
                 const std::int8_t* next) {
  std::size_t at = 0;
  for (; at + 4 * code_block <= size; at += 4 * code_block) {
    _mm_prefetch(next + at, _MM_HINT_T0);
    const auto half = at + 2 * code_block;
    sums = _mm256_add_epi32(
        sums, _mm256_add_epi32(two_block_products(a + at, b + at), two_block_products(a + half, b + half)));
  }
  for (; at < size; at += code_block)
    sums = _mm256_add_epi32(sums, _mm256_madd_epi16(code_block_at(a + at), code_block_at(b + at)));
  auto four = _mm_add_epi32(_mm256_castsi256_si128(sums), _mm256_extracti128_si256(sums, 1));
  auto two = _mm_add_epi32(four, _mm_unpackhi_epi64(four, four));
  return _mm_cvtsi128_si32(two) + _mm_extract_epi32(two, 1);
}

template <class Code>
__attribute__((target("avx2"))) std::int32_t code_product_avx2(const Code* a, const std::int8_t* b,
                                                               std::size_t size, const std::int8_t* next) {
  return add_code_product(_mm256_setzero_si256(), a, b, size, next);
}

using sixteen_sums = std::int32_t __attribute__((vector_size(64)));

__attribute__((target("avx512bw"))) __m512i two_blocks_at(const std::int8_t* from) {
  return _mm512_cvtepi8_epi16(_mm256_loadu_si256(reinterpret_cast<const __m256i*>(from)));
}

__attribute__((target("avx512bw"))) __m512i two_blocks_at(const std::int16_t* from) {
  return _mm512_loadu_si512(from);
}

template <class Code, bool HasVnni>
__attribute__((target("avx512bw"))) std::int32_t
code_product_avx512(const Code* a, const std::int8_t* b, std::size_t size, const std::int8_t* next) {
  sixteen_sums sums[4] = {};
  std::size_t at = 0;
  while (at + 8 * code_block <= size)
#pragma GCC unroll 4
    for (std::size_t i = 0; i < 4; ++i, at += 2 * code_block) {
      if (i % 2 == 0) _mm_prefetch(next + at, _MM_HINT_T1);
      const auto x = two_blocks_at(a + at), y = two_blocks_at(b + at);
      if constexpr (HasVnni) // its intrinsic would need another target, and so a copy of this function
        asm("vpdpwssd %2, %1, %0" : "+v"(sums[i]) : "v"(x), "v"(y));
      else
        sums[i] += reinterpret_cast<sixteen_sums>(_mm512_madd_epi16(x, y));
    }
  const auto all = (sums[0] + sums[1]) + (sums[2] + sums[3]);
  const auto eight = __builtin_shufflevector(all, all, 0, 1, 2, 3, 4, 5, 6, 7) +
                     __builtin_shufflevector(all, all, 8, 9, 10, 11, 12, 13, 14, 15);
  return add_code_product(reinterpret_cast<__m256i>(eight), a + at, b + at, size - at, next + at);
}

#endif

} // namespace

simd widest_simd() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx512bw"))
    return __builtin_cpu_supports("avx512vnni") ? simd::avx512_vnni : simd::avx512;
  if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma")) return simd::avx2;
#endif
  return simd::portable;
}

distance_function distance_for(vector_metric m, [[maybe_unused]] simd level) {
  const bool is_product = m == vector_metric::inner_product;
#if defined(__x86_64__)
  if (level >= simd::avx512) return is_product ? distance_avx512<true> : distance_avx512<false>;
  if (level == simd::avx2) return is_product ? distance_avx2<true> : distance_avx2<false>;
#endif
  return is_product ? distance_portable<true> : distance_portable<false>;
}

code_products code_products_for([[maybe_unused]] simd level) {
#if defined(__x86_64__)
  if (level == simd::avx512_vnni)
    return {code_product_avx512<std::int8_t, true>, code_product_avx512<std::int16_t, true>};
  if (level == simd::avx512)
    return {code_product_avx512<std::int8_t, false>, code_product_avx512<std::int16_t, false>};
  if (level == simd::avx2) return {code_product_avx2<std::int8_t>, code_product_avx2<std::int16_t>};
#endif
  return {code_product_portable<std::int8_t>, code_product_portable<std::int16_t>};
}

} // namespace troupe::search
