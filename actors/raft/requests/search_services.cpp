#include "actors/raft/requests/search_services.hpp"

#include <utility>

namespace troupe {

void search_services::set_available(bool searches, bool embeds) {
  searches_ = searches;
  embeds_ = embeds;
  reported_leads_ = false;
  report_leadership();
}

void search_services::report_leadership() {
  if (!embeds_) return;
  // Before a leader has applied what its predecessors committed, it does not know which model the cluster
  // has.
  bool leads = ctx_.leads() && ctx_.facts.applied >= ctx_.leader_since;
  if (std::exchange(reported_leads_, leads) != leads) ctx_.out.send(leadership{leads});
}

bool search_services::accepts_search(const request& r, const answer_sink_actor& caller) {
  if (!searches_)
    ctx_.answers.add(
        caller, answer{r.id, failed_search(search_outcome::no_index, "search is disabled on this node")});
  return searches_;
}

bool search_services::accepts_listing(const request& r, const answer_sink_actor& caller) {
  if (!searches_)
    ctx_.answers.refuse(caller, r.id, {refusal_kind::not_ready, 1'000, "search is disabled on this node"});
  return searches_;
}

void search_services::embed(const request& r, const answer_sink_actor& caller) {
  if (embeds_)
    ctx_.out.send(embedded_write{r, caller});
  else
    ctx_.answers.refuse(caller, r.id, {refusal_kind::invalid, 0, "this cluster does not compute embeddings"});
}

} // namespace troupe
