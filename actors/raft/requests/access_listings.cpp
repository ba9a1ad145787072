#include "actors/raft/requests/access_listings.hpp"

#include "command/answer_size.hpp"

namespace troupe {

void access_listings::accept(const request& r, const access_request& asked, const answer_sink_actor& caller) {
  wanted one{asked, r.from.who(), ctx_.facts.access, ctx_.facts.revision};
  if (asked.own || !asked.user.empty() || (waiting_.size() == 0 && listed_bytes_ < bytes_per_period))
    ctx_.answers.add(caller, answer{r.id, list(one)});
  else
    waiting_.add(caller, r.id, r.timeout_ms, std::move(one));
}

access_listing access_listings::list(const wanted& one) {
  auto listing = one.table.list(one.asked, one.by, ctx_.cluster_level());
  listing.revision = one.revision;
  if (one.asked.own || !one.asked.user.empty()) return listing;
  decltype(answer::body) body = std::move(listing);
  listed_bytes_ += estimate_size(body).total();
  return std::get<access_listing>(std::move(body));
}

void access_listings::time_passed() {
  listed_bytes_ -= std::min(listed_bytes_, bytes_per_period);
  waiting_.refuse_overdue([](const auto&) { return overloaded(); });
  waiting_.for_each([this](auto& one) {
    if (listed_bytes_ < bytes_per_period) waiting_.reply(one, list(one));
  });
}

} // namespace troupe
