#pragma once

// The graph of the distinct vectors, and which passages of which documents have each of them. Equal vectors
// in a graph link only to each other and hide what is around them, so each distinct vector has one place in
// the graph.

#include "search/vectors/vector_graph.hpp"
#include "search/vectors/vector_index.hpp"

#include <absl/container/btree_map.h>
#include <absl/container/btree_set.h>
#include <absl/container/flat_hash_map.h>

#include <optional>

namespace troupe::search {

inline constexpr std::uint32_t no_doc = std::numeric_limits<std::uint32_t>::max();

/// Vectors that differ by less than 20 bits of precision share a place too: seen from elsewhere, their
/// distances are equal as well. Each member is still compared by its own vector.
///
/// The floats of a place are the shared ones of a member. When that member goes they are copied, so that the
/// index keeps no bytes that the state machine has dropped. Those on disk stay there until the next rebuild.
/// Not thread-safe.
class vector_places {
public:
  static constexpr std::uint32_t none = vector_graph::none;
  /// A passage of a document.
  struct member {
    doc_id doc = no_doc; ///< no_doc: a member that was removed
    std::uint32_t passage = 0;
    std::uint32_t place = none;
    std::uint32_t next = none; ///< of the same document; of a removed one: the one removed before it
  };

  /// Precondition: check(settings) succeeds. `ties` is called while members are added and removed.
  vector_places(const vector_settings& settings, vector_tie_break ties);
  vector_places(const vector_places&) = delete;
  vector_places& operator=(const vector_places&) = delete;

  /// The slow part of add(), which threads may do at the same time. Valid until rebuild_some().
  struct preparation {
    std::uint64_t hash = 0;
    std::uint32_t equal = none; ///< an equal vector has this place already, in use or not
    std::optional<vector_graph::insertion> insertion = {}; ///< otherwise
  };
  preparation prepare(const stored_vector& v, std::uint32_t ahead) const;
  /// Adds a passage and returns the number of the member. `next`: another member of the document, or none.
  std::uint32_t add(doc_id d, std::uint32_t passage, const stored_vector& v, preparation prepared,
                    std::uint32_t next);
  /// Replaces the floats of a member, if they are a copy, by these equal ones.
  void share(std::uint32_t m, const stored_vector& v);
  void remove(std::uint32_t m);
  const member& at(std::uint32_t m) const { return members_[m]; }
  /// The vector of a member if it differs from that of the graph, otherwise null. Valid until the next
  /// change.
  const stored_vector* own_vector_of(std::uint32_t m) const;
  /// It always has floats().
  stored_vector vector_of(std::uint32_t m) const;

  const vector_graph& graph() const { return graph_; }
  /// The vector of the graph whose place a member shares.
  std::uint32_t id_of(std::uint32_t m) const { return places_[members_[m].place].id; }
  /// The vector of the graph that is equal to `v`, or none. It may have no members.
  std::uint32_t find(std::span<const float> v) const;
  /// Calls use(member, own vector) for the members of a vector of the graph until it returns false. First
  /// come those whose own vector differs a little, then, with a null pointer, the others, ordered by `ties`
  /// and passage.
  template <class Use>
  void each_member(std::uint32_t id, Use use) const;

  std::size_t members() const { return members_.size() - free_members_; }
  /// Vectors of the graph without members.
  std::size_t unused() const { return graph_.size() - used_; }
  bool rebuild_due() const;
  /// Copies a vector that is in use into a new graph, which replaces the old one when it is complete.
  void rebuild_some();

  std::uint64_t memory_bytes() const;

  /// Writes the graph, but not the members.
  void write(block_writer& out) const;
  /// Replaces an empty graph by a saved one, without members. errc::corrupt as vector_graph::read().
  result<void> read(block_reader& in);
  /// Adds a member to a vector of the saved graph. `own`: its own vector, if it differs. Returns none, and
  /// changes nothing, when the graph has no such vector.
  std::uint32_t restore(doc_id d, std::uint32_t passage, std::uint32_t id, const stored_vector* own,
                        std::uint32_t next);

private:
  /// Orders members of equal vectors.
  struct order {
    const vector_places* places;
    bool operator()(std::uint32_t a, std::uint32_t b) const;
  };
  struct shared {
    absl::btree_set<std::uint32_t, order> equal;        ///< members with the vector of the graph
    absl::btree_map<std::uint32_t, stored_vector> near; ///< the others, with their vectors
  };
  struct place {
    std::uint32_t id = none;     ///< in the graph
    std::uint32_t only = none;   ///< the member, if there is one and it has the vector of the graph
    std::uint32_t lender = none; ///< the member whose shared floats the graph has; none: it has a copy
    std::uint32_t new_id = none; ///< in the graph that is being rebuilt
    std::unique_ptr<shared> all; ///< the members otherwise; null: none or one
    std::uint64_t hash = 0;      ///< of the floats
  };
  struct rebuild {
    vector_graph graph;
    std::vector<std::uint32_t> place_of;
    std::uint32_t next = 0; ///< vector of the old graph to copy
  };

  std::uint32_t find(std::span<const float> v, std::uint64_t hash) const;
  void new_place(std::uint32_t id, std::uint64_t hash);
  void set_floats(const place& p, const stored_vector& v);
  std::uint32_t join(std::uint32_t place, doc_id d, std::uint32_t passage, const stored_vector* own,
                     std::uint32_t next);
  bool is_used(const place& p) const { return p.only != none || p.all != nullptr; }
  void drop(std::uint32_t place);
  void finish_rebuild();

  vector_settings settings_;
  vector_tie_break ties_;
  vector_graph graph_;
  std::vector<std::uint32_t> place_of_; ///< by id in the graph; none: the place was dropped
  std::vector<place> places_;
  std::vector<std::uint32_t> free_places_;
  absl::flat_hash_map<std::uint64_t, std::uint32_t> by_hash_; ///< places by the hash of the vector
  std::size_t used_ = 0;                                      ///< places with members
  std::vector<member> members_;
  std::uint32_t removed_ = none; ///< head of the list of removed members
  std::size_t free_members_ = 0; ///< length of that list
  std::size_t near_bytes_ = 0;   ///< of the members with their own vectors
  std::optional<rebuild> rebuilding_;
};

template <class Use>
void vector_places::each_member(std::uint32_t id, Use use) const {
  if (place_of_[id] == none) return;
  auto& p = places_[place_of_[id]];
  constexpr const stored_vector* same = nullptr;
  if (p.only != none) use(members_[p.only], same);
  if (p.all == nullptr) return;
  for (auto& [m, own] : p.all->near)
    if (!use(members_[m], &own)) return;
  for (auto m : p.all->equal)
    if (!use(members_[m], same)) return;
}

} // namespace troupe::search
