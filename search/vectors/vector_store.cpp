#include "search/vectors/vector_store.hpp"

#include "base/floats.hpp"
#include "command/limits.hpp"
#include "search/documents/block_file.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

namespace troupe::search {

namespace {

constexpr int stored_code_max = 127;
constexpr int probe_code_max = 4'095;
static_assert(std::int64_t{stored_code_max} * probe_code_max * limits::vector_dimension_max <=
              std::numeric_limits<std::int32_t>::max());

/// The bounds must hold for distances as floats give them. A sum of the most dimensions is rounded up to 280
/// times, which moves it no more than this share of the vectors' lengths would.
constexpr double rounding_share = 2e-5;
/// More than is lost where products are too small for a float.
constexpr double underflow = std::numeric_limits<float>::min();

constexpr std::size_t prefetched_line = 64;

std::size_t code_size_for(std::size_t dimension) {
  return (dimension + code_block - 1) / code_block * code_block;
}

/// Scalar quantisation with a step for each vector, so that it needs no training and fits every scale.
template <class Code>
quantisation quantise(std::span<const float> v, int code_max, Code* code) {
  const auto dimension = v.size();
  const auto largest = largest_magnitude(v);
  // A smaller step would be imprecise, and the integers could exceed code_max.
  const auto step = std::max(largest / static_cast<float>(code_max), std::numeric_limits<float>::min());
  const auto steps_in_one = 1 / static_cast<double>(step);
  std::int64_t code_squares = 0;
  double error_squares = 0;
  for (std::size_t at = 0; at < dimension; ++at) {
    const auto steps = v[at] * steps_in_one;
    const auto whole = static_cast<std::int64_t>(steps + std::copysign(0.5, steps));
    const auto rest = steps - static_cast<double>(whole);
    code[at] = static_cast<Code>(whole);
    code_squares += whole * whole;
    error_squares += rest * rest;
  }
  std::fill(code + dimension, code + code_size_for(dimension), Code{0});
  const auto length = step * std::sqrt(static_cast<double>(code_squares));
  const auto error = step * std::sqrt(error_squares);
  return {step, static_cast<float>(error + rounding_share * (length + error) + underflow), length};
}

/// A distance by int8.
struct rough_distance {
  double value;
  /// Most that it is off. Inner product: of the value, by the inequality of Cauchy and Schwarz. Otherwise: of
  /// its root, by the triangle inequality.
  double error;
  double largest_product;
  bool is_product;

  rough_distance(vector_metric m, const quantisation& a, const quantisation& b, std::int32_t code_product)
      : value(-static_cast<double>(a.step) * b.step * code_product),
        error(static_cast<double>(a.error) + b.error), largest_product(a.length * b.length),
        is_product(m == vector_metric::inner_product) {
    if (is_product)
      error = a.error * (b.length + b.error) + a.length * b.error + underflow;
    else
      value = std::max(0.0, a.length * a.length + b.length * b.length + 2 * value);
  }

  /// `side`: -1 for the lower bound, 1 for the upper one.
  double bound(double side) const {
    if (is_product) return value + side * error;
    const auto root = std::max(0.0, std::sqrt(value) + side * error);
    return root * root + side * underflow;
  }
  /// Most products of unrelated vectors are near 0, so their error is set against the largest possible one.
  bool is_close() const {
    return is_product ? 8 * error < largest_product : 16 * 16 * error * error + 8 * underflow < value;
  }
};

void prefetch_bytes(const void* first, std::size_t size) {
  for (std::size_t at = 0; at < size; at += prefetched_line)
    __builtin_prefetch(static_cast<const char*>(first) + at);
}

} // namespace

vector_probe::vector_probe(std::vector<float> v)
    : numbers_(std::move(v)), code_(code_size_for(numbers_.size())),
      form_(quantise(numbers_, probe_code_max, code_.data())) {}

vector_store::vector_store(std::uint32_t dimension)
    : dimension_(dimension), code_size_(code_size_for(dimension)),
      square_(distance_for(vector_metric::l2, widest_simd())),
      product_(distance_for(vector_metric::inner_product, widest_simd())),
      code_product_(code_products_for(widest_simd())), codes_(sizeof(quantisation) + code_size_) {}

void vector_store::append(stored_vector v) {
  auto* record = codes_.append();
  const auto form = quantise(v.numbers(dimension_), stored_code_max, record + sizeof(quantisation));
  std::memcpy(record, &form, sizeof form);
  own_bytes_ += v.own_bytes();
  exact_.push_back(std::move(v));
}

void vector_store::replace(std::uint32_t id, stored_vector v) {
  own_bytes_ = own_bytes_ - exact_[id].own_bytes() + v.own_bytes();
  exact_[id] = std::move(v);
}

void vector_store::write_code(block_writer& out, std::uint32_t id) const {
  out.bytes(codes_[id], sizeof(quantisation) + dimension_);
}

void vector_store::read_code(block_reader& in) {
  auto* record = codes_.append();
  std::fill_n(record, sizeof(quantisation) + code_size_, 0);
  in.bytes(record, sizeof(quantisation) + dimension_);
  exact_.emplace_back();
  // No distance may overflow. NaN compares false.
  constexpr double length_max = 100.0 * limits::vector_float_max;
  const auto [step, error, length] = form_of(size() - 1);
  if (!(step > 0 && step <= limits::vector_float_max / 100 && error >= 0 && error <= length_max &&
        length >= 0 && length <= length_max))
    in.refuse("a vector of the graph is impossible");
}

stored_vector vector_store::loaded(std::uint32_t id) const {
  if (!exact_[id].empty()) return exact_[id].loaded();
  std::vector<float> numbers(code_of(id), code_of(id) + dimension_);
  scaled_floats{numbers.data(), form_of(id).step}.copy_to(numbers);
  return stored_vector{numbers};
}

std::vector<float> vector_store::numbers_of(std::uint32_t id) const {
  return loaded(id).numbers(dimension_);
}

quantisation vector_store::form_of(std::uint32_t id) const {
  quantisation form;
  std::memcpy(static_cast<void*>(&form), codes_[id], sizeof form);
  return form;
}

std::pair<float, float> vector_store::distance_bounds(vector_metric m, const vector_probe& from,
                                                      std::uint32_t id, std::uint32_t next) const {
  const auto product = code_product_.wide(from.code_.data(), code_of(id), code_size_, code_of(next));
  const rough_distance rough{m, from.form_, form_of(id), product};
  return {static_cast<float>(rough.bound(-1)), static_cast<float>(rough.bound(1))};
}

float vector_store::estimate(vector_metric m, const vector_probe& from, std::uint32_t id,
                             std::uint32_t next) const {
  const auto product = code_product_.wide(from.code_.data(), code_of(id), code_size_, code_of(next));
  const rough_distance rough{m, from.form_, form_of(id), product};
  return rough.is_close() ? static_cast<float>(rough.value) : distance(m, from.floats(), id);
}

float vector_store::estimate(vector_metric m, std::uint32_t from, std::uint32_t id) const {
  const auto product = code_product_.narrow(code_of(from), code_of(id), code_size_, code_of(id));
  const rough_distance rough{m, form_of(from), form_of(id), product};
  return rough.is_close() ? static_cast<float>(rough.value) : distance(m, loaded(from).floats(), id);
}

// The processor's own prefetcher continues from the first lines.
void vector_store::prefetch_code(std::uint32_t id, std::size_t bytes_max) const {
  prefetch_bytes(codes_[id], std::min<std::size_t>(sizeof(quantisation) + code_size_, bytes_max));
}

void vector_store::prefetch_floats(std::uint32_t id) const {
  // A few lines of each page, since the processor's prefetcher stops at its end.
  constexpr std::size_t stride = 128;
  for (std::size_t at = 0; has_floats(id) && at < dimension_; at += stride)
    __builtin_prefetch(exact_[id].floats().numbers + at);
}

std::uint64_t vector_store::memory_bytes() const {
  return codes_.memory_bytes() + exact_.capacity() * sizeof(stored_vector);
}

} // namespace troupe::search
