#pragma once

// Private implementation of vector_graph, shared by its .cpp files.

#include "search/vectors/record_array.hpp"
#include "search/vectors/vector_graph.hpp"

#include <algorithm>
#include <utility>

namespace troupe::search {

/// Level l has a probability of M^-l, so this is never reached.
inline constexpr std::uint32_t levels_max = 63;

struct vector_graph::impl {
  static constexpr auto no_limit = std::numeric_limits<std::size_t>::max();

  /// How a walk compares the vectors on its way with the one that it looks for.
  struct target {
    const vector_probe& probe;
    vector_metric metric;
    bool is_exact = false; ///< false: by vector_store::estimate()
  };
  /// The links of a vector on one level, in the graph's memory.
  template <class Id>
  struct basic_link_list {
    Id* parent; ///< an older vector (with a lower id); none: this is the oldest of the level
    Id* first;  ///< `none` ends a list that is not full
    std::size_t links_max;

    Id* begin() const { return first; }
    Id* end() const { return std::find(first, first + links_max, none); }
  };
  using link_list = basic_link_list<std::uint32_t>;
  using const_link_list = basic_link_list<const std::uint32_t>;

  explicit impl(const vector_settings& s);

  // vector_graph.cpp
  std::uint32_t levels_of(std::uint32_t id) const;
  link_list links(std::uint32_t id, std::uint32_t level);
  const_link_list links(std::uint32_t id, std::uint32_t level) const;
  std::uint32_t append_links(std::uint32_t levels);
  float distance(const target& to, std::uint32_t id, std::uint32_t next = 0) const;
  neighbour descend(const target& to, std::uint32_t level, graph_walk& walk) const;
  bool explore(const target& to, neighbour start, std::uint32_t level, std::size_t ef,
               const id_filter& filter, std::size_t work_max, graph_walk& walk,
               std::vector<neighbour>& found) const;
  bool rescore(const target& to, const sufficiency& suffices, std::vector<neighbour>& found) const;

  // vector_graph_links.cpp
  std::uint32_t draw_levels(std::uint32_t id) const;
  void connect(std::uint32_t id, const vector_probe& v, std::uint32_t level, std::vector<neighbour>& found);
  bool may_be_parent(std::uint32_t id, std::uint32_t level);
  void link_answers(std::uint32_t id, const std::vector<neighbour>& found);
  void shorten(std::vector<neighbour>& found, vector_metric metric, std::size_t nearest) const;
  void choose(const std::vector<neighbour>& found, vector_metric metric,
              std::vector<neighbour>& chosen) const;
  std::uint32_t nearer_to(const neighbour& next, vector_metric metric,
                          const std::vector<neighbour>& chosen) const;
  void link(std::uint32_t from, std::uint32_t to, std::uint32_t level);
  void choose_again(std::uint32_t from, std::uint32_t added, std::uint32_t level);

  // vector_graph_file.cpp
  bool read_links(block_reader& in, std::uint32_t id, std::uint32_t level, std::uint32_t count);
  bool check_links();

  vector_settings settings;
  /// Links follow this metric, whatever that of queries is.
  static constexpr auto to_vector = vector_metric::l2;
  vector_store vectors;
  /// By id: position in `upper`, or `none` for a vector of level 0 only; then the links of level 0.
  record_array<std::uint32_t> ground;
  /// For each vector that exists above level 0: the number of levels above 0, then the links of each.
  std::vector<std::uint32_t> upper;
  /// By id: so many of the first links of level 0 are those that choose_again() has kept. Only saves time.
  std::vector<std::uint16_t> kept_links;
  std::uint32_t entry = none; ///< where searches begin: the oldest vector of the highest level
  // Of one call; members so that their memory is reused.
  graph_walk own_walk;
  std::vector<neighbour> choices;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> passed_on; ///< links to be added: from, to
};

} // namespace troupe::search
