#include "actors/raft/replicas/replica_check.hpp"

#include "actors/raft/replicas/verdict.hpp"
#include "actors/raft/requests/refusals.hpp"
#include "storage/snapshots/state_hash.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace troupe {

namespace {

void log_comparison(const comparison& done) {
  std::string nodes;
  for (const auto& node : done.nodes)
    nodes += (nodes.empty() ? "" : ", ") + node.id.name + " " + std::string{to_string(node.state)};
  const bool differ = has_difference(done);
  spdlog::log(differ ? spdlog::level::err : spdlog::level::info, "verify: {}index={} revision={}: {}",
              differ ? "THE REPLICAS DIFFER at " : "", done.index.value, done.revision.value, nodes);
}

} // namespace

replica_check::replica_check(raft_context& ctx, std::function<void()> own_state_changed)
    : ctx_(ctx), own_state_changed_(std::move(own_state_changed)),
      wants_recheck_(ctx.replica != replica_state::agrees) {}

void replica_check::accept(const request& r, const answer_sink_actor& caller) {
  if (!ctx_.has_leader()) return ctx_.answers.refuse(caller, r.id, no_leader_known(ctx_));
  if (waiting_.add(caller, r.id, r.timeout_ms, {})) ask_leader();
}

void replica_check::ask_leader() {
  next_ask_ms_ = ctx_.now_ms + ask_again_ms;
  if (leading_ && ctx_.leads())
    leading_->ask();
  else if (const auto* leader = ctx_.leader_link())
    ctx_.send(*leader, forward_verify{});
}

void replica_check::accept_forwarded() {
  if (leading_) leading_->ask();
}

void replica_check::ordered(const node_id& leader, const hash_order& order) {
  if (order.of.term < ctx_.core->term()) return;
  order_ = {leader, order};
  ctx_.out.send(hash_state{order.index});
  if (std::exchange(last_ordered_, order.of) == order.of) return;
  // Also those whose result was lost on the way.
  waiting_.for_each([&](waiting& w) { w.answered_by = order.of; });
}

void replica_check::hashed(const state_hashed& own) {
  if (!order_ || order_->what.index != own.index) return;
  const auto order = *std::exchange(order_, std::nullopt);
  const hash_answer answer{order.what.of, own.index, storage::state_hash_version, own.hash, own.why_not};
  if (leading_ && order.leader == ctx_.options.self) {
    leading_->own_revision(own.revision);
    leading_->answered(order.leader, answer);
  } else if (const auto* leader = ctx_.peers.find(order.leader)) {
    ctx_.send(*leader, answer);
  }
}

void replica_check::finished(const comparison_done& done) {
  log_comparison(done.result);
  compared_unix_ms_ = done.result.unix_ms;
  const auto quarantined =
      std::ranges::count(done.result.nodes, replica_state::quarantined, &replica_result::state);
  if (quarantined > std::exchange(quarantined_, quarantined)) quarantine_unix_ms_ = done.result.unix_ms;
  const bool is_decisive = has_majority(ctx_.core->members(), done.result);
  for (const auto& node : done.result.nodes) {
    const bool is_self = node.id == ctx_.options.self;
    const auto before = state_of(node.id);
    // Only a majority lifts an alarm.
    const auto now = node.state == replica_state::not_compared            ? before
                     : node.state == replica_state::agrees && is_decisive ? replica_state::agrees
                                                                          : std::max(before, node.state);
    if (is_self && node.state != replica_state::not_compared) wants_recheck_ = false;
    if (is_self)
      set_own_state(now);
    else
      peers_[node.id] = now;
  }
  waiting_.for_each([&](auto& w) {
    if (w.answered_by == done.of) waiting_.reply(w, done.result);
  });
}

void replica_check::set_own_state(replica_state state) {
  const auto before = std::exchange(ctx_.replica, state);
  if (before == state) return;
  if (state == replica_state::quarantined)
    spdlog::error("verify: this node's data differs from that of the majority. It stops serving and leading, "
                  "and keeps voting; replace it as docs/operate/recovery.md says");
  else if (state == replica_state::agrees)
    spdlog::warn("verify: this node's data agrees with that of the majority again");
  ctx_.core->set_reluctant(state == replica_state::quarantined);
  ctx_.out.send(record_divergence{state});
  reports_left_ = repetitions;
  own_state_changed_();
}

void replica_check::peer_reported(const node_id& from, const replica_report& report) {
  if (ctx_.core->members().find(from)) peers_[from] = report.state;
  if (compared_unix_ms_ == 0) compared_unix_ms_ = report.compared_unix_ms;
}

void replica_check::peer_connected(const node_id& peer) {
  peers_.erase(peer);
  if (compared_unix_ms_ != 0) reports_left_ = repetitions;
  // What the leader has sent over the former connection may be lost.
  if (ctx_.core && peer == ctx_.core->leader()) waiting_.for_each([](waiting& w) { w.answered_by = {}; });
}

void replica_check::leader_changed() {
  leading_.reset();
  if (ctx_.leads())
    leading_.emplace(
        ctx_, [this](const hash_order& order) { ordered(ctx_.options.self, order); },
        [this](const comparison_done& done) { finished(done); },
        [this](const node_id& id) { return state_of(id) == replica_state::quarantined; });
  waiting_.for_each([](waiting& w) { w.answered_by = {}; });
}

void replica_check::advance_and_refuse_overdue() {
  if (leading_) leading_->advance();
  if (ctx_.replica == replica_state::quarantined) hand_over_leadership();
  waiting_.refuse_overdue([](auto&) {
    return refusal{refusal_kind::timed_out, 0, "the comparison has not ended in time"};
  });
  bool unasked = false;
  waiting_.for_each([&](const waiting& w) { unasked |= !w.answered_by.term; });
  if (unasked && ctx_.now_ms >= next_ask_ms_) ask_leader();
}

void replica_check::hand_over_leadership() {
  if (!ctx_.leads() || ctx_.core->transferee()) return;
  if (ctx_.core->transfer_leadership({}) == raft::transfer_outcome::begun) ctx_.schedule_ready();
}

bool replica_check::is_due() const {
  const auto every_ms = ctx_.options.verify_every_ms;
  if (every_ms == 0 || !leading_ || leading_->runs() || ctx_.core->members().members.size() < 2) return false;
  if (compared_unix_ms_ != 0) return std::abs(ctx_.options.unix_ms() - compared_unix_ms_) >= every_ms;
  return first_due_->elapsed_ms(ctx_.now_ms) >= std::min(every_ms, first_after_ms);
}

void replica_check::maintain() {
  if (!first_due_) first_due_ = ctx_.due_in(0);
  first_due_->passed(ctx_.now_ms);
  if (is_due()) leading_->ask();
  if (wants_recheck_ && ctx_.has_leader() && ctx_.facts.applied >= ctx_.core->commit() &&
      ctx_.facts.applied >= ctx_.leader_since) {
    wants_recheck_ = false;
    ask_leader();
  }
  std::erase_if(peers_, [this](const auto& peer) { return !ctx_.core->members().find(peer.first); });
  if (reports_left_ == 0 && ctx_.replica == replica_state::agrees) return;
  reports_left_ -= std::min(reports_left_, 1U);
  for (const auto& [id, peer] : ctx_.peers.connected())
    ctx_.send(peer, replica_report{ctx_.replica, compared_unix_ms_});
}

void replica_check::describe(cluster_status& status) const {
  status.compared_unix_ms = compared_unix_ms_;
  for (auto& m : status.members)
    m.replica = state_of(m.id);
}

replica_state replica_check::state_of(const node_id& id) const {
  if (id == ctx_.options.self) return ctx_.replica;
  const auto found = peers_.find(id);
  return found != peers_.end() ? found->second : replica_state::agrees;
}

} // namespace troupe
