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

constexpr std::size_t merged_warnings_max = 16;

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
    nearest.explain = true; // the scores have the collection's boosts
    for (const auto& hit : one.index->search(nearest, one.readable_keys(), &space).hits)
      if (hit.explanation->vector_rank != 0) scores.push_back(hit.explanation->vector_score);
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
  known_elsewhere known = known_in(sources, space);
  std::deque<part> parts = {};
  bool same_keys = true; ///< all engines break ties alike
  bool has_boosts = false;

  std::size_t depth() const { return std::size_t{request.offset} + request.limit; }
  bool fuses() const { return request.mode == search_mode::hybrid && request.sort.empty(); }
  bool may_fill() const {
    return request.mode != search_mode::semantic && request.syntax == search_syntax::plain &&
           !asks_for_all(request);
  }

  std::string common_collation() const;
  void prepare_requests();
  std::optional<search_result> parse(std::uint32_t fill);
  bool finds_at_least(std::uint64_t count) const;
  search_result rank();
  void fuse();
  bool precedes(const part& a, const part& b) const;
  void merge(search_result& out);
};

known_elsewhere merged_search::known_in(std::span<const source> sources, workspace& space) {
  return [sources, &space, begins = std::optional<std::set<std::uint32_t>>{}](std::uint32_t begin) mutable {
    if (!begins) {
      std::set<std::uint32_t> found;
      for (const auto& one : sources)
        for (const auto known : one.index->known_words(one.request, one.readable_keys(), space))
          found.insert(known);
      begins = std::move(found);
    }
    return begins->contains(begin);
  };
}

/// Hits can be merged only if all engines order strings alike.
std::string merged_search::state::common_collation() const {
  if (!request.collation.empty()) return request.collation;
  std::string common;
  for (const auto& one : sources) {
    const auto& of = one.index->impl_->of;
    if (!of || of->settings.collation.empty() || of->settings.collation == common) continue;
    if (!common.empty() || !collation::of_language(of->settings.collation))
      return std::string{collation::common};
    common = of->settings.collation;
  }
  return common;
}

void merged_search::state::prepare_requests() {
  const auto alphabet = common_collation();
  const bool wants_relevant = request.mode != search_mode::text && !request.min_similarity &&
                              !request.auto_similarity && (request.relevant || !request.sort.empty());
  const auto least = wants_relevant ? least_relevant_similarity(sources, space) : request.min_similarity;
  for (auto& one : sources) {
    one.request.min_similarity = least;
    one.request.collation = alphabet;
    one.request.fill_before_filter = request.fill_before_filter || !request.fill;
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
    made.plan.elsewhere = &known;
    space.pacing().spend(10'000);
    if (auto wrong = made.index.parse(made.plan)) return wrong;
    has_boosts = has_boosts || made.plan.boosts;
    same_keys = same_keys && made.plan.keys == parts.front().plan.keys;
  }
  return std::nullopt;
}

bool merged_search::state::finds_at_least(std::uint64_t count) const {
  for (const auto& one : parts) {
    auto ask = one.plan.counted_for_fill(*one.plan.query);
    ask.hits_max = 0;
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
  auto out = counts.sum();
  for (const auto& one : parts)
    for (auto& warning : one.index.collection_warnings(one.plan, out.total == 0))
      if (out.warnings.size() < merged_warnings_max) out.warnings.push_back(std::move(warning));
  return out;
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
      r.score = one.index.boosted(one.plan, r.doc,
                                  engine::impl::fused_score(request, r, most[r.is_whole], nearest, farthest));
    one.index.sort_hits(one.plan, one.hits);
  }
}

/// Compares the next hits of two parts.
bool merged_search::state::precedes(const part& a, const part& b) const {
  const auto& x = a.hits[a.next];
  const auto& y = b.hits[b.next];
  if (x.pin != y.pin) return x.is_pinned_before(y);
  if (x.pin != 0) return a.index.docs.at(x.doc).key < b.index.docs.at(y.doc).key;
  if (request.sort.empty()) {
    if (x.has_all_words != y.has_all_words && !has_boosts) return x.has_all_words;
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
