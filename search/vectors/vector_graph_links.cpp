// How a new vector gets its links: Algorithm 1 of the paper, with the choice of Algorithm 4. Algorithm 4
// makes no link to a vector that is nearer to another neighbour, because a search reaches it through that
// neighbour. Algorithm 4 alone loses vectors: similar vectors link only to each other, and the vectors around
// a central one link only to the central one. Three more rules keep every vector within reach.
//
// Rule 1: a vector begins with a few links at least, chosen or not.
//
// Rule 2: a link that is left out of a full list is passed on to the neighbour because of which it was left
// out. So the way that led over it still exists, and each step of it comes nearer.
//
// Rule 3: on each level every vector but the first has a parent, an older vector near it, and the links
// between the two stay. They form a tree, so each vector can be reached from every other.
//
// For the inner product there is a fourth, because the best answers to a query are not the vectors near it.
//
// Rule 4: a vector also links to the best answers to itself as a query. Queries of a similar direction find
// them over it. (Morozov and Babenko, "Non-metric Similarity Graphs for Maximum Inner Product Search", 2018,
// use such links alone.)

#include "base/fingerprint.hpp"
#include "search/vectors/vector_graph_impl.hpp"

#include <cmath>

namespace troupe::search {

namespace {

/// Links that adding one link may pass on; two on average.
constexpr std::size_t passed_on_max = 64;

/// Squared distance below which two vectors differ by less than 20 bits of precision. A float has 24, so from
/// elsewhere their distances are hardly different.
float alike_below(std::span<const float> v) {
  return static_cast<float>(std::ldexp(squared_length(v), -40));
}

} // namespace

/// Derived from the id, so that a graph read from a file grows like the one that was saved.
std::uint32_t vector_graph::impl::draw_levels(std::uint32_t id) const {
  fingerprint print;
  print.number(settings.seed);
  print.number(id);
  auto share = (static_cast<double>(print.value() >> 11) + 1) / 9007199254740992.0; // above 0, up to 1
  auto levels = -std::log(share) / std::log(static_cast<double>(settings.m));
  return std::min(levels_max, static_cast<std::uint32_t>(levels));
}

vector_graph::insertion vector_graph::prepare(std::vector<float> v, std::uint32_t ahead) const {
  const auto& i = *impl_;
  const auto levels = i.draw_levels(size() + ahead);
  insertion out{vector_probe{std::move(v)}, size(), std::vector<std::vector<neighbour>>(levels + 1)};
  if (size() == 0) return out;
  graph_walk walk;
  const impl::target to{out.probe, impl::to_vector}, as_query{out.probe, i.settings.distance};
  auto start = i.descend(to, levels, walk);
  for (auto level = std::min(levels, i.levels_of(i.entry)) + 1; level-- > 0;
       start = out.near[level].front()) {
    i.explore(to, start, level, std::max(i.settings.ef_construction, i.settings.m), {}, impl::no_limit, walk,
              out.near[level]);
    i.shorten(out.near[level], to.metric, 1 + i.settings.m / 2);
  }
  if (as_query.metric != vector_metric::inner_product) return out;
  i.explore(as_query, i.descend(as_query, 0, walk), 0, i.settings.ef_construction, {}, impl::no_limit, walk,
            out.answers);
  i.shorten(out.answers, as_query.metric, 0);
  return out;
}

/// Leaves the choice of Algorithm 4, and so many of the nearest vectors, for rules 1 and 3.
void vector_graph::impl::shorten(std::vector<neighbour>& found, vector_metric metric,
                                 std::size_t nearest) const {
  std::vector<neighbour> chosen;
  choose(found, metric, chosen);
  found.resize(std::min(found.size(), nearest));
  for (const auto& each : chosen)
    if (found.empty() || found.back() < each) found.push_back(each);
}

std::uint32_t vector_graph::add(const stored_vector& v) {
  return add(v, prepare(v.numbers(impl_->settings.dimension)), {});
}

std::uint32_t vector_graph::add(const stored_vector& v, insertion prepared, const id_filter& stands_for) {
  auto& i = *impl_;
  auto& near = prepared.near;
  const auto levels = static_cast<std::uint32_t>(near.size() - 1);
  // Those that were added meanwhile.
  for (auto other = prepared.known; other < size(); ++other) {
    const auto offer = [&](std::vector<neighbour>& to, vector_metric metric) {
      const neighbour next{i.distance({prepared.probe, metric}, other), other};
      to.insert(std::upper_bound(to.begin(), to.end(), next), next);
    };
    for (std::uint32_t level = 0; level <= std::min(levels, i.levels_of(other)); ++level)
      offer(near[level], impl::to_vector);
    if (i.settings.distance == vector_metric::inner_product) offer(prepared.answers, i.settings.distance);
  }
  const auto alike = alike_below(prepared.probe.numbers());
  for (auto each = near[0].begin(); each != near[0].end() && each->distance <= alike; ++each)
    if (stands_for.accepts != nullptr && stands_for.accepts(stands_for.context, each->id)) return each->id;
  i.vectors.append(v);
  auto id = i.append_links(levels);
  for (std::uint32_t level = 0; level <= levels && !near[level].empty(); ++level)
    i.connect(id, prepared.probe, level, near[level]);
  i.link_answers(id, prepared.answers);
  if (id == 0 || levels > i.levels_of(i.entry)) i.entry = id;
  return id;
}

/// Links a new vector on one level. `found`: the vectors near it, nearest first.
void vector_graph::impl::connect(std::uint32_t id, const vector_probe& v, std::uint32_t level,
                                 std::vector<neighbour>& found) {
  auto find_parent = [&] {
    return std::find_if(found.begin(), found.end(),
                        [&](auto& each) { return may_be_parent(each.id, level); });
  };
  auto parent = find_parent();
  // A level has fewer children than vectors, so one that may have another child is found at last.
  for (auto ef = std::max<std::size_t>(settings.ef_construction, 2 * found.size()); parent == found.end();
       ef *= 2) {
    explore({v, to_vector}, neighbour{found.front()}, level, ef, {}, no_limit, own_walk, found);
    parent = find_parent();
  }
  std::vector<neighbour> chosen{*parent};
  choose(found, to_vector, chosen);
  for (auto each = found.begin(); each != found.end() && chosen.size() < 1 + settings.m / 4; ++each)
    if (std::find(chosen.begin(), chosen.end(), *each) == chosen.end()) chosen.push_back(*each);
  auto list = links(id, level);
  *list.parent = parent->id;
  for (auto& each : chosen)
    *list.first++ = each.id;
  for (auto& each : chosen)
    link(each.id, id, level);
}

/// Half of a list may be links to children, so that the rest can lead elsewhere.
bool vector_graph::impl::may_be_parent(std::uint32_t id, std::uint32_t level) {
  auto list = links(id, level);
  auto is_child = [&](std::uint32_t other) { return *links(other, level).parent == id; };
  return static_cast<std::size_t>(std::count_if(list.begin(), list.end(), is_child)) < list.links_max / 2;
}

/// Rule 4.
void vector_graph::impl::link_answers(std::uint32_t id, const std::vector<neighbour>& found) {
  std::vector<neighbour> chosen;
  choose(found, settings.distance, chosen);
  auto list = links(id, 0);
  for (auto& each : chosen)
    if (auto end = list.end();
        end != list.first + list.links_max && std::find(list.begin(), end, each.id) == end)
      *end = each.id;
}

/// Algorithm 4: adds vectors found, nearest first, to `chosen` until it has M.
void vector_graph::impl::choose(const std::vector<neighbour>& found, vector_metric metric,
                                std::vector<neighbour>& chosen) const {
  for (auto each = found.begin(); each != found.end() && chosen.size() < settings.m; ++each)
    if (nearer_to(*each, metric, chosen) == none) chosen.push_back(*each);
}

/// The first of the chosen vectors that is nearer to `next` than the one whose links are chosen, or is `next`
/// itself; otherwise `none`.
std::uint32_t vector_graph::impl::nearer_to(const neighbour& next, vector_metric metric,
                                            const std::vector<neighbour>& chosen) const {
  for (auto& each : chosen)
    if (each.id == next.id || vectors.estimate(metric, each.id, next.id) < next.distance) return each.id;
  return none;
}

/// Adds a link, unless Algorithm 4 prefers others in a full list.
void vector_graph::impl::link(std::uint32_t from, std::uint32_t to, std::uint32_t level) {
  passed_on.assign(1, {from, to});
  for (std::size_t n = 0; n < passed_on.size(); ++n) {
    auto [at, added] = passed_on[n];
    auto list = links(at, level);
    auto end = list.end();
    if (std::find(list.begin(), end, added) != end) continue;
    if (end == list.first + list.links_max)
      choose_again(at, added, level);
    else
      *end = added;
  }
}

/// Chooses the links of a vector whose list is full from those and the added one.
void vector_graph::impl::choose_again(std::uint32_t from, std::uint32_t added, std::uint32_t level) {
  auto list = links(from, level);
  choices.assign(1, {0, added});
  for (auto id : list) {
    vectors.prefetch_code(id);
    choices.push_back({0, id});
  }
  for (auto& each : choices)
    each.distance = vectors.estimate(to_vector, from, each.id);
  std::sort(choices.begin(), choices.end());
  auto must_stay = [&](const neighbour& each) {
    return each.id == *list.parent || *links(each.id, level).parent == from;
  };
  auto reserved = std::count_if(choices.begin(), choices.end(), must_stay);
  auto room = list.links_max - static_cast<std::size_t>(reserved);
  // Those that were kept the last time have been compared with each other.
  const std::span compared{list.first, level == 0 ? kept_links[from] : std::size_t{0}};
  std::vector<neighbour> kept, kept_newly;
  for (auto& each : choices) {
    const bool is_new = std::ranges::find(compared, each.id) == compared.end();
    if (!must_stay(each)) {
      auto nearer = nearer_to(each, to_vector, is_new ? kept : kept_newly);
      if (nearer != none && passed_on.size() < passed_on_max) passed_on.emplace_back(nearer, each.id);
      if (nearer != none || room == 0) continue;
      --room;
    }
    kept.push_back(each);
    if (is_new) kept_newly.push_back(each);
  }
  if (level == 0) kept_links[from] = static_cast<std::uint16_t>(kept.size());
  std::fill_n(list.first, list.links_max, none);
  for (auto& each : kept)
    *list.first++ = each.id;
}

} // namespace troupe::search
