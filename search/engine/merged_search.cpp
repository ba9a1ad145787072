#include "search/engine/merged_search.hpp"

#include "command/check_search.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/engine/merged_counts.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <set>

namespace troupe::search {

namespace {

/// The best similarity and the last one that is fused, of those of all engines.
std::pair<double, double> similarity_range(std::vector<double> scores) {
  if (scores.empty()) return {0, 0};
  const auto last =
      scores.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(scores.size(), fusion_depth) - 1);
  std::nth_element(scores.begin(), last, scores.end(), std::greater{});
  return {*std::max_element(scores.begin(), last + 1), *last};
}

/// What is near has to be judged among all values: the nearest of a collection may all be far.
double least_relevant_similarity(std::span<const merged_search::source> sources, workspace& space) {
  std::vector<double> scores;
  for (const auto& one : sources) {
    search_request nearest;
    nearest.mode = search_mode::semantic;
    nearest.vector = one.request.vector;
    nearest.prefix = one.request.prefix;
    nearest.limit = fusion_depth;
    nearest.values = nearest.highlights = false;
    for (const auto& hit : one.index->search(nearest, one.readable_keys(), &space).hits)
      scores.push_back(hit.score);
  }
  const auto [best, last] = similarity_range(std::move(scores));
  return (best + last) / 2;
}

} // namespace

struct merged_search::state {
  using ranked = engine::impl::ranked;
  /// The search in one engine.
  struct part {
    part(const source& from, workspace& space)
        : index(*from.index->impl_), plan(index, from.request, from.readable_keys(), space) {}

    const engine::impl& index;
    engine::impl::plan plan;
    std::vector<ranked> hits;
    std::size_t next = 0; ///< the first of them that is not merged yet
    std::vector<search_correction> corrections;
  };

  const search_request& request;
  std::span<source> sources;
  workspace& space;
  std::deque<part> parts = {};
  bool same_keys = true; ///< all engines break ties alike

  std::size_t depth() const { return std::size_t{request.offset} + request.limit; }
  bool fuses() const { return request.mode == search_mode::hybrid && request.sort.empty(); }
  bool may_fill() const {
    return request.mode != search_mode::semantic && request.syntax == search_syntax::plain &&
           !asks_for_all(request);
  }

  void prepare_requests();
  std::optional<search_result> parse(std::uint32_t fill);
  bool finds_at_least(std::uint64_t count) const;
  search_result rank();
  void fuse();
  bool precedes(const part& a, const part& b) const;
  void merge(search_result& out);
};

void merged_search::state::prepare_requests() {
  const bool wants_relevant = request.mode != search_mode::text && !request.min_similarity &&
                              (request.relevant || !request.sort.empty());
  const auto least = wants_relevant ? least_relevant_similarity(sources, space) : request.min_similarity;
  for (auto& one : sources) {
    one.request.min_similarity = least;
    one.request.offset = 0;
    one.request.limit =
        static_cast<std::uint32_t>(fuses() ? std::max<std::size_t>(depth(), fusion_depth) : depth());
    for (auto& facet : one.request.facets)
      facet.limit = merged_facet_values;
  }
}

std::optional<search_result> merged_search::state::parse(std::uint32_t fill) {
  parts.clear();
  for (auto& one : sources) {
    one.request.fill = fill;
    if (auto wrong = one.index->impl_->problem_with(one.request)) return wrong;
    auto& made = parts.emplace_back(one, space);
    space.pacing().spend(10'000);
    if (auto wrong = made.index.parse(made.plan)) return wrong;
    same_keys = same_keys && made.plan.keys == parts.front().plan.keys;
  }
  return std::nullopt;
}

bool merged_search::state::finds_at_least(std::uint64_t count) const {
  for (const auto& one : parts) {
    const auto ask = one.index.text_part(one.plan, 1);
    if (one.index.text->matches_at_least(ask, count)) return true;
    count -= one.index.text->search(ask).total;
  }
  return false;
}

/// Returns all of the result but its hits and corrections.
search_result merged_search::state::rank() {
  merged_counts counts{request};
  for (auto& one : parts) {
    search_result found;
    one.hits = one.index.rank(one.plan, found);
    if (found.code != search_outcome::ok) return found;
    if (request.mode == search_mode::text) one.index.mark_all_words(one.plan, one.hits);
    one.corrections = std::move(found.corrections);
    counts.add(found, space.pacing());
  }
  return counts.sum();
}

/// As engine::impl::fused, with the scales of all engines together.
void merged_search::state::fuse() {
  std::vector<double> similarities;
  std::array<double, 2> most{}; // by is_whole
  for (const auto& one : parts)
    for (const auto& r : one.hits) {
      if (r.vector_rank != 0) similarities.push_back(r.vector_score);
      most[r.is_whole] = std::max(most[r.is_whole], r.text_score);
    }
  const auto [nearest, farthest] = similarity_range(std::move(similarities));
  for (auto& one : parts) {
    for (auto& r : one.hits)
      r.score = engine::impl::fused_score(request, r, most[r.is_whole], nearest, farthest);
    one.index.sort_hits(one.plan, one.hits);
  }
}

/// Compares the next hits of two parts.
bool merged_search::state::precedes(const part& a, const part& b) const {
  const auto& x = a.hits[a.next];
  const auto& y = b.hits[b.next];
  if (request.sort.empty()) {
    if (x.has_all_words != y.has_all_words) return x.has_all_words;
    if (request.mode == search_mode::text && a.corrections.size() != b.corrections.size())
      return a.corrections.size() < b.corrections.size();
    if (x.score != y.score) return x.score > y.score;
  }
  const auto common = same_keys ? a.plan.keys.size() : std::min(a.plan.order.size(), b.plan.order.size());
  for (std::size_t i = 0; i < common; ++i)
    if (const auto order = compare(x.order_values[i], y.order_values[i], a.plan.keys[i].descending);
        std::is_neq(order))
      return std::is_lt(order);
  return a.index.docs.at(x.doc).key < b.index.docs.at(y.doc).key;
}

/// The corrections are those with which the first hit was found.
void merged_search::state::merge(search_result& out) {
  std::vector<part*> heap;
  for (auto& one : parts)
    if (!one.hits.empty()) heap.push_back(&one);
  const auto follows = [this](const part* a, const part* b) { return precedes(*b, *a); };
  std::make_heap(heap.begin(), heap.end(), follows);
  if (!heap.empty()) out.corrections = heap.front()->corrections;
  std::set<sort_value> groups;
  auto highlight_bytes = highlight_bytes_max;
  for (std::size_t place = 0; place < depth() && !heap.empty();) {
    std::pop_heap(heap.begin(), heap.end(), follows);
    auto& from = *heap.back();
    space.pacing().spend(200);
    const auto& hit = from.hits[from.next++];
    const bool is_new = hit.group.tag == sort_value::kind::none || groups.insert(hit.group).second;
    if (is_new && place++ >= request.offset) {
      from.plan.highlight_bytes = highlight_bytes;
      from.index.present(from.plan, {&hit, 1}, out);
      highlight_bytes = from.plan.highlight_bytes;
    }
    if (from.next < from.hits.size())
      std::push_heap(heap.begin(), heap.end(), follows);
    else
      heap.pop_back();
  }
}

search_result merged_search::run(const search_request& request, std::span<source> sources, workspace& space) {
  state s{request, sources, space};
  s.prepare_requests();
  // Values with some of the words follow only if all engines together have too few with all of them.
  auto wrong = s.parse(0);
  if (const auto fill = fill_of(request); !wrong && fill > 0 && s.may_fill() && !s.finds_at_least(fill))
    wrong = s.parse(fill);
  if (wrong) return *std::move(wrong);
  auto out = s.rank();
  if (out.code != search_outcome::ok) return out;
  if (s.fuses()) s.fuse();
  s.merge(out);
  return out;
}

} // namespace troupe::search
