#include "actors/search/pending_searches.hpp"

#include "command/several_searches.hpp"

#include <algorithm>

namespace troupe {

namespace {

bool can_do_without_vectors(const search_request& r) {
  return (r.text_fallback || r.mode == search_mode::text) &&
         std::ranges::all_of(r.further, can_do_without_vectors);
}

} // namespace

bool pending_searches::fresh(waiting& w, const index_progress& now, const collection_table& collections,
                             const storage::access_table& access) {
  if (now.applied < w.index || now.indexed < w.search.request.min_revision) return false;
  if (!w.search.request.wait_vectors || w.search.lacks_vectors) return true;
  if (!w.vectors_wanted) w.vectors_wanted = now.indexed;
  const auto rights = access.rights_of(w.search.caller);
  return !rights ||
         now.vectors_for(w.search.request, collections, *rights->read.merged()) >= *w.vectors_wanted;
}

std::vector<routed_search> pending_searches::ready(const index_progress& now,
                                                   const collection_table& collections,
                                                   const storage::access_table& access,
                                                   const progress_function& own_progress) {
  std::vector<routed_search> out;
  std::erase_if(waiting_, [&](waiting& w) {
    if (!now.ready || now.applied < w.index) return false;
    const bool is_fresh = own_progress ? fresh(w, own_progress(w.search), collections, access)
                                       : fresh(w, now, collections, access);
    if (is_fresh) out.push_back(std::move(w.search));
    return is_fresh;
  });
  return out;
}

std::vector<routed_search> pending_searches::overdue(std::int64_t now_ms) {
  std::vector<routed_search> out;
  std::erase_if(waiting_, [&](waiting& w) {
    bool over = w.search.due.passed(now_ms);
    if (w.vectors_wanted && may_fall_back(w.search.request) && can_do_without_vectors(w.search.request))
      w.search.lacks_vectors = w.search.due.is_half_over(now_ms);
    if (over) out.push_back(std::move(w.search));
    return over;
  });
  return out;
}

std::vector<routed_search> pending_searches::lagging_probes(std::int64_t now_ms) {
  std::vector<routed_search> out;
  std::erase_if(waiting_, [&](waiting& w) {
    const bool has_waited = w.search.may_lag && w.search.due.is_half_over(now_ms);
    if (has_waited) out.push_back(std::move(w.search));
    return has_waited;
  });
  return out;
}

search_result with_progress(search_result failed, const index_progress& now) {
  failed.indexed_revision = now.indexed;
  failed.vector_revision = now.vectors;
  return failed;
}

search_result not_yet(const index_progress& now) {
  return with_progress(failed_search(search_outcome::not_yet,
                                     now.ready ? "the index did not reach the requested revision in time"
                                               : "this node's index is still being built"),
                       now);
}

} // namespace troupe
