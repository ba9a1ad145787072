#include "search/engine/readable_views.hpp"

#include "search/engine/matches_within.hpp"
#include "search/words/query_parser.hpp"

namespace troupe::search {

namespace {

query_node tree_of_token_filter(const std::string& filter, analyzer& words, const pace& pacing) {
  pacing.spend(20 * filter.size());
  auto read = parse_token_filter(filter, words);
  if (auto* tree = std::get_if<query_node>(&read)) return std::move(*tree);
  query_node none;
  none.tag = query_node::type::nothing;
  return none;
}

doc_set documents_in(const view_scope& scope, const engine_indexes& index, analyzer& words,
                     const index_view& whole) {
  const auto& pacing = whole.pacing();
  if (scope.token_filter.empty()) return index.docs.with_keys(scope.keys, pacing);
  const auto filter = tree_of_token_filter(scope.token_filter, words, pacing);
  std::vector<doc_id> found;
  matches_within(index, whole, words, filter, scope.keys).each([&](slot_t s) {
    pacing.spend(50);
    const auto d = whole.index().slots().doc(s);
    if (scope.keys.contains(index.docs.at(d).key)) found.push_back(d);
  });
  return set_of_documents(std::move(found), index.docs);
}

} // namespace

std::size_t readable_views::scope_hash::operator()(const view_scope& scope) const {
  std::size_t hash = hash_of_text(scope.token_filter);
  for (const auto& one : scope.keys.ranges())
    hash = 31 * hash + hash_of_text(one.start);
  return hash;
}

std::uint64_t readable_views::kept::grown_by() const {
  std::uint64_t bytes = sizeof *this + view.memory_bytes() + scope.token_filter.size();
  for (const auto& one : scope.keys.ranges())
    bytes += sizeof one + one.start.size() + one.end.size();
  return bytes - counted_bytes;
}

void readable_views::erase(place one) {
  bytes_ -= one->counted_bytes;
  by_scope_.erase(one->scope);
  views_.erase(one);
}

const index_view& readable_views::of(const view_scope& scope, const engine_indexes& index, analyzer& words,
                                     pace pacing, posting_caches& caches) {
  // Only the view that was used last can have grown.
  if (!views_.empty()) {
    const auto more = views_.front().grown_by();
    views_.front().counted_bytes += more;
    bytes_ += more;
  }
  const index_view whole{index.text->inverted(), pacing, &caches};
  if (const auto found = by_scope_.find(scope); found != by_scope_.end()) {
    const auto one = found->second;
    const auto passing = [&](const slot_set& added) {
      if (scope.token_filter.empty()) return added;
      const auto filter = tree_of_token_filter(scope.token_filter, words, pacing);
      return index.text->slots_matching({.query = &filter, .view = &whole, .among = &added, .words = &words});
    };
    if (one->view.catch_up([&](doc_id d) { return scope.keys.contains(index.docs.at(d).key); },
                           std::cref(passing))) {
      views_.splice(views_.begin(), views_, one);
      return one->view;
    }
    erase(one);
  }
  // Otherwise a worker that is refused a second turn would never get the view.
  const work_meter::cache_fill filling{pacing.meter};
  index_view made{whole.index(), documents_in(scope, index, words, whole), pacing, &caches};
  while (views_.size() >= views_min && bytes_ > bytes_max)
    erase(std::prev(views_.end()));
  views_.push_front({scope, std::move(made)});
  by_scope_.emplace(views_.front().scope, views_.begin());
  return views_.front().view;
}

} // namespace troupe::search
