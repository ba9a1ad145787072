#include "actors/search/search_job.hpp"

#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "command/several_searches.hpp"
#include "search/documents/selection.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/engine/catalog_vectors.hpp"
#include "search/engine/workspace.hpp"

namespace troupe {

namespace {

std::size_t cost(const search_hit& h) {
  std::size_t bytes = 256 + h.key.size() + h.value.size() + h.vectors.size();
  for (const auto& p : h.passages)
    bytes += 64 + p.field.size() + p.text.size();
  for (const auto& s : h.highlights)
    bytes += s.field.size() + s.text.size() + s.marks.size() * 8;
  for (const auto& other : h.group_hits)
    bytes += cost(other);
  return bytes;
}

/// Calls use() for a hit and those of its group, which it cuts to what one answer can hold.
template <class Use>
void each_in_group(search_hit& hit, Use use) {
  auto others = std::exchange(hit.group_hits, {});
  use(hit);
  for (auto bytes = others.empty() ? 0 : cost(hit); auto& other : others) {
    use(other);
    bytes += cost(other);
    if (bytes > limits::search_answer_bytes_max) return;
    hit.group_hits.push_back(std::move(other));
  }
}

std::size_t cost(const search_result& r) {
  std::size_t bytes = 0;
  for (const auto& hit : r.hits)
    bytes += cost(hit);
  for (const auto& facet : r.facets)
    for (const auto& one : facet.values)
      bytes += 16 + one.value.size() + one.stats.size() * sizeof(facet_range);
  return bytes;
}

search_result find_in_index(const search_job& job, search::workspace& space, const search_request& request) {
  auto out = search_in(*job.index, request, &job.readable, &space);
  out.indexed_revision = job.progress.indexed;
  out.vector_revision = job.progress.vectors_for(request, job.index->table(), job.readable);
  return out;
}

/// The hits as the request for the first page wants them; fewer if they are large.
std::vector<search_hit> shown(const search_job& job, search::workspace& space, search_request request,
                              std::span<const search_hit> kept) {
  // The request is copied for each hit.
  request.filter.clear();
  request.keys.reset();
  const bool adds_highlights = request.paged && request.highlights;
  if (adds_highlights) space.begin_page();
  if (adds_highlights && request.like)
    if (auto vector = vector_like(*job.index, *request.like, &job.readable))
      request.vector = *std::move(vector);
  std::vector<search_hit> page;
  std::size_t bytes = 0;
  std::size_t highlight_bytes = search::highlight_bytes_max;
  for (auto hit : kept) {
    each_in_group(hit, [&](search_hit& one) {
      if (adds_highlights) add_highlights(*job.index, request, one, highlight_bytes, &job.readable, &space);
      add_passage_texts(*job.index, one, space.pacing());
      one.vectors = one.vectors.loaded();
      one.value = request.values ? one.value.loaded() : blob{};
      search::select_members(one, request.select);
    });
    bytes += cost(hit);
    if (bytes > limits::search_answer_bytes_max && !page.empty()) break;
    page.push_back(std::move(hit));
  }
  return page;
}

search_result find_at_once(const search_job& job, search::workspace& space, const search_request& request) {
  auto out = find_in_index(job, space, request);
  if (request.passages != 0) {
    out.hits = shown(job, space, request, out.hits);
    return out;
  }
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < out.hits.size(); ++at) {
    bytes += cost(out.hits[at]);
    if (bytes > limits::search_answer_bytes_max && at > 0) out.hits.resize(at);
  }
  for (auto& hit : out.hits)
    each_in_group(hit, [](search_hit& one) {
      if (one.value.is_handle()) one.value = one.value.loaded();
      if (one.vectors.is_handle()) one.vectors = one.vectors.loaded();
    });
  return out;
}

/// Returns whether the matches are still those of the snapshot. They are if none was written after it, and
/// none has gone.
bool equals_snapshot(const search_job& job, search::workspace& space, search_request request) {
  const auto start = std::exchange(request.after, {}).value();
  if (job.progress.indexed == start.revision) return true;
  request.paged = request.values = request.highlights = false;
  request.limit = 1;
  request.sort = sort_by_revision;
  request.descending = true;
  request.then_by.clear();
  request.literal_sort.reset();
  const auto newest = find_in_index(job, space, request);
  return newest.total == start.total && !newest.hits.empty() &&
         newest.hits.front().mod_revision <= start.revision;
}

/// Finds a page that no kept results have.
search_result find_page(const search_job& job, search::workspace& space, const search_request& request,
                        std::vector<search_hit>& all_hits) {
  if (request.explain)
    return bad_search("explain", "a paged search does not support explain; repeat it without \"paged\"");
  const bool is_in_snapshot = request.after && !request.after->kept.empty();
  if (is_in_snapshot && !equals_snapshot(job, space, request))
    return failed_search(search_outcome::cursor_gone,
                         "this cursor has expired or belongs to another node, and its matches have changed; "
                         "with snapshot=false, any node goes on in spite of changes");
  auto all = request;
  // One more hit tells whether another page follows.
  all.limit = keeps_results(request) ? limits::search_results_max / request.group_size.value_or(1)
                                     : request.offset + request.limit + 1;
  all.offset = 0;
  if (request.after && request.snapshot && !is_in_snapshot) {
    all.after->versions = job.search->versions;
    all.after->may_have_moves = all.after->versions || job.progress.indexed != request.after->revision;
  }
  all.highlights = false;
  all.values = true;
  all.select.clear(); // highlights need the whole value
  auto out = find_in_index(job, space, all);
  if (is_in_snapshot) out.indexed_revision = request.after->revision;
  if (request.after) out.warnings.clear();
  all_hits = std::move(out.hits);
  const auto rest = std::span{all_hits}.subspan(std::min<std::size_t>(request.offset, all_hits.size()));
  out.hits = shown(job, space, request, rest.first(std::min<std::size_t>(request.limit, rest.size())));
  return out;
}

search_result next_page(const search_job& job, search::workspace& space) {
  search_result out;
  out.total = job.page->total;
  out.counts_cut = job.page->counts_cut;
  out.text_fallback = job.page->text_fallback;
  out.indexed_revision = job.page->indexed;
  out.vector_revision = job.page->vectors;
  out.hits = shown(job, space, job.page->request, job.page->hits);
  return out;
}

} // namespace

search_result failure_in(const search_request& asked, std::size_t number, search_result failed) {
  return asked.further.empty() ? failed : failure_of_search(number, std::move(failed));
}

search_result run_searches(const search_job& job, search::workspace& space,
                           const std::function<std::chrono::steady_clock::time_point()>& now,
                           std::vector<search_hit>& all_hits) {
  const auto& all = job.search->asked.request;
  const auto& corrections = job.search->corrections;
  search_result joined;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < search_count(all); ++i) {
    const auto& request = search_at(all, i);
    const auto began = now();
    auto r = job.page        ? next_page(job, space)
             : request.paged ? find_page(job, space, request, all_hits)
                             : find_at_once(job, space, request);
    r.took_us = static_cast<std::uint64_t>((now() - began) / std::chrono::microseconds{1});
    if (r.code != search_outcome::ok) return with_progress(failure_in(all, i, std::move(r)), job.progress);
    if (r.corrections.empty() && i < corrections.size()) r.corrections = corrections[i];
    if (const auto why = job.search->fallbacks.find(i); why != job.search->fallbacks.end()) {
      r.text_fallback = true;
      r.warnings.push_back("only words were searched: " + why->second);
    }
    bytes += cost(r);
    if (i > 0 && bytes > limits::search_answer_bytes_max) {
      auto too_large = bad_search("limit", "the results together have more than " +
                                               std::to_string(limits::search_answer_bytes_max) +
                                               " bytes; ask for fewer hits or fields");
      return with_progress(failure_in(all, i, std::move(too_large)), job.progress);
    }
    (i == 0 ? joined : joined.further.emplace_back()) = std::move(r);
  }
  return joined;
}

} // namespace troupe
