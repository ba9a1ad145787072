#include "search/model/bert_kernels.hpp"

#include "search/model/bert_rows.hpp"

#include <array>
#include <cstring>
#include <utility>

#if defined(__x86_64__)
#include <immintrin.h>
#elif defined(__aarch64__)
#include <arm_neon.h>
#endif

namespace troupe::search {

namespace bert_kernels {
namespace {

// As in float_kernels.cpp, c is computed in tiles that fit into registers, while the tile's panels stay in
// the cache. One instruction multiplies two neighbours of a row of a with those of a column of b and adds
// both.

constexpr std::size_t pair_line = 2 * bert_lanes; ///< numbers of a panel for two of its rows

using tile_function = void (*)(const dense_product&, std::size_t row, std::size_t column);

/// `tiles`: for one row, two rows and so on. Covers the rows with the fewest tiles, as equal as possible.
void fill_column(const dense_product& p, std::size_t column, std::span<const tile_function> tiles) {
  for (std::size_t row = 0, left = (p.rows + tiles.size() - 1) / tiles.size(); left > 0; --left) {
    const std::size_t rows = (p.rows - row + left - 1) / left;
    tiles[rows - 1](p, row, column);
    row += rows;
  }
}

struct portable {
  static void tile(const dense_product& p, std::size_t row, std::size_t column) {
    const auto& w = *p.b;
    const std::int16_t* a = p.a + row * p.a_stride;
    const std::int16_t* b = w.panels.data() + column * w.depth;
    // Unsigned, because the integers of a row that is not finite may overflow.
    std::array<std::uint32_t, bert_lanes> sums{};
    for (std::size_t k = 0; k < w.depth; k += 2, b += pair_line)
      for (std::size_t i = 0; i < bert_lanes; ++i)
        sums[i] +=
            static_cast<std::uint32_t>(a[k] * b[2 * i]) + static_cast<std::uint32_t>(a[k + 1] * b[2 * i + 1]);
    float* c = p.c + row * w.columns + column;
    for (std::size_t i = 0; i < bert_lanes; ++i) {
      const auto sum = static_cast<float>(static_cast<std::int32_t>(sums[i]));
      c[i] = sum * (p.a_scales[row] * w.scales[column + i]) + w.bias[column + i] + (p.add ? c[i] : 0);
    }
  }

  static void dense(const dense_product& p) {
    for (std::size_t column = 0; column < p.b->columns; column += bert_lanes)
      fill_column(p, column, std::array<tile_function, 1>{tile});
  }
};

#if defined(__x86_64__)

// The address may lie after the end of the weights, where a prefetch has no effect.
constexpr std::size_t prefetch_bytes = 2048;

std::int32_t pair_at(const std::int16_t* at) {
  std::int32_t pair = 0;
  std::memcpy(&pair, at, sizeof pair);
  return pair;
}

struct avx2 {
  using sums = std::uint32_t __attribute__((vector_size(32)));
  static constexpr std::size_t rows_max = 5; // registers: 10 sums, 2 of b, 1 of a and 2 products

  template <std::size_t Rows>
  [[gnu::target("avx2,fma")]] static void tile(const dense_product& p, std::size_t row, std::size_t column) {
    const auto& w = *p.b;
    const std::int16_t* a = p.a + row * p.a_stride;
    const std::int16_t* b = w.panels.data() + column * w.depth;
    sums sum[Rows][2] = {};
    for (const auto* end = a + w.depth; a != end; a += 2, b += pair_line) {
      _mm_prefetch(reinterpret_cast<const char*>(b) + prefetch_bytes, _MM_HINT_T0);
      const __m256i left = _mm256_load_si256(reinterpret_cast<const __m256i*>(b));
      const __m256i right = _mm256_load_si256(reinterpret_cast<const __m256i*>(b + bert_lanes));
#pragma GCC unroll 5
      for (std::size_t r = 0; r < Rows; ++r) {
        const __m256i pair = _mm256_set1_epi32(pair_at(a + r * p.a_stride));
        sum[r][0] += reinterpret_cast<sums>(_mm256_madd_epi16(pair, left));
        sum[r][1] += reinterpret_cast<sums>(_mm256_madd_epi16(pair, right));
      }
    }
#pragma GCC unroll 5
    for (std::size_t r = 0; r < Rows; ++r)
#pragma GCC unroll 2
      for (std::size_t i = 0; i < 2; ++i) {
        const std::size_t at = column + 8 * i;
        float* c = p.c + (row + r) * w.columns + at;
        const __m256 total =
            _mm256_fmadd_ps(_mm256_cvtepi32_ps(reinterpret_cast<__m256i>(sum[r][i])),
                            _mm256_load_ps(&w.scales[at]) * p.a_scales[row + r], _mm256_load_ps(&w.bias[at]));
        _mm256_storeu_ps(c, p.add ? total + _mm256_loadu_ps(c) : total);
      }
  }

  static void dense(const dense_product& p) {
    static constexpr std::array<tile_function, rows_max> tiles{tile<1>, tile<2>, tile<3>, tile<4>, tile<5>};
    for (std::size_t column = 0; column < p.b->columns; column += bert_lanes)
      fill_column(p, column, tiles);
  }

  [[gnu::target("avx2,fma")]] static float quantise(const float* row, std::size_t count, std::int16_t* out) {
    return bert_rows::quantise(row, count, out);
  }
  [[gnu::target("avx2,fma")]] static void normalise(float* row, std::size_t width, const float* scale,
                                                    const float* bias, float epsilon) {
    bert_rows::normalise(row, width, scale, bias, epsilon);
  }
  [[gnu::target("avx2,fma")]] static void gelu(float* row, std::size_t count) {
    bert_rows::gelu(row, count);
  }
  [[gnu::target("avx2,fma")]] static float exponentials(float* row, std::size_t count, float factor) {
    return bert_rows::exponentials(row, count, factor);
  }
};

/// With Vnni a multiplication and its addition are one instruction.
template <bool Vnni>
struct avx512 {
  using sums = std::uint32_t __attribute__((vector_size(64)));
  using signed_sums = std::int32_t __attribute__((vector_size(64)));
  static constexpr std::size_t rows_max = 12; // registers, with two panels: 24 sums, 2 of b and 1 of a

  template <std::size_t Rows, std::size_t Panels>
  [[gnu::target("avx512f,avx512bw")]] static void tile(const dense_product& p, std::size_t row,
                                                       std::size_t column) {
    const auto& w = *p.b;
    const std::int16_t* a = p.a + row * p.a_stride;
    const std::int16_t* b = w.panels.data() + column * w.depth;
    sums sum[Rows][Panels] = {};
    for (const auto* end = a + w.depth; a != end; a += 2, b += pair_line) {
      __m512i lines[Panels];
#pragma GCC unroll 2
      for (std::size_t i = 0; i < Panels; ++i) {
        const auto* line = b + i * bert_lanes * w.depth;
        _mm_prefetch(reinterpret_cast<const char*>(line) + prefetch_bytes, _MM_HINT_T0);
        lines[i] = _mm512_load_si512(line);
      }
#pragma GCC unroll 12
      for (std::size_t r = 0; r < Rows; ++r) {
        const __m512i pair = _mm512_set1_epi32(pair_at(a + r * p.a_stride));
#pragma GCC unroll 2
        for (std::size_t i = 0; i < Panels; ++i) {
          // Not the intrinsic: it would let the compiler use VNNI in the variant without it.
          if constexpr (Vnni)
            asm("vpdpwssd %2, %1, %0" : "+v"(sum[r][i]) : "v"(pair), "v"(lines[i]));
          else
            sum[r][i] += reinterpret_cast<sums>(_mm512_madd_epi16(pair, lines[i]));
        }
      }
    }
#pragma GCC unroll 12
    for (std::size_t r = 0; r < Rows; ++r)
#pragma GCC unroll 2
      for (std::size_t i = 0; i < Panels; ++i) {
        const std::size_t at = column + bert_lanes * i;
        float* c = p.c + (row + r) * w.columns + at;
        const __m512 total =
            _mm512_fmadd_ps(__builtin_convertvector(reinterpret_cast<signed_sums>(sum[r][i]), __m512),
                            _mm512_load_ps(&w.scales[at]) * p.a_scales[row + r], _mm512_load_ps(&w.bias[at]));
        _mm512_storeu_ps(c, p.add ? total + _mm512_loadu_ps(c) : total);
      }
  }

  template <std::size_t Panels, std::size_t... Before>
  static constexpr std::array<tile_function, rows_max> tiles_of(std::index_sequence<Before...> /*rows*/) {
    return {tile<Before + 1, Panels>...};
  }

  static void dense(const dense_product& p) {
    static constexpr auto wide = tiles_of<2>(std::make_index_sequence<rows_max>{});
    std::size_t column = 0;
    for (; column + 2 * bert_lanes <= p.b->columns; column += 2 * bert_lanes)
      fill_column(p, column, wide);
    if (column < p.b->columns) fill_column(p, column, std::array<tile_function, 1>{tile<1, 1>});
  }

  [[gnu::target("avx512f,avx512bw")]] static float quantise(const float* row, std::size_t count,
                                                            std::int16_t* out) {
    return bert_rows::quantise(row, count, out);
  }
  [[gnu::target("avx512f,avx512bw")]] static void normalise(float* row, std::size_t width, const float* scale,
                                                            const float* bias, float epsilon) {
    bert_rows::normalise(row, width, scale, bias, epsilon);
  }
  [[gnu::target("avx512f,avx512bw")]] static void gelu(float* row, std::size_t count) {
    bert_rows::gelu(row, count);
  }
  [[gnu::target("avx512f,avx512bw")]] static float exponentials(float* row, std::size_t count, float factor) {
    return bert_rows::exponentials(row, count, factor);
  }
};

template <class Set>
bert_kernel kernel_of(std::string_view name, const kernel& floats) {
  return {name, Set::dense, floats.multiply, Set::quantise, Set::normalise, Set::gelu, Set::exponentials};
}

#elif defined(__aarch64__)

struct neon {
  static constexpr std::size_t rows_max = 4; // registers: 16 sums, 4 of b and 8 of a

  template <std::size_t Rows>
  static void tile(const dense_product& p, std::size_t row, std::size_t column) {
    const auto& w = *p.b;
    const std::int16_t* a = p.a + row * p.a_stride;
    const std::int16_t* b = w.panels.data() + column * w.depth;
    int32x4_t sum[Rows][4] = {};
    for (const auto* end = a + w.depth; a != end; a += 2, b += pair_line)
#pragma GCC unroll 2
      for (std::size_t half = 0; half < 2; ++half) {
        // The load parts the pairs into the panel's two rows.
        const int16x8x2_t lines = vld2q_s16(b + half * bert_lanes);
#pragma GCC unroll 4
        for (std::size_t r = 0; r < Rows; ++r)
#pragma GCC unroll 2
          for (std::size_t k = 0; k < 2; ++k) {
            const std::int16_t factor = a[r * p.a_stride + k];
            sum[r][2 * half] = vmlal_n_s16(sum[r][2 * half], vget_low_s16(lines.val[k]), factor);
            sum[r][2 * half + 1] = vmlal_high_n_s16(sum[r][2 * half + 1], lines.val[k], factor);
          }
      }
#pragma GCC unroll 4
    for (std::size_t r = 0; r < Rows; ++r)
#pragma GCC unroll 4
      for (std::size_t i = 0; i < 4; ++i) {
        const std::size_t at = column + 4 * i;
        float* c = p.c + (row + r) * w.columns + at;
        const float32x4_t total = vfmaq_f32(vld1q_f32(&w.bias[at]), vcvtq_f32_s32(sum[r][i]),
                                            vld1q_f32(&w.scales[at]) * p.a_scales[row + r]);
        vst1q_f32(c, p.add ? total + vld1q_f32(c) : total);
      }
  }

  static void dense(const dense_product& p) {
    static constexpr std::array<tile_function, rows_max> tiles{tile<1>, tile<2>, tile<3>, tile<4>};
    for (std::size_t column = 0; column < p.b->columns; column += bert_lanes)
      fill_column(p, column, tiles);
  }
};

#endif

std::vector<bert_kernel> supported() {
  const auto floats = usable_kernels();
  std::vector<bert_kernel> found{{"portable", portable::dense, floats[0].multiply, bert_rows::quantise,
                                  bert_rows::normalise, bert_rows::gelu, bert_rows::exponentials}};
#if defined(__x86_64__)
  if (floats.size() > 1) found.push_back(kernel_of<avx2>("avx2", floats[1]));
  if (floats.size() > 2 && __builtin_cpu_supports("avx512bw")) {
    found.push_back(kernel_of<avx512<false>>("avx512", floats[2]));
    if (__builtin_cpu_supports("avx512vnni"))
      found.push_back(kernel_of<avx512<true>>("avx512-vnni", floats[2]));
  }
#elif defined(__aarch64__)
  // The compiler vectorises the functions on rows with NEON already.
  found.push_back({"neon", neon::dense, floats[1].multiply, bert_rows::quantise, bert_rows::normalise,
                   bert_rows::gelu, bert_rows::exponentials});
#endif
  return found;
}

} // namespace
} // namespace bert_kernels

dense_weights::dense_weights(std::size_t inputs, std::size_t outputs)
    : depth(whole_lanes(inputs)), columns(whole_lanes(outputs)), panels(depth * columns), scales(columns),
      bias(columns) {}

void dense_weights::set_column(std::size_t column, std::span<const std::int16_t> weights, float scale) {
  auto* to = panels.data() + column / bert_lanes * bert_lanes * depth + column % bert_lanes * 2;
  for (std::size_t k = 0; k < weights.size(); k += 2)
    std::memcpy(to + k * bert_lanes, &weights[k], 2 * sizeof(std::int16_t));
  scales[column] = scale;
}

std::span<const bert_kernel> usable_bert_kernels() {
  static const auto kernels = bert_kernels::supported();
  return kernels;
}

} // namespace troupe::search
