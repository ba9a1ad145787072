#include "search/vectors/vector_graph.hpp"

#include "base/assert.hpp"
#include "search/vectors/vector_graph_impl.hpp"

#include <cmath>

namespace troupe::search {

namespace {

/// A walk mostly waits for memory. So each comparison prefetches a later vector, and the last comparisons of
/// a step wait until the links of the next step are known.
constexpr std::size_t prefetch_distance = 2, held_back = 4;

constexpr auto farther = [](const vector_graph::neighbour& a, const vector_graph::neighbour& b) {
  return b < a;
};

} // namespace

void graph_walk::reset(std::uint32_t size) {
  for (auto id : ids_)
    words_[id / 64] = 0;
  ids_.clear();
  if (words_.size() * 64 < size) words_.resize(std::max<std::size_t>(size / 64 + 1, words_.size() * 2));
}

bool graph_walk::see(std::uint32_t id) {
  auto bit = std::uint64_t{1} << id % 64;
  if ((words_[id / 64] & bit) != 0) return false;
  words_[id / 64] |= bit;
  ids_.push_back(id);
  return true;
}

std::uint64_t graph_walk::memory_bytes() const {
  return words_.capacity() * sizeof words_[0] + ids_.capacity() * sizeof ids_[0];
}

vector_graph::impl::impl(const vector_settings& s)
    : settings(s), vectors(s.dimension), ground(1 + 1 + 2 * std::size_t{s.m}) {}

vector_graph::vector_graph(const vector_settings& settings) : impl_(std::make_unique<impl>(settings)) {}
vector_graph::vector_graph(vector_graph&&) noexcept = default;
vector_graph& vector_graph::operator=(vector_graph&&) noexcept = default;
vector_graph::~vector_graph() = default;

std::uint32_t vector_graph::size() const {
  return impl_->vectors.size();
}

const vector_store& vector_graph::vectors() const {
  return impl_->vectors;
}

std::span<const std::uint32_t> vector_graph::links_of(std::uint32_t id) const {
  const auto list = impl_->links(id, 0);
  return {list.begin(), list.end()};
}

void vector_graph::replace(std::uint32_t id, stored_vector v) {
  impl_->vectors.replace(id, std::move(v));
}

/// Number of levels above 0 on which the vector exists.
std::uint32_t vector_graph::impl::levels_of(std::uint32_t id) const {
  auto at = ground[id][0];
  return at == none ? 0 : upper[at];
}

/// Valid until the next append_links().
vector_graph::impl::link_list vector_graph::impl::links(std::uint32_t id, std::uint32_t level) {
  auto record = ground[id];
  if (level == 0) return {record + 1, record + 2, 2 * std::size_t{settings.m}};
  auto list = upper.data() + record[0] + 1 + (level - 1) * std::size_t{settings.m + 1};
  return {list, list + 1, settings.m};
}

vector_graph::impl::const_link_list vector_graph::impl::links(std::uint32_t id, std::uint32_t level) const {
  const auto list = const_cast<impl*>(this)->links(id, level);
  return {list.parent, list.first, list.links_max};
}

/// Appends empty lists for the newest of `vectors`, and returns its id.
std::uint32_t vector_graph::impl::append_links(std::uint32_t levels) {
  TROUPE_ASSERT(vectors.size() <= size_max, "ids have 32 bits");
  auto record = ground.append();
  record[0] = none;
  kept_links.push_back(0);
  if (levels != 0) {
    TROUPE_ASSERT(upper.size() < none - levels * (settings.m + 1) - 1, "positions have 32 bits");
    record[0] = static_cast<std::uint32_t>(upper.size());
    upper.push_back(levels);
    upper.resize(upper.size() + levels * std::size_t{settings.m + 1});
  }
  auto id = vectors.size() - 1;
  for (std::uint32_t level = 0; level <= levels; ++level) {
    auto list = links(id, level);
    *list.parent = none;
    std::fill_n(list.first, list.links_max, none);
  }
  return id;
}

float vector_graph::impl::distance(const target& to, std::uint32_t id, std::uint32_t next) const {
  return to.is_exact ? vectors.distance(to.metric, to.probe.floats(), id)
                     : vectors.estimate(to.metric, to.probe, id, next);
}

/// Greedy search from the highest level down to the one above `level`; returns where to search `level`.
vector_graph::neighbour vector_graph::impl::descend(const target& to, std::uint32_t level,
                                                    graph_walk& walk) const {
  std::vector<neighbour> nearest{{distance(to, entry), entry}};
  for (auto above = levels_of(entry); above > level; --above)
    explore(to, nearest.front(), above, 1, {}, no_limit, walk, nearest);
  return nearest.front();
}

/// Algorithm 2 of the paper, on one level: vector_graph::search() explains the arguments.
bool vector_graph::impl::explore(const target& to, neighbour start, std::uint32_t level, std::size_t ef,
                                 const id_filter& filter, std::size_t work_max, graph_walk& walk,
                                 std::vector<neighbour>& found) const {
  auto& candidates = walk.candidates;
  auto& unvisited = walk.unvisited;
  found.clear();
  ef = std::min<std::size_t>(ef, vectors.size());
  found.reserve(ef + 1);
  walk.reset(vectors.size());
  // A heap with the nearest on top: vectors whose links are still to be read, accepted by the filter or not.
  candidates.clear();
  std::size_t work = 0;
  // `found` is a heap with the farthest on top.
  auto consider = [&](const neighbour& next) {
    if (found.size() == ef && next.distance >= found.front().distance) return;
    __builtin_prefetch(ground[next.id]);
    __builtin_prefetch(ground[next.id] + 16);
    candidates.push_back(next);
    std::push_heap(candidates.begin(), candidates.end(), farther);
    if (filter.accepts != nullptr && !filter.accepts(filter.context, next.id)) return;
    found.push_back(next);
    std::push_heap(found.begin(), found.end());
    if (found.size() <= ef) return;
    std::pop_heap(found.begin(), found.end());
    found.pop_back();
  };
  walk.see(start.id);
  consider(start);
  const auto has_candidate = [&] {
    return !candidates.empty() &&
           (found.size() < ef || candidates.front().distance <= found.front().distance);
  };
  for (unvisited.clear(); has_candidate() || !unvisited.empty();) {
    auto due = unvisited.size();
    if (has_candidate()) {
      if (work > work_max) return false;
      std::pop_heap(candidates.begin(), candidates.end(), farther);
      for (auto id : links(candidates.back().id, level)) {
        if (!walk.see(id)) continue;
        vectors.prefetch_code(id);
        unvisited.push_back({0, id});
      }
      candidates.pop_back();
      due = unvisited.size() - std::min(unvisited.size(), held_back);
    }
    work += due;
    for (std::size_t i = 0; i < due; ++i)
      unvisited[i].distance =
          distance(to, unvisited[i].id, unvisited[std::min(i + prefetch_distance, unvisited.size() - 1)].id);
    std::for_each_n(unvisited.begin(), due, consider);
    unvisited.erase(unvisited.begin(), unvisited.begin() + static_cast<std::ptrdiff_t>(due));
  }
  std::sort_heap(found.begin(), found.end());
  return true;
}

/// Replaces estimates by distances. Returns false if the estimates were too rough to choose by, as when all
/// that was found is about equally far: if their errors are large beside the range of the farther half.
bool vector_graph::impl::rescore(const target& to, const sufficiency& suffices,
                                 std::vector<neighbour>& found) const {
  if (found.empty()) return true;
  const auto range = found.back().distance - found[(found.size() - 1) / 2].distance;
  bool has_enough = false;
  auto farthest = -std::numeric_limits<float>::infinity(); // of those that suffice
  for (auto& each : found) {
    if (has_enough && vectors.least_distance(to.metric, to.probe, each.id) > farthest) {
      each.id = none;
      continue;
    }
    if (&each != &found.back()) vectors.prefetch_floats((&each)[1].id);
    const auto exact = vectors.distance(to.metric, to.probe.floats(), each.id);
    if (2 * std::abs(exact - std::exchange(each.distance, exact)) > range) return false;
    if (!suffices || has_enough) continue;
    farthest = std::max(farthest, exact);
    has_enough = suffices(each.id);
  }
  std::erase_if(found, [](const neighbour& each) { return each.id == none; });
  std::sort(found.begin(), found.end());
  return true;
}

bool vector_graph::search(const vector_probe& query, std::size_t ef, const id_filter& filter,
                          std::size_t work_max, graph_walk& walk, std::vector<neighbour>& found,
                          const sufficiency& suffices, bool estimates) const {
  found.clear();
  if (size() == 0 || ef == 0) return true;
  impl::target to{query, impl_->settings.distance};
  auto explore = [&] {
    return impl_->explore(to, impl_->descend(to, 0, walk), 0, ef, filter, work_max, walk, found);
  };
  if (!explore()) return false;
  std::vector<neighbour> sample;
  if (estimates && !found.empty()) sample = {found.front(), found[found.size() / 2], found.back()};
  if (estimates ? impl_->rescore(to, {}, sample) : impl_->rescore(to, suffices, found)) return true;
  to.is_exact = true;
  return explore();
}

std::uint64_t vector_graph::memory_bytes() const {
  return sizeof(impl) + impl_->vectors.memory_bytes() + impl_->ground.memory_bytes() +
         impl_->upper.capacity() * sizeof(std::uint32_t) +
         impl_->kept_links.capacity() * sizeof(std::uint16_t) + impl_->own_walk.memory_bytes();
}

} // namespace troupe::search
