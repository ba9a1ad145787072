// Measures the matrix products of the dense layers of all-MiniLM-L6-v2 with our kernels and with oneDNN, in
// CPU time. Prints one JSON object: milliseconds by implementation and rows. Run it with OMP_NUM_THREADS=1.
// Usage: products_bench ROWS...

#include "search/model/bert_kernels.hpp"

#include <dnnl.hpp>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <functional>
#include <memory>
#include <string>

namespace {

using namespace troupe::search;

struct shape {
  std::size_t depth;
  std::size_t columns;
};
constexpr std::array<shape, 4> layer{{{384, 1152}, {384, 384}, {384, 1536}, {1536, 384}}};
constexpr int layers = 6;

using step = std::function<void()>;
/// Makes one product with weights of its own, so that they come from memory as those of the model do.
using implementation = std::function<step(std::size_t rows, shape)>;

/// Shared by all products, as the buffers of a network are.
struct buffers {
  explicit buffers(std::size_t rows)
      : floats(rows * 1536, 0.5F), integers(rows * 1568), scales(rows), out(rows * 1536) {}

  line_vector<float> floats;
  line_vector<std::int16_t> integers;
  line_vector<float> scales;
  line_vector<float> out;
};

step ours_fp32(buffers& b, std::size_t rows, shape s) {
  return [&b, rows, s, weights = line_vector<float>(s.depth * s.columns, 0.25F)] {
    usable_kernels().back().multiply({b.floats.data(), s.depth, rows, s.depth, weights.data(), s.columns,
                                      nullptr, b.out.data(), s.columns});
  };
}

/// Includes the quantisation of the input, which oneDNN's int8 is spared here.
step ours_int16(buffers& b, std::size_t rows, shape s, const bert_kernel& kernel) {
  return [&b, &kernel, rows, s, weights = dense_weights{s.depth, s.columns}] {
    const std::size_t stride = s.depth + 2 * bert_lanes;
    for (std::size_t r = 0; r < rows; ++r)
      b.scales[r] = kernel.quantise(&b.floats[r * s.depth], s.depth, &b.integers[r * stride]);
    kernel.dense({b.integers.data(), stride, b.scales.data(), rows, &weights, b.out.data()});
  };
}

/// With the layout of the weights that oneDNN prefers.
step onednn(buffers& b, std::size_t rows, shape s, bool int8) {
  using memory = dnnl::memory;
  using type = memory::data_type;
  using tag = memory::format_tag;
  static const dnnl::engine engine{dnnl::engine::kind::cpu, 0};
  const auto m = static_cast<memory::dim>(rows);
  const auto k = static_cast<memory::dim>(s.depth);
  const auto n = static_cast<memory::dim>(s.columns);
  const memory::desc input{{m, k}, int8 ? type::u8 : type::f32, tag::ab};
  const memory::desc weights{{n, k}, int8 ? type::s8 : type::f32, tag::any};
  const memory::desc output{{m, n}, type::f32, tag::ab};
  using product = dnnl::inner_product_forward;
#if DNNL_VERSION_MAJOR >= 3
  const product::primitive_desc plan{engine, dnnl::prop_kind::forward_inference, input, weights, output};
#else
  const product::primitive_desc plan{{dnnl::prop_kind::forward_inference, input, weights, output}, engine};
#endif
  const memory packed{plan.weights_desc(), engine};
  std::memset(packed.get_data_handle(), 0x3e, plan.weights_desc().get_size());
  const std::unordered_map<int, memory> arguments{{DNNL_ARG_SRC, {input, engine, b.floats.data()}},
                                                  {DNNL_ARG_WEIGHTS, packed},
                                                  {DNNL_ARG_DST, {output, engine, b.out.data()}}};
  return [run = product{plan}, arguments, stream = dnnl::stream{engine}] { run.execute(stream, arguments); };
}

/// The median of several passes through all layers.
double measure(std::size_t rows, const implementation& make) {
  std::vector<step> steps;
  for (int i = 0; i < layers; ++i)
    for (const auto s : layer)
      steps.push_back(make(rows, s));
  std::vector<double> took(std::clamp<std::size_t>(2000 / rows, 3, 41));
  for (auto& ms : took) {
    const auto began = std::clock();
    for (const auto& run : steps)
      run();
    ms = 1000.0 * static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
  }
  std::ranges::sort(took);
  return took[took.size() / 2];
}

} // namespace

int main(int count, char** arguments) {
  std::vector<std::size_t> sizes;
  for (int i = 1; i < count; ++i)
    sizes.push_back(std::strtoul(arguments[i], nullptr, 10));
  if (sizes.empty() || std::ranges::min(sizes) == 0) {
    std::fprintf(stderr, "usage: products_bench ROWS...\n");
    return 1;
  }
  buffers b{std::ranges::max(sizes)};
  const std::vector<std::pair<const char*, implementation>> all{
      {"troupe, int16",
       [&](auto rows, shape s) { return ours_int16(b, rows, s, usable_bert_kernels().back()); }},
      {"troupe, fp32", [&](auto rows, shape s) { return ours_fp32(b, rows, s); }},
      {"oneDNN, fp32", [&](auto rows, shape s) { return onednn(b, rows, s, false); }},
      {"oneDNN, int8", [&](auto rows, shape s) { return onednn(b, rows, s, true); }}};
  for (const char* separator = "{"; const auto& [name, make] : all) {
    std::printf("%s\"%s\": [", separator, name);
    for (std::size_t i = 0; i < sizes.size(); ++i)
      std::printf("%s%.2f", i == 0 ? "" : ", ", measure(sizes[i], make));
    separator = "], ";
  }
  std::printf("]}\n");
}
