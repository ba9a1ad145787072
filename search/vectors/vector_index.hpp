#pragma once

// Approximate nearest-neighbour search with HNSW (Malkov and Yashunin, "Efficient and robust approximate
// nearest neighbor search using Hierarchical Navigable Small World graphs", 2016/2018). Adds replacement,
// deletion with reclaiming, filters, and an exact scan where that is faster.

#include "base/blob.hpp"
#include "base/file.hpp"
#include "base/result.hpp"
#include "command/embedding.hpp"
#include "search/documents/doc_set.hpp"
#include "search/documents/document.hpp"
#include "search/documents/pace.hpp"

#include <experimental/propagate_const>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

class block_reader;
class block_writer;
class graph_walk;
class vector_probe;

struct vector_settings {
  std::uint32_t dimension = 0; ///< 1 to limits::vector_dimension_max
  vector_metric distance = vector_metric::cosine;
  std::uint32_t m = 16;                ///< M of the paper: links per vector and level; 2 to 256
  std::uint32_t ef_construction = 200; ///< size of the candidate list while inserting; 1 to 10,000
  std::uint32_t ef = 64; ///< size of the candidate list of a search, at least the number of hits wanted; 1 to
                         ///< 10,000
  std::size_t scan_below = 2'000; ///< with at most so many candidate vectors after filtering, compare all
                                  ///< of them exactly
  double rebuild_at = 0.5; ///< share of tombstones in the graph at which it is rebuilt; above 0, up to 1
  std::uint64_t seed = 1;  ///< of the random levels of the graph
  bool unrelated_is_zero = false; ///< the model is known to give unrelated texts a cosine of about 0
  /// Calls part(0) to part(count - 1), on up to `threads` threads. Null: the index calls them itself.
  void (*share_work)(std::size_t threads, std::size_t count,
                     const std::function<void(std::size_t)>& part) = nullptr;
  std::size_t threads = 1;
};

/// errc::invalid_argument, with a sentence that names the setting.
result<void> check(const vector_settings& settings);
/// Whether a vector, in its stored form (cosine: of length 1), can be compared with others.
bool admissible(std::span<const float> v, const vector_settings& settings);

struct vector_hit {
  doc_id doc = 0;
  double score = 0;          ///< larger is nearer: cosine, inner product, or 1 / (1 + squared distance)
  std::uint32_t passage = 0; ///< number of the document's nearest vector
};

struct search_effort {
  std::optional<std::uint32_t> ef = {}; ///< in place of that of the settings
  bool estimates = false;               ///< the scores may be those of int8, but the last one is not too low
};

/// Orders documents of equal score by their keys; by doc_id when the function is null.
struct vector_tie_break {
  std::string_view (*key_of)(const void* keys, doc_id d) = nullptr;
  const void* keys = nullptr;
};

/// Threads may call const member functions at the same time.
class vector_index {
public:
  /// Precondition: check(settings) succeeds. The keys that `ties` refers to must outlive the index, and the
  /// key of a document must not change while the index has its vectors.
  explicit vector_index(const vector_settings& settings, vector_tie_break ties = {});
  vector_index(vector_index&&) noexcept;
  vector_index& operator=(vector_index&&) noexcept;
  ~vector_index();

  /// Inserts or replaces the vectors of a document. `vectors` holds at least one and at most passages_max
  /// vectors, one after the other. They can be found immediately: searches compare vectors that are not in
  /// the graph yet one by one. errc::invalid_argument, with nothing changed: a wrong number of floats, a
  /// float that is not finite or above vector_float_max, or (cosine) a vector of length 0.
  ///
  /// `stored`, unless it is empty, ends with the same floats, as encode_vectors() makes it. The index then
  /// shares these bytes until the document is replaced or erased, and keeps no copy.
  result<void> put(doc_id d, std::span<const float> vectors, const blob& stored = {});
  /// Gives a document, such as a loaded one, bytes to share in place of a copy. Precondition: `stored` is as
  /// for put(), with the vectors that the document has. False: it is too short for that.
  bool share(doc_id d, const blob& stored);
  void erase(doc_id d);
  /// Background work: inserts up to `count` waiting vectors for each thread into the graph, or copies `count`
  /// during a rebuild. Returns whether more work is left.
  bool link_some(std::size_t count);
  /// Vectors that are not in the graph yet.
  std::size_t waiting() const;

  /// The k best documents by their nearest passage, best first. `within` restricts the search to a set of
  /// documents; the result has fewer than k hits only when fewer documents exist. errc::invalid_argument as
  /// for put(). `pacing` is for exact comparisons; a walk through the graph is not interrupted. `walk`: null
  /// takes new memory.
  result<std::vector<vector_hit>> search(std::span<const float> query, std::size_t k,
                                         const doc_set* within = nullptr, pace pacing = {},
                                         graph_walk* walk = nullptr, search_effort effort = {}) const;
  /// The same result computed exactly, by comparing every vector.
  result<std::vector<vector_hit>> search_exactly(std::span<const float> query, std::size_t k,
                                                 const doc_set* within = nullptr, pace pacing = {}) const;

  /// Prepares a query for the functions below. Precondition: search() accepts it.
  vector_probe probe(std::span<const float> query) const;
  /// The least and the most that each of these documents may score, by int8; infinite where that is not
  /// known. The memory reads of a few dozen overlap. Precondition, here and below: it contains them.
  std::vector<std::pair<double, double>> score_bounds(const vector_probe& query, std::span<const doc_id> docs,
                                                      pace pacing) const;
  /// The exact score. Passages below `least` need not be read.
  vector_hit compare(const vector_probe& query, doc_id d, double least) const;
  /// The exact score of each passage.
  std::vector<double> scores_of(const vector_probe& query, doc_id d) const;
  /// The documents of `among` that score at least `least`.
  doc_set all_similar(const vector_probe& query, double least, const doc_set& among, pace pacing) const;
  /// Some of those, and not many more than `most`: `found` and what the graph joins to it by similar vectors.
  doc_set more_similar(const vector_probe& query, double least, const doc_set& among, doc_set found,
                       std::size_t most, pace pacing) const;

  /// A hidden document keeps its id and its vectors but is excluded from results and counts.
  void hide(doc_id d);
  void show(doc_id d);
  /// Whether the document, hidden or not, has exactly these vectors (cosine: after normalisation). False
  /// while it lacks its floats.
  bool holds(doc_id d, std::span<const float> vectors) const;
  /// The stored vectors of a document (cosine: of length 1), hidden or not; empty when it has none.
  std::vector<float> vectors_of(doc_id d) const;

  bool contains(doc_id d) const;
  /// The documents for which contains() is true.
  const doc_set& contained() const;
  std::uint64_t documents() const;
  std::uint64_t vectors() const;
  /// Grows with each put().
  std::uint64_t puts() const;
  /// Without the floats that are shared.
  std::uint64_t memory_bytes() const;
  const vector_settings& settings() const;

  /// Writes graph, vectors and documents, including hidden ones, to a file: under a temporary name, synced,
  /// then renamed. Shared floats are left out: after loading, int8 stands for them until share().
  result<void> save(file_system& disk, const std::string& path) const;
  /// errc::not_found; errc::corrupt: not a valid index file; errc::foreign: saved with another dimension,
  /// metric, m or ef_construction. Documents that were hidden are shown again.
  static result<vector_index> load(file_system& disk, const std::string& path,
                                   const vector_settings& settings, vector_tie_break ties = {});

  /// save() and load() as part of a larger file. `renamed` maps documents to new ids: element i is the new id
  /// of the i-th smallest saved id. Empty: ids stay as they are. errc::corrupt unless it has exactly one
  /// distinct id for each document. With the dimension 0 it takes dimension and metric from the file.
  void write(block_writer& out) const;
  static result<vector_index> read(block_reader& in, vector_settings settings, vector_tie_break ties = {},
                                   std::span<const doc_id> renamed = {});

private:
  struct impl;
  explicit vector_index(std::unique_ptr<impl> parts);
  std::experimental::propagate_const<std::unique_ptr<impl>> impl_;
};

} // namespace troupe::search
