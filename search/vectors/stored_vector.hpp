#pragma once

// The float32 numbers of a vector in the index. The state machine holds them anyway, so the index shares its
// bytes where it can.

#include "base/blob.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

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

/// Immutable; copies share the numbers.
class stored_vector {
public:
  stored_vector() = default;
  /// A copy of the numbers.
  explicit stored_vector(std::span<const float> v)
      : bytes_(std::string_view{reinterpret_cast<const char*>(v.data()), v.size_bytes()}) {}
  /// The numbers from this byte on, a multiple of 4, in bytes that the state machine holds too.
  stored_vector(blob bytes, std::uint32_t offset, double factor)
      : bytes_(std::move(bytes)), factor_(factor), offset_(offset), is_shared_(true) {}

  /// Valid as long as this object or a copy of it.
  scaled_floats floats() const {
    return {reinterpret_cast<const float*>(bytes_.view().data() + offset_), factor_};
  }
  bool is_shared() const { return is_shared_; }
  /// Bytes that would be free without the index.
  std::size_t own_bytes() const { return is_shared_ ? 0 : bytes_.size(); }

private:
  blob bytes_;
  double factor_ = 1;
  std::uint32_t offset_ = 0;
  bool is_shared_ = false;
};

} // namespace troupe::search
