#include "search/vectors/vector_index_impl.hpp"

#include <algorithm>
#include <limits>
#include <set>

namespace troupe::search {

namespace {

constexpr auto below_all_scores = -std::numeric_limits<double>::infinity();

/// Orders hits best first.
class better {
public:
  explicit better(vector_tie_break ties) : ties_(ties) {}

  bool operator()(const vector_hit& a, const vector_hit& b) const {
    if (a.score != b.score) return a.score > b.score;
    if (ties_.key_of == nullptr || a.doc == b.doc) return a.doc < b.doc;
    return ties_.key_of(ties_.keys, a.doc) < ties_.key_of(ties_.keys, b.doc);
  }

private:
  vector_tie_break ties_;
};

/// Keeps one hit per document, its best passage, and of these the k best.
void keep_best(std::vector<vector_hit>& hits, std::size_t k, vector_tie_break ties) {
  std::sort(hits.begin(), hits.end(), [](const vector_hit& a, const vector_hit& b) {
    if (a.doc != b.doc) return a.doc < b.doc;
    return a.score != b.score ? a.score > b.score : a.passage < b.passage;
  });
  auto same = [](const vector_hit& a, const vector_hit& b) { return a.doc == b.doc; };
  hits.erase(std::unique(hits.begin(), hits.end(), same), hits.end());
  auto kept = std::min(k, hits.size());
  std::partial_sort(hits.begin(), hits.begin() + static_cast<std::ptrdiff_t>(kept), hits.end(), better{ties});
  hits.resize(kept);
}

} // namespace

double vector_index::impl::score(float d) const {
  if (settings.distance == vector_metric::l2) return 1 / (1 + static_cast<double>(d));
  if (settings.distance == vector_metric::inner_product) return -static_cast<double>(d);
  return std::max(-1.0, 1 - static_cast<double>(d) / 2); // of the squared distance between unit vectors
}

/// Passages may be left out if their score is below `least`; the hit's score is below_all_scores if all are.
vector_hit vector_index::impl::nearest_passage(const vector_probe& query, doc_id d, double least,
                                               bool waiting_only) const {
  vector_hit best{d, below_all_scores, 0};
  auto compare = [&](std::uint32_t passage, scaled_floats v) {
    auto s = score(distance(query.floats(), v, floats));
    if (s > best.score || (s == best.score && passage < best.passage)) best = {d, s, passage};
  };
  auto is_too_far = [&](std::uint32_t m) {
    if (least == below_all_scores || places.own_vector_of(m) != nullptr) return false;
    return score(places.graph().vectors().least_distance(settings.distance, query, places.id_of(m))) < least;
  };
  auto& state = docs[d];
  for (auto m = waiting_only ? vector_places::none : state.last; m != vector_places::none;
       m = places.at(m).next)
    if (!is_too_far(m)) compare(places.at(m).passage, places.vector_of(m).floats());
  for (auto passage = state.linked; passage < state.passages; ++passage)
    compare(passage, waiting_of(state).vectors[passage].loaded().floats());
  return best;
}

/// The least and the most that a document may score, by int8.
std::pair<double, double> vector_index::impl::score_bounds(const vector_probe& query, doc_id d, pace pacing,
                                                           std::uint32_t next) const {
  const auto& state = docs[d];
  pacing.spend(state.passages * (20 + floats / 4));
  std::pair bounds{below_all_scores, state.linked < state.passages ? -below_all_scores : below_all_scores};
  for (auto m = state.last; m != vector_places::none; m = places.at(m).next) {
    if (places.own_vector_of(m) != nullptr) return {bounds.first, -below_all_scores};
    const auto [near, far] =
        places.graph().vectors().distance_bounds(settings.distance, query, places.id_of(m), next);
    bounds = {std::max(bounds.first, score(far)), std::max(bounds.second, score(near))};
  }
  return bounds;
}

bool vector_index::impl::is_similar(const vector_probe& query, doc_id d, double least, pace pacing) const {
  const auto [low, high] = score_bounds(query, d, pacing);
  return low >= least || (high >= least && nearest_passage(query, d, least, false).score >= least);
}

std::vector<vector_hit> vector_index::impl::scan(const vector_probe& query, std::size_t k,
                                                 const doc_set& among, pace pacing) const {
  std::vector<vector_hit> hits; // a heap with the worst hit on top
  hits.reserve(k + 1);
  better before{ties};
  among.each([&](doc_id d) {
    pacing.spend(docs[d].passages * (20 + floats / 4));
    auto hit = nearest_passage(query, d, hits.size() == k ? hits.front().score : below_all_scores, false);
    if (hits.size() == k && !before(hit, hits.front())) return;
    hits.push_back(hit);
    std::push_heap(hits.begin(), hits.end(), before);
    if (hits.size() <= k) return;
    std::pop_heap(hits.begin(), hits.end(), before);
    hits.pop_back();
  });
  std::sort_heap(hits.begin(), hits.end(), before);
  return hits;
}

/// Adds the documents that have a vector of the graph. Of those with equal scores the first k are enough.
void vector_index::impl::add_hits(const vector_probe& query, const vector_graph::neighbour& found,
                                  std::size_t k, const doc_set& among, std::vector<vector_hit>& hits) const {
  auto equal = score(found.distance);
  auto before = no_doc;
  places.each_member(found.id, [&](const vector_places::member& m, const stored_vector* own) {
    if (!among.contains(m.doc)) return true;
    hits.push_back({m.doc,
                    own == nullptr ? equal : score(distance(query.floats(), own->loaded().floats(), floats)),
                    m.passage});
    if (own == nullptr && m.doc != std::exchange(before, m.doc)) --k;
    return k != 0;
  });
}

/// Searches the graph and doubles ef until k documents are found. Returns false when comparing all of `among`
/// exactly is cheaper.
bool vector_index::impl::search_graph(const vector_probe& query, std::size_t k, search_effort effort,
                                      const doc_set& among, graph_walk& walk, pace pacing,
                                      std::vector<vector_hit>& hits) const {
  // Estimate the number of candidate vectors from the average number of vectors per document; an estimate is
  // good enough to choose between graph and scan.
  auto per_doc = vectors_per_doc();
  auto candidates = static_cast<double>(among.size()) * per_doc;
  auto share = std::min(1.0, candidates / static_cast<double>(places.members() + places.unused() + waiting));
  struct filter_context {
    const doc_set& among;
    const vector_places& places;
  } context{among, places};
  auto accepts = [](const void* c, std::uint32_t id) {
    auto& of = *static_cast<const filter_context*>(c);
    auto accepted = false;
    of.places.each_member(id, [&](const vector_places::member& m, const stored_vector*) {
      accepted = of.among.contains(m.doc);
      return !accepted;
    });
    return accepted;
  };
  auto everyone = places.unused() == 0 && among.size() == known_docs;
  std::vector<vector_hit> certain;
  for (auto& entry : queue)
    if (among.contains(entry.doc))
      certain.push_back(nearest_passage(query, entry.doc, below_all_scores, true));
  // The graph may miss an exact match; a query with the vector of a stored value must find that value.
  if (auto equal = places.find(query.numbers()); equal != vector_places::none)
    add_hits(query, {distance(query.floats(), query.floats(), floats), equal}, k, among, certain);
  std::vector<vector_graph::neighbour> found;
  auto wanted = static_cast<std::size_t>(static_cast<double>(k) * per_doc);
  // The walk goes by int8. Without spare candidates the last hits are often wrong, and pages overlap.
  if (!effort.ef && !effort.estimates) wanted = std::max(wanted, k + k / 2);
  for (auto ef = std::max<std::size_t>(effort.ef.value_or(settings.ef), wanted);; ef *= 2) {
    // Expected number of comparisons until `ef` accepted vectors are found.
    const auto comparisons = static_cast<double>(ef) * settings.m / share;
    if (comparisons > candidates) return false;
    pacing.spend(static_cast<std::size_t>(comparisons) *
                 (20 + floats / 4)); // before, since a walk cannot pause
    vector_graph::id_filter filter;
    if (!everyone) filter = {accepts, &context};
    std::set<doc_id> seen;
    const auto suffices = [&](std::uint32_t id) {
      places.each_member(id, [&](const vector_places::member& m, const stored_vector* own) {
        if (own == nullptr && among.contains(m.doc)) seen.insert(m.doc);
        return seen.size() < k;
      });
      return seen.size() >= k;
    };
    if (!places.graph().search(query, ef, filter, static_cast<std::size_t>(candidates), walk, found,
                               k < ef ? std::ref(suffices) : vector_graph::sufficiency{}, effort.estimates))
      return false;
    hits = certain;
    for (auto& each : found)
      add_hits(query, each, k, among, hits);
    keep_best(hits, k, ties);
    if (hits.size() == k) return true;
  }
}

result<std::vector<vector_hit>> vector_index::search(std::span<const float> query, std::size_t k,
                                                     const doc_set* within, pace pacing, graph_walk* walk,
                                                     search_effort effort) const {
  auto q = impl_->prepared(query, 1);
  if (!q) return q.error();
  auto narrowed = within == nullptr ? doc_set{} : impl_->shown.among(within);
  auto& among = within == nullptr ? impl_->shown : narrowed;
  k = std::min(k, among.size());
  std::vector<vector_hit> hits;
  if (k == 0) return hits;
  const vector_probe probe{std::move(*q)};
  auto few = static_cast<double>(among.size()) * impl_->vectors_per_doc() <=
             static_cast<double>(impl_->settings.scan_below);
  graph_walk own;
  if (few || !impl_->search_graph(probe, k, effort, among, walk ? *walk : own, pacing, hits))
    return impl_->scan(probe, k, among, pacing);
  if (auto& last = hits.back(); effort.estimates)
    last.score = std::max(last.score, compare(probe, last.doc, last.score).score);
  return hits;
}

result<std::vector<vector_hit>> vector_index::search_exactly(std::span<const float> query, std::size_t k,
                                                             const doc_set* within, pace pacing) const {
  auto q = impl_->prepared(query, 1);
  if (!q) return q.error();
  const auto among = impl_->shown.among(within);
  k = std::min(k, among.size());
  if (k == 0) return std::vector<vector_hit>{};
  return impl_->scan(vector_probe{std::move(*q)}, k, among, pacing);
}

vector_probe vector_index::probe(std::span<const float> query) const {
  return vector_probe{impl_->prepared(query, 1).value()};
}

std::vector<std::pair<double, double>>
vector_index::score_bounds(const vector_probe& query, std::span<const doc_id> docs, pace pacing) const {
  const auto& places = impl_->places;
  std::vector<std::uint32_t> ids(docs.size() + 1);
  for (std::size_t i = 0; i < docs.size(); ++i)
    if (const auto m = impl_->docs[docs[i]].last; m != vector_places::none)
      places.graph().vectors().prefetch_code(ids[i] = places.id_of(m), 1);
  std::vector<std::pair<double, double>> bounds(docs.size());
  for (std::size_t i = 0; i < docs.size(); ++i)
    bounds[i] = impl_->score_bounds(query, docs[i], pacing, ids[i + 1]);
  return bounds;
}

vector_hit vector_index::compare(const vector_probe& query, doc_id d, double least) const {
  return impl_->nearest_passage(query, d, least, false);
}

std::vector<double> vector_index::scores_of(const vector_probe& query, doc_id d) const {
  std::vector<double> scores(impl_->docs[d].passages);
  impl_->each_vector(d, [&](std::uint32_t passage, scaled_floats v) {
    scores[passage] = impl_->score(impl_->distance(query.floats(), v, impl_->floats));
  });
  return scores;
}

doc_set vector_index::all_similar(const vector_probe& query, double least, const doc_set& among,
                                  pace pacing) const {
  doc_set found;
  among.each([&](doc_id d) {
    if (impl_->is_similar(query, d, least, pacing)) found.insert(d);
  });
  return found;
}

doc_set vector_index::more_similar(const vector_probe& query, double least, const doc_set& among,
                                   doc_set found, std::size_t most, pace pacing) const {
  const auto& places = impl_->places;
  const auto& graph = places.graph();
  graph_walk walk;
  walk.reset(graph.size());
  std::vector<std::uint32_t> similar,
      unseen; // also outside of `among`, because the way may lead through them
  const auto reach = [&](std::uint32_t id) {
    if (!walk.see(id)) return;
    graph.vectors().prefetch_code(id);
    unseen.push_back(id);
  };
  found.each([&](doc_id d) {
    for (auto m = impl_->docs[d].last; m != vector_places::none; m = places.at(m).next)
      reach(places.id_of(m));
  });
  // It gives up when many vectors in a row were too far.
  for (std::size_t next = 0, misses = 0; misses < most / 4; ++next) {
    misses += unseen.size();
    pacing.spend(100 + unseen.size() * (20 + impl_->floats / 4));
    for (std::size_t i = 0; i < unseen.size(); ++i) {
      const auto id = unseen[i], after = unseen[std::min(i + 1, unseen.size() - 1)];
      const auto [near, far] = graph.vectors().distance_bounds(impl_->settings.distance, query, id, after);
      if (impl_->score(near) < least) continue;
      const bool is_certain = impl_->score(far) >= least;
      similar.push_back(id);
      misses = 0;
      places.each_member(id, [&](const vector_places::member& m, const stored_vector* own) {
        if (among.contains(m.doc) &&
            ((is_certain && own == nullptr) || impl_->is_similar(query, m.doc, least, pacing)))
          found.insert(m.doc);
        return found.size() < most;
      });
    }
    unseen.clear();
    if (next == std::min(similar.size(), most) || found.size() >= most) break;
    std::ranges::for_each(graph.links_of(similar[next]), reach);
  }
  return found;
}

} // namespace troupe::search
