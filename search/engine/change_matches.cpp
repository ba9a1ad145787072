#include "search/engine/change_matches.hpp"

#include "search/engine/matches_within.hpp"

namespace troupe::search {

namespace {

/// Of the keys and values that one page checks. It also bounds what a patch of that page reads.
constexpr std::size_t checked_bytes_max = std::size_t{512} << 10;

/// The index proposes, and each value decides alone: among others, `connecti*` also finds "connected".
class match_check {
public:
  explicit match_check(const search_plan& plan)
      : plan_(plan), filter_(plan.filter.tree.value()),
        trusts_index_(plan.request.filter.size() > limits::search_query_bytes_max &&
                      find_node(filter_, matches_words) == nullptr),
        // It borrows the analyzer of this thread.
        alone_(
            text_index::make(*plan.index.settings.text, {std::shared_ptr<void>{}, &plan.words()}).value()) {}

  /// Whether a proposed value is to be changed.
  bool confirms(doc_id d) {
    if (trusts_index_) return true;
    const auto value = plan_.index.document_of(d);
    plan_.pacing.spend(2'000 + 30 * value.value.size() + 10 * plan_.request.filter.size());
    auto source = plan_.inverted().columns().source();
    source.value_of = [&docs = plan_.index.docs, d](doc_id) -> const blob& { return docs.at(d).value; };
    alone_.inverted().set_source(std::move(source));
    alone_.put(0, plan_.index.content_of(value));
    return alone_.matches_at_least({.query = &filter_, .words = &plan_.words()}, 1);
  }

private:
  const search_plan& plan_;
  const query_node& filter_;
  /// Reading a long list again for each value is slow, and the index answers comparisons exactly.
  bool trusts_index_;
  text_index alone_;
};

} // namespace

search_result page_of_matches(const search_plan& plan, const key_ranges::range& keys) {
  match_check check{plan};
  search_result out;
  std::size_t bytes = 0;
  const auto proposed = matches_within(plan.index, *plan.view(), plan.words(), plan.filter.tree.value(),
                                       key_ranges::union_of({keys}));
  const auto offer = [&](doc_id d) {
    plan.pacing.spend(30);
    const auto stored = plan.index.docs.at(d);
    if (!keys.end.empty() && stored.key >= keys.end) return false;
    if (!proposed.contains(plan.slot_of(d))) return true;
    if (out.hits.size() == plan.request.limit || bytes >= checked_bytes_max) {
      out.cursor = stored.key;
      return false;
    }
    bytes += stored.key.size() + stored.value.size();
    if (!check.confirms(d)) return true;
    auto& hit = out.hits.emplace_back();
    hit.key = stored.key;
    hit.mod_revision = stored.mod_revision;
    const bool is_json = stored.type == media_type::json || is_untyped_record(plan.index.document_of(d));
    hit.type = is_json ? media_type::json : stored.type;
    if (plan.request.values) hit.value = stored.value;
    return true;
  };
  if (proposed.is_list())
    plan.index.docs.each_among(documents_of(proposed, plan.slots(), plan.pacing), keys, plan.pacing, offer);
  else
    plan.index.docs.each_from(keys.start, offer);
  return out;
}

} // namespace troupe::search
