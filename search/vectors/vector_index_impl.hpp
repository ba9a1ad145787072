#pragma once

// Private implementation of vector_index, shared by its .cpp files.

#include "command/limits.hpp"
#include "search/vectors/vector_distance.hpp"
#include "search/vectors/vector_index.hpp"
#include "search/vectors/vector_places.hpp"

#include <deque>

namespace troupe::search {

struct vector_index::impl {
  impl(const vector_settings& s, vector_tie_break t)
      : settings(s), ties(t), distance(distance_for(s.distance, widest_simd())), floats(s.dimension),
        places(s, t) {}

  /// A document with vectors that are not in the graph yet: those from docs[doc].linked on.
  struct waiting_doc {
    doc_id doc = no_doc;                ///< no_doc: erased, replaced, or completely linked
    std::vector<stored_vector> vectors; ///< by passage; those that are linked may be empty

    std::uint64_t memory_bytes() const;
  };
  struct doc_state {
    std::uint32_t passages = 0; ///< number of vectors; 0: no such document
    std::uint32_t linked = 0;   ///< number of vectors that are in the graph already, from the first on
    std::uint32_t last = vector_places::none; ///< the last of these; each member names the one before it
    std::uint64_t queue_number =
        0; ///< position of its waiting_doc in the queue, valid while linked < passages
  };

  // vector_index.cpp
  result<std::vector<float>> prepared(std::span<const float> vectors, std::size_t vectors_max) const;
  std::vector<stored_vector> to_share(std::uint32_t passages, const blob& stored) const;
  /// Hidden documents may lack their floats, which a new graph needs.
  bool rebuilds() const { return shown.size() == known_docs && places.rebuild_due(); }
  bool known(doc_id d) const { return d < docs.size() && docs[d].passages != 0; }
  const waiting_doc& waiting_of(const doc_state& state) const {
    return queue[state.queue_number - queue_begin];
  }
  void link(std::size_t count);
  void link_one(vector_places::preparation prepared);
  void forget_queue_front();

  // vector_index_search.cpp
  /// Precondition: not all documents are hidden.
  double vectors_per_doc() const {
    return static_cast<double>(shown_vectors) / static_cast<double>(shown.size());
  }
  double score(float d) const;
  template <class Use>
  void each_vector(doc_id d, Use use) const;
  vector_hit nearest_passage(const vector_probe& query, doc_id d, double least, bool waiting_only) const;
  std::pair<double, double> score_bounds(const vector_probe& query, doc_id d, pace pacing,
                                         std::uint32_t next = 0) const;
  bool is_similar(const vector_probe& query, doc_id d, double least, pace pacing) const;
  std::vector<vector_hit> scan(const vector_probe& query, std::size_t k, const doc_set& among,
                               pace pacing) const;
  void add_hits(const vector_probe& query, const vector_graph::neighbour& found, std::size_t k,
                const doc_set& among, std::vector<vector_hit>& hits) const;
  bool search_graph(const vector_probe& query, std::size_t k, search_effort effort, const doc_set& among,
                    graph_walk& walk, pace pacing, std::vector<vector_hit>& hits) const;

  // vector_index_file.cpp
  void read_documents(block_reader& in, std::span<const doc_id> renamed, std::vector<doc_id>& ids);
  void read_linked(block_reader& in, std::span<const doc_id> ids);
  void read_waiting(block_reader& in, std::span<const doc_id> ids);

  vector_settings settings;
  vector_tie_break ties;
  distance_function distance;
  std::size_t floats; ///< per vector
  vector_places places;
  std::uint32_t step = 0; ///< counts steps during a rebuild, to alternate between copying and linking
  std::vector<doc_state> docs;
  std::size_t known_docs = 0;
  doc_set shown; ///< documents that are not hidden
  std::uint64_t shown_vectors = 0;
  std::deque<waiting_doc> queue;
  std::uint64_t queue_begin = 0; ///< queue position of queue.front()
  std::size_t waiting = 0;       ///< vectors in the queue
  std::uint64_t waiting_bytes = 0;
};

template <class Use>
void vector_index::impl::each_vector(doc_id d, Use use) const {
  auto& state = docs[d];
  for (auto at = state.last; at != vector_places::none; at = places.at(at).next)
    use(places.at(at).passage, places.vector_of(at).floats());
  for (auto passage = state.linked; passage < state.passages; ++passage)
    use(passage, waiting_of(state).vectors[passage].loaded().floats());
}

} // namespace troupe::search
