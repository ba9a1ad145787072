#include "actors/raft/replicas/backup_flushes.hpp"

#include "actors/raft/requests/refusals.hpp"

namespace troupe {

void backup_flushes::accept(const request& r, const answer_sink_actor& caller) {
  waiting_.add(caller, r.id, r.timeout_ms, {});
}

void backup_flushes::ask_and_refuse_overdue() {
  waiting_.refuse_overdue([this](auto&) {
    return ctx_.has_leader() ? refusal{refusal_kind::timed_out, 0, "the upload has not ended in time"}
                             : no_leader_known(ctx_);
  });
  waiting_.for_each([this](auto& w) {
    if (ctx_.now_ms < w.ask_at_ms) return;
    w.ask_at_ms = ctx_.now_ms + ask_again_ms;
    const forward_flush flush{ctx_.options.incarnation, w.number};
    if (ctx_.leads())
      accept_forwarded(ctx_.options.self, flush);
    else if (const auto* leader = ctx_.leader_link())
      ctx_.send(*leader, flush);
  });
}

void backup_flushes::leader_answered(const flush_done& done) {
  const auto* w = done.of.process == ctx_.options.incarnation ? waiting_.find(done.of.number) : nullptr;
  if (!w) return;
  if (!done.problem.empty()) return waiting_.reply(*w, not_possible(done.problem));
  waiting_.reply(*w, query_result{.revision = done.revision, .compacted = {}, .items = {}});
}

void backup_flushes::accept_forwarded(const node_id& from, const forward_flush& flush) {
  if (!ctx_.leads()) return;
  if (ctx_.options.backup.target.empty())
    return answer_node(from, {flush, {}, "the leader " + ctx_.options.self.name + " has no [backup]"});
  if (asked_.size() < waiting_max && std::ranges::count(asked_, std::pair{from, flush}) == 0)
    asked_.emplace_back(from, flush);
}

void backup_flushes::round_ended(revision_t archived, const std::string& problem) {
  for (; in_round_ > 0; --in_round_) {
    answer_node(asked_.front().first, {asked_.front().second, archived, problem});
    asked_.erase(asked_.begin());
  }
}

void backup_flushes::leader_changed() {
  asked_.clear();
  in_round_ = 0;
}

void backup_flushes::answer_node(const node_id& to, flush_done done) {
  if (to == ctx_.options.self) return leader_answered(done);
  if (const auto* peer = ctx_.peers.find(to)) ctx_.send(*peer, std::move(done));
}

} // namespace troupe
