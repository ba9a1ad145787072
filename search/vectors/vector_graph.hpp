#pragma once

// The HNSW graph (see vector_index.hpp for the paper) over a growing array of vectors. Unlike the paper's,
// its insertion loses no vectors among many similar ones (vector_graph_links.cpp), and its search goes
// through vectors that a filter excludes without returning them.

#include "base/result.hpp"
#include "search/vectors/vector_index.hpp"
#include "search/vectors/vector_store.hpp"

#include <cstdint>
#include <experimental/propagate_const>
#include <functional>
#include <limits>
#include <memory>
#include <vector>

namespace troupe::search {

class block_reader;
class block_writer;

/// Vectors get ids from 0 in the order of add() and are never removed. Threads may call const
/// member functions at the same time. Running out of memory ends the process.
class vector_graph {
public:
  struct neighbour {
    float distance = 0;
    std::uint32_t id = 0;

    friend bool operator<(const neighbour& a, const neighbour& b) {
      return a.distance != b.distance ? a.distance < b.distance : a.id < b.id;
    }
    friend bool operator==(const neighbour&, const neighbour&) = default;
  };
  /// Selects vectors.
  struct id_filter {
    bool (*accepts)(const void* context, std::uint32_t id) = nullptr;
    const void* context = nullptr;
  };
  /// Is called with one vector after another, and says whether those so far give enough hits.
  using sufficiency = std::function<bool(std::uint32_t id)>;
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  static constexpr std::uint32_t size_max = none / 2;

  /// Precondition: check(settings) succeeds.
  explicit vector_graph(const vector_settings& settings);
  vector_graph(vector_graph&&) noexcept;
  vector_graph& operator=(vector_graph&&) noexcept;
  ~vector_graph();

  /// The part of adding a vector that only reads the graph, and takes most of the time.
  struct insertion {
    vector_probe probe;
    std::uint32_t known = 0;                  ///< the graph had so many vectors
    std::vector<std::vector<neighbour>> near; ///< for each of its levels: candidates for links, nearest first
    std::vector<neighbour> answers = {};      ///< for the inner product
  };
  /// `v` has settings.dimension floats, all finite and small enough that no distance overflows. Takes about
  /// as long as a search with ef_construction. `ahead`: so many others may be added first.
  insertion prepare(std::vector<float> v, std::uint32_t ahead = 0) const;
  /// If `stands_for` accepts a vector that differs from `v` by less than 20 bits of precision, nothing is
  /// added and that one is returned. Precondition: size() < size_max, and this graph has prepared `v`.
  std::uint32_t add(const stored_vector& v, insertion prepared, const id_filter& stands_for);
  std::uint32_t add(const stored_vector& v);
  /// Precondition: the numbers are the same.
  void replace(std::uint32_t id, stored_vector v);
  std::uint32_t size() const;
  const vector_store& vectors() const;
  /// On the lowest level.
  std::span<const std::uint32_t> links_of(std::uint32_t id) const;

  /// Algorithms 5 and 2 of the paper: finds up to `ef` vectors near `query` that the filter accepts (all, if
  /// its function is null), and writes them to `found`, nearest first, replacing its contents. Returns false,
  /// with an incomplete `found`, when it has compared more than about `work_max` vectors. The walk goes by
  /// int8, but the distances in `found` are those of the floats. A vector is left out unread if int8
  /// proves it farther than those that suffice. With `estimates`, they are those of int8 where a sample shows
  /// them to be close.
  bool search(const vector_probe& query, std::size_t ef, const id_filter& filter, std::size_t work_max,
              graph_walk& walk, std::vector<neighbour>& found, const sufficiency& suffices = {},
              bool estimates = false) const;

  /// Without the floats.
  std::uint64_t memory_bytes() const;

  void write(block_writer& out) const;
  /// errc::corrupt when the bytes are not a valid graph. Every graph that is returned is safe to search and
  /// to add to, even when the bytes were crafted.
  static result<vector_graph> read(block_reader& in, const vector_settings& settings);

private:
  struct impl;
  std::experimental::propagate_const<std::unique_ptr<impl>> impl_;
};

/// The memory of one walk, which the next one uses again, in any graph.
class graph_walk {
public:
  /// Forgets the last walk; this one may see ids below `size`.
  void reset(std::uint32_t size);
  /// Returns whether this walk had not seen the vector.
  bool see(std::uint32_t id);
  std::uint64_t memory_bytes() const;

  std::vector<vector_graph::neighbour> candidates, unvisited;

private:
  std::vector<std::uint64_t> words_; ///< a bit for each vector
  std::vector<std::uint32_t> ids_;   ///< so that reset() takes no longer than the search before
};

} // namespace troupe::search
