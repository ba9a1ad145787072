#pragma once

// The float32 numbers of a vector in the index. The state machine holds them anyway, so the index shares its
// bytes where it can.

#include "base/blob.hpp"

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace troupe::search {

/// A vector whose numbers are those in memory times a factor, rounded to float. The cosine compares vectors
/// of length 1, and shared bytes cannot be normalised in place.
struct scaled_floats {
  const float* numbers = nullptr;
  double factor = 1;

  float operator[](std::size_t at) const { return static_cast<float>(numbers[at] * factor); }
  void copy_to(std::span<float> out) const {
    for (std::size_t at = 0; at < out.size(); ++at)
      out[at] = (*this)[at];
  }
};

inline double squared_length(std::span<const float> v) {
  double sum = 0;
  for (double x : v)
    sum += x * x;
  return sum;
}

/// The floats of one vector, in memory or behind a handle of bytes on disk. It does not know its dimension.
/// Immutable; copies share the numbers.
class stored_vector {
public:
  stored_vector() = default;
  /// Copies the numbers.
  explicit stored_vector(std::span<const float> v)
      : bytes_(std::string_view{reinterpret_cast<const char*>(v.data()), v.size_bytes()}) {}
  /// Refers to the numbers from byte `offset` on, a multiple of 4, in bytes that the state machine holds too.
  /// `normalised` is the dimension if the vector is to be scaled to length 1, and otherwise 0. If `bytes` is
  /// a handle of bytes on disk, they are not read yet. Precondition: a vector to be scaled is not all zeros.
  stored_vector(blob bytes, std::uint32_t offset, std::uint16_t normalised)
      : bytes_(std::move(bytes)), offset_(offset), normalised_(normalised), is_shared_(true),
        is_on_disk_(bytes_.is_handle()) {
    if (normalised != 0 && !is_on_disk())
      factor_ = 1 / std::sqrt(squared_length({floats().numbers, normalised}));
  }

  /// Returns a view of the numbers, which is valid as long as this object or a copy of it. Precondition: it
  /// is neither empty nor on disk.
  scaled_floats floats() const {
    return {reinterpret_cast<const float*>(bytes_.view().data() + offset_), factor_};
  }
  /// Returns the vector with its numbers in memory, and reads them if they are on disk. That may wait, and
  /// throws unreadable_value if it fails.
  stored_vector loaded() const {
    return is_on_disk() ? stored_vector{bytes_.loaded(), offset_, normalised_} : *this;
  }
  /// Returns a copy of the scaled numbers of loaded(). Precondition: the vector is not empty, and has this
  /// dimension.
  std::vector<float> numbers(std::size_t dimension) const {
    std::vector<float> out(dimension);
    loaded().floats().copy_to(out);
    return out;
  }
  bool empty() const { return bytes_.empty(); }
  bool is_on_disk() const { return is_on_disk_; }
  /// Returns whether it was made from bytes of the state machine. That includes what loaded() reads from
  /// disk.
  bool is_shared() const { return is_shared_; }
  /// Returns the bytes that only the index holds, which is 0 for a shared vector.
  std::size_t own_bytes() const { return is_shared_ ? 0 : bytes_.size(); }

private:
  blob bytes_;
  double factor_ = 1;
  std::uint32_t offset_ = 0;
  std::uint16_t normalised_ = 0;
  bool is_shared_ = false;
  bool is_on_disk_ = false;
};

} // namespace troupe::search
