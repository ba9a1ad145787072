#include "actors/search/search_answers.hpp"

#include "actors/search/pending_searches.hpp"
#include "search/engine/catalog_selection.hpp"
#include "storage/state/permissions.hpp"

namespace troupe {

namespace {

/// A change by filter needs what deleting its whole range does, so that it is not refused midway. The search
/// refuses a collection that the caller cannot see, without telling its prefix.
std::optional<refusal> authorize_change(const storage::access_table& access, const search::catalog& index,
                                        const routed_search& s) {
  if (!keys_of(index, s.request, access.rights_of(s.caller)->read.merged().get())) return std::nullopt;
  const auto keys = keys_of(index, s.request, nullptr).value();
  transaction whole;
  for (const auto& [start, end] : keys.ranges())
    whole.success.emplace_back(delete_range_operation{start, end});
  return authorize(access, s.caller, whole);
}

} // namespace

void search_answers::send(const routed_search& s, decltype(answer::body) body) const {
  answer_batch one;
  one.answers.push_back({s.id, std::move(body)});
  context_.self()->send(s.sink, std::move(one));
}

void search_answers::fail(const routed_search& s, search_result why) const {
  if (s.listing) return send(s, refusal{refusal_kind::timed_out, 0, std::move(why.detail)});
  send(s, with_progress(std::move(why), freshness_.progress_for(s)));
}

void search_answers::refuse_overload(const routed_search& s, std::string why,
                                     std::uint32_t retry_after_ms) const {
  send(s, refusal{refusal_kind::overloaded, retry_after_ms, std::move(why)});
}

std::shared_ptr<const storage::access_rights> search_answers::rights_for(const routed_search& s) const {
  auto why = authorize(access_, s.caller, s.request);
  if (!why && s.request.matches_from) why = authorize_change(access_, context_.index(), s);
  if (!why) return access_.rights_of(s.caller);
  send(s, *std::move(why));
  return nullptr;
}

} // namespace troupe
