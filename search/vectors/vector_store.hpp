#pragma once

// The vectors of a graph, each twice: quantised to int8 (its code), and as a reference to its floats. The
// code is a quarter of the bytes to read. Its error against the floats is known, so it gives bounds of a
// distance. Where they are wide the floats are read: vectors that int8 cannot tell apart only take longer.
//
// For floats that are shared with the state machine, a saved file has only the code. After loading, the code
// stands for them until replace() brings them back.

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

/// A vector, such as a query, that is compared with many of a store. There is only one, so it is quantised
/// with more bits than they are.
class vector_probe {
public:
  /// Quantises the vector. Preconditions: it is admissible(), and has the dimension of the stores that it is
  /// compared with.
  explicit vector_probe(std::vector<float> v);

  std::span<const float> numbers() const { return numbers_; }
  scaled_floats floats() const { return {numbers_.data()}; }

private:
  friend class vector_store;
  std::vector<float> numbers_;
  std::vector<std::int16_t> code_;
  quantisation form_;
};

/// Vectors get ids from 0 in the order of append(). A distance is the negated inner product for that metric,
/// and otherwise the squared Euclidean distance. All vectors must have the store's dimension. append(),
/// loaded(), numbers_of(), distance() and estimate() may read floats from disk, which waits and may throw
/// unreadable_value.
class vector_store {
public:
  explicit vector_store(std::uint32_t dimension);

  /// Quantises a vector and adds it with the id size(). Precondition: the vector is admissible().
  void append(stored_vector v);
  /// Replaces the reference to the floats of a vector, and keeps its code. Precondition: the numbers are
  /// those from which the code was made.
  void replace(std::uint32_t id, stored_vector v);
  /// Returns the reference to the floats, which may be on disk. It is empty after read_code(), until
  /// replace().
  const stored_vector& operator[](std::uint32_t id) const { return exact_[id]; }
  std::uint32_t size() const { return codes_.size(); }
  /// Returns the vector with its floats in memory. Reads them if they are on disk, and approximates them from
  /// the code if the store has none.
  stored_vector loaded(std::uint32_t id) const;
  /// Returns a copy of the numbers of loaded(id).
  std::vector<float> numbers_of(std::uint32_t id) const;

  /// Writes the quantisation and the integers of a vector, for read_code().
  void write_code(block_writer& out, std::uint32_t id) const;
  /// Reads what write_code() has written, and appends it as a vector without floats. If the quantisation is
  /// impossible, it is still appended, and `in` is marked as failed.
  void read_code(block_reader& in);

  /// Returns the distance between `from` and the floats of loaded(id).
  float distance(vector_metric m, scaled_floats from, std::uint32_t id) const {
    const auto compare = m == vector_metric::inner_product ? product_ : square_;
    return compare(from, has_floats(id) ? exact_[id].floats() : loaded(id).floats(), dimension_);
  }
  /// Returns a lower bound of distance(). Reads no floats.
  float least_distance(vector_metric m, const vector_probe& from, std::uint32_t id) const {
    return distance_bounds(m, from, id).first;
  }
  /// Returns a lower and an upper bound of distance(). Reads no floats. `next` is the id that the caller will
  /// compare next, whose code is prefetched. It must be below size(), and does not affect the result.
  std::pair<float, float> distance_bounds(vector_metric m, const vector_probe& from, std::uint32_t id,
                                          std::uint32_t next = 0) const;
  /// Returns the distance by int8 if that is certain to be within about an eighth of distance(), and
  /// otherwise distance(). For the inner product it is an eighth of the product of the lengths. With hundreds
  /// of dimensions it is usually within a thousandth. `next` is as in distance_bounds().
  float estimate(vector_metric m, const vector_probe& from, std::uint32_t id, std::uint32_t next = 0) const;
  /// Returns the same estimate for two vectors of the store.
  float estimate(vector_metric m, std::uint32_t from, std::uint32_t id) const;

  /// Prefetches up to `bytes_max` of the code into the processor's cache, for a later estimate().
  void prefetch_code(std::uint32_t id, std::size_t bytes_max = 256) const;
  /// Prefetches the floats for a later distance(). Does nothing unless they are in memory.
  void prefetch_floats(std::uint32_t id) const;

  /// Returns the bytes of the codes and the references, without the floats.
  std::uint64_t memory_bytes() const;
  /// Returns the bytes of the floats that are not shared with the state machine.
  std::uint64_t own_bytes() const { return own_bytes_; }

private:
  /// Returns whether the floats of the vector are in memory.
  bool has_floats(std::uint32_t id) const { return !exact_[id].is_on_disk() && !exact_[id].empty(); }
  quantisation form_of(std::uint32_t id) const;
  const std::int8_t* code_of(std::uint32_t id) const { return codes_[id] + sizeof(quantisation); }

  std::size_t dimension_;
  std::size_t code_size_; ///< the dimension, rounded up to a multiple of code_block
  distance_function square_;
  distance_function product_;
  code_products code_product_;
  record_array<std::int8_t> codes_; ///< a `quantisation`, then the integers
  std::vector<stored_vector> exact_;
  std::uint64_t own_bytes_ = 0;
};

} // namespace troupe::search
