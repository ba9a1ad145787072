#pragma once

// The vectors of a graph, each twice: quantised to int8, and as a reference to its floats. The int8 form is a
// quarter of the bytes to read. It knows how far it is from the floats, so it gives bounds of a distance.
// Where they are wide the floats are read: vectors that int8 cannot tell apart only take longer.
//
// A file has only the int8 form of shared floats. Until replace() brings them back, that form stands for
// them.

#include "search/vectors/record_array.hpp"
#include "search/vectors/stored_vector.hpp"
#include "search/vectors/vector_distance.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace troupe::search {

class block_reader;
class block_writer;

/// How the integers of a quantised vector relate to its floats.
struct quantisation {
  float step = 0;    ///< the integers times this approximate the floats
  float error = 0;   ///< at least the Euclidean distance between approximation and floats
  double length = 0; ///< of the approximation
};

/// A vector that is compared with many of a store. There is only one, so its integers have more bits.
class vector_probe {
public:
  /// Precondition: admissible(v).
  explicit vector_probe(std::vector<float> v);

  std::span<const float> numbers() const { return numbers_; }
  scaled_floats floats() const { return {numbers_.data()}; }

private:
  friend class vector_store;
  std::vector<float> numbers_;
  std::vector<std::int16_t> code_;
  quantisation form_;
};

/// Vectors get ids from 0 in the order of append(). Distances are those of distance_for().
class vector_store {
public:
  explicit vector_store(std::uint32_t dimension);

  /// Precondition: the vector is admissible().
  void append(stored_vector v);
  /// Precondition: the numbers are the same.
  void replace(std::uint32_t id, stored_vector v);
  const stored_vector& operator[](std::uint32_t id) const { return exact_[id]; }
  std::uint32_t size() const { return codes_.size(); }
  /// It always has floats().
  stored_vector loaded(std::uint32_t id) const;
  std::vector<float> numbers_of(std::uint32_t id) const;

  void write_code(block_writer& out, std::uint32_t id) const;
  /// Appends a vector without floats.
  void read_code(block_reader& in);

  float distance(vector_metric m, scaled_floats from, std::uint32_t id) const {
    const auto compare = m == vector_metric::inner_product ? product_ : square_;
    return compare(from, has_floats(id) ? exact_[id].floats() : loaded(id).floats(), dimension_);
  }
  /// At most distance(). Reads no floats.
  float least_distance(vector_metric m, const vector_probe& from, std::uint32_t id) const {
    return distance_bounds(m, from, id).first;
  }
  /// The same, and a number that is at least distance(). `next` is prefetched, here and below.
  std::pair<float, float> distance_bounds(vector_metric m, const vector_probe& from, std::uint32_t id,
                                          std::uint32_t next = 0) const;
  /// The distance by int8 if that is certain to be within about an eighth of distance(), otherwise
  /// distance(). For the inner product it is an eighth of the product of the lengths. With hundreds of
  /// dimensions it is usually within a thousandth.
  float estimate(vector_metric m, const vector_probe& from, std::uint32_t id, std::uint32_t next = 0) const;
  float estimate(vector_metric m, std::uint32_t from, std::uint32_t id) const;

  /// Announce a call of estimate(), and of distance().
  void prefetch_code(std::uint32_t id, std::size_t bytes_max = 256) const;
  void prefetch_floats(std::uint32_t id) const;

  /// Without the floats.
  std::uint64_t memory_bytes() const;
  /// Of the floats that are not shared.
  std::uint64_t own_bytes() const { return own_bytes_; }

private:
  bool has_floats(std::uint32_t id) const { return !exact_[id].is_on_disk() && !exact_[id].empty(); }
  quantisation form_of(std::uint32_t id) const;
  const std::int8_t* code_of(std::uint32_t id) const { return codes_[id] + sizeof(quantisation); }

  std::size_t dimension_;
  std::size_t code_size_;
  distance_function square_;
  distance_function product_;
  code_products code_product_;
  record_array<std::int8_t> codes_; ///< a `quantisation`, then the integers
  std::vector<stored_vector> exact_;
  std::uint64_t own_bytes_ = 0;
};

} // namespace troupe::search
