#include "actors/raft/requests/search_services.hpp"

#include "actors/raft/members/voters_models.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

void search_services::set_available(bool searches, bool embeds) {
  searches_ = searches;
  embeds_ = embeds;
  reported_ = {};
  report_leadership();
}

void search_services::report_leadership() {
  if (!embeds_) return;
  // Before a leader has applied what its predecessors committed, it does not know which model the cluster
  // has.
  bool leads = ctx_.leads() && ctx_.facts.applied >= ctx_.leader_since;
  if (reported_.leads == leads) return;
  reported_ = leads ? leadership{true, disputed_aliases(ctx_)} : leadership{};
  ctx_.out.send(reported_);
}

void search_services::maintain() {
  if (!ctx_.leads() || ctx_.facts.applied < ctx_.leader_since) return;
  if (auto disputed = disputed_aliases(ctx_); reported_.leads && disputed != reported_.disputed) {
    reported_.disputed = std::move(disputed);
    ctx_.out.send(reported_);
  }
  if (ctx_.now_ms < next_handover_ms_ || ctx_.core->transferee()) return;
  const auto better = voter_with_models_in_force(ctx_);
  if (!better || ctx_.core->transfer_leadership(better) != raft::transfer_outcome::begun) return;
  // Writes wait during a transfer, so one that fails or is undone is not repeated at once.
  next_handover_ms_ = ctx_.now_ms + 10'000;
  spdlog::warn("raft: transferring the leadership to {}, which has the embedding model in force",
               better.name);
  ctx_.schedule_ready();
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
