#include "actors/search/pending_searches.hpp"

#include <algorithm>

namespace troupe {

bool pending_searches::fresh(waiting& w, const index_progress& now) {
  if (!now.ready || now.applied < w.index || now.indexed < w.search.request.min_revision) return false;
  if (!w.search.request.wait_vectors) return true;
  if (!w.vectors_wanted) w.vectors_wanted = now.indexed;
  return now.vectors >= *w.vectors_wanted;
}

std::vector<routed_search> pending_searches::ready(const index_progress& now) {
  std::vector<routed_search> out;
  std::erase_if(waiting_, [&](waiting& w) {
    bool is_fresh = fresh(w, now);
    if (is_fresh) out.push_back(std::move(w.search));
    return is_fresh;
  });
  return out;
}

std::vector<routed_search> pending_searches::overdue(std::int64_t now_ms) {
  std::vector<routed_search> out;
  std::erase_if(waiting_, [&](waiting& w) {
    bool over = w.search.due.passed(now_ms);
    if (over) out.push_back(std::move(w.search));
    return over;
  });
  return out;
}

bool pending_searches::wants_vectors() const {
  return std::any_of(waiting_.begin(), waiting_.end(), [](auto& w) { return w.search.request.wait_vectors; });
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
