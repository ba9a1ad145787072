#include "actors/raft/requests/access_gate.hpp"

#include "actors/raft/requests/access_check.hpp"
#include "actors/raft/requests/model_checks.hpp"
#include "actors/raft/requests/refusals.hpp"
#include "command/codec.hpp"
#include "command/command_pieces.hpp"

#include <algorithm>

namespace troupe {

namespace {

bool has_vectors(const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  return write && (write->embed || write->checks != checked_vectors::none);
}

/// Below the floor, clients only read. Members also write, and so can whoever may release a held level.
bool lacks_floor(const raft_context& ctx, const request& r) {
  if (!ctx.is_below_floor()) return false;
  const auto* write = std::get_if<write_request>(&r.body);
  if (write == nullptr) return std::holds_alternative<renew_leases_request>(r.body);
  if (refusal_by_level(ctx, write->command)) return true;
  const auto bytes = write->command.view();
  return r.from.caller != member_caller && !has_body<hold_feature_level>(bytes) &&
         !read_only_transaction(bytes);
}

/// Returns whether the request would be refused at the cluster's feature level as this node knows it.
bool is_above_level(const raft_context& ctx, const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  return lacks_floor(ctx, r) || (write != nullptr && refusal_by_level(ctx, write->command));
}

refusal not_caught_up() {
  return {refusal_kind::not_ready, 1'000, "this node has not caught up with the cluster; ask another node"};
}

/// Without a leader there is no newer table to wait for, and no snapshot here is newer than the table, unless
/// one is being installed. So the backup shows what a stale read would.
bool is_stale_backup(const raft_context& ctx, const request& r) {
  const auto* backup = std::get_if<backup_request>(&r.body);
  return backup && backup->covers && ctx.core && !ctx.has_leader() && !ctx.core->installs_snapshot();
}

std::size_t command_bytes_of(const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  return write ? write->command.size() : 0;
}

/// Clients ask for the status by themselves, and do without it if their user may not see it.
void deny(raft_context& ctx, const request& r, const answer_sink_actor& caller, refusal why) {
  if (why.kind != refusal_kind::forbidden || !std::holds_alternative<status_request>(r.body))
    ctx.denials.add(ctx.facts.access, r.from.who(), why);
  ctx.answers.refuse(caller, r.id, std::move(why));
}

} // namespace

/// By the table that this node has now.
std::optional<refusal> access_gate::check(request& r) const {
  return check_access(ctx_.facts.access, ctx_.cluster_level(), r);
}

node_progress access_gate::progress_for(const request& r) const {
  return {.joins = joins_,
          .caught_up = caught_up_,
          .access_is_on = static_cast<bool>(ctx_.facts.access.on_since()),
          .lacks_level = is_above_level(ctx_, r),
          .lacks_model = model_.is_awaited_by(r)};
}

/// Unless access control can be turned off, a newer table would not help a request without credentials. The
/// only token that does not look like one came with the entry that turned it on.
bool access_gate::newer_table_may_allow(const credentials& from) const {
  if (from.token && from.guard.refuses_credentials) return false;
  if (ctx_.options.allow_auth_disable && ctx_.has_leader()) return true;
  if (from.jwt) {
    const auto key = key_named_by(ctx_.facts.access, from);
    return from.jwt->claims.problem_at(from.unix_ms).empty() &&
           (!key || from.jwt->is_signed_by(*key) != false);
  }
  return from.token ? !from.maybe_for_proxy : !from.certified_name.empty();
}

bool access_gate::admit(request& r, const answer_sink_actor& caller) {
  const auto* login = r.from.guard.refuses_credentials ? nullptr : local_.find(r.from);
  const bool own_table_decides = login || (!joins_ && is_stale_backup(ctx_, r));
  auto reason = own_table_decides ? std::nullopt : why_not_yet(r, progress_for(r));
  if (!reason || rule_for(*reason).is_judged) {
    auto denial = login ? local_logins::check(*login, ctx_.facts.access, r) : check(r);
    if (denial && (own_table_decides || !newer_table_may_allow(r.from))) {
      deny(ctx_, r, caller, *std::move(denial));
      return false;
    }
    if (denial) reason = deferral::denied;
  }
  if (reason) defer(std::move(r), caller, *reason);
  return !reason;
}

void access_gate::defer(request&& r, const answer_sink_actor& caller, deferral reason) {
  const bool doubtful = rule_for(reason).is_doubtful;
  std::size_t count = 1;
  auto bytes = command_bytes_of(r);
  const bool embeds = !doubtful && has_vectors(r);
  for (auto& w : waiting_) {
    if (w.doubtful != doubtful || (!doubtful && has_vectors(w.what) != embeds)) continue;
    ++count;
    bytes += command_bytes_of(w.what);
  }
  if (count > (embeds ? embedding_max : waiting_max) || bytes > waiting_bytes_max)
    return ctx_.answers.refuse(caller, r.id, overloaded());
  const auto due = ctx_.due_in(std::min<std::int64_t>(r.timeout_ms, ctx_.options.no_leader_wait_ms));
  waiting_.push_back({std::move(r), caller, due, doubtful, 0, std::nullopt});
}

void access_gate::ask_read_index() {
  if (!ctx_.has_leader() || std::ranges::all_of(waiting_, &waiting_request::round)) return;
  ++rounds_;
  for (auto& w : waiting_)
    if (w.round == 0) w.round = rounds_;
  reads_.confirm_leadership([this, round = rounds_](std::optional<index_t> index) {
    for (auto& w : waiting_) {
      if (w.round != round) continue;
      w.index = index;
      if (!index) w.round = 0;
    }
  });
}

void access_gate::decide(waiting_request& w) {
  caught_up_ = true;
  w.what.from.unix_ms += w.due.elapsed_ms(ctx_.now_ms); // the token has aged
  // The front end verifies a signature, unless the key is newer than its table.
  if (const auto key = key_named_by(ctx_.facts.access, w.what.from)) w.what.from.jwt->verify(key);
  if (auto why = check(w.what)) return deny(ctx_, w.what, w.caller, *std::move(why));
  if (lacks_floor(ctx_, w.what)) return ctx_.answers.refuse(w.caller, w.what.id, floor_not_reached(ctx_));
  if (auto why = unfit_vectors(ctx_, w.what))
    return why->kind == refusal_kind::invalid ? ctx_.answers.refuse(w.caller, w.what.id, *std::move(why))
                                              : deny(ctx_, w.what, w.caller, *std::move(why));
  pass_(w.what, w.caller);
}

void access_gate::end_joining() {
  if (joined_at_ && *joined_at_ <= ctx_.facts.applied) joins_ = false;
  if (!ctx_.has_leader() || std::exchange(asked_joined_at_, true)) return;
  reads_.confirm_leadership([this](std::optional<index_t> index) {
    joined_at_ = index;
    asked_joined_at_ = index.has_value();
  });
}

bool access_gate::advance() {
  if (const auto& table = ctx_.facts.access; table.version() != announced_) {
    announced_ = table.version();
    ctx_.out.send(watch_batch{{}, {}, table});
  }
  if (joins_) end_joining();
  if (waiting_.empty()) return false;
  ask_read_index();
  const auto decided = std::erase_if(waiting_, [this](auto& w) {
    const bool ready = w.index && *w.index <= ctx_.facts.applied && !model_.is_awaited_by(w.what) &&
                       (ctx_.facts.level_held || !lacks_floor(ctx_, w.what));
    if (ready) decide(w);
    return ready;
  });
  return decided > 0;
}

/// Not for a token that is unknown here: its client should ask another node, and not log in again.
std::optional<refusal> access_gate::denial_without_leader(waiting_request& w) const {
  if (!w.what.local.without_leader || ctx_.has_leader()) return std::nullopt;
  const auto& cluster = ctx_.options.cluster;
  if (!w.due.passed(ctx_.now_ms) && !(cluster && cluster->leader() == leader_state::missing))
    return std::nullopt;
  auto why = check(w.what);
  return why && why->kind == refusal_kind::forbidden ? why : std::nullopt;
}

void access_gate::refuse_overdue() {
  model_.time_passed();
  std::erase_if(waiting_, [this](auto& w) {
    if (auto why = denial_without_leader(w)) {
      deny(ctx_, w.what, w.caller, *std::move(why));
      return true;
    }
    if (!w.due.passed(ctx_.now_ms)) return false;
    auto why = ctx_.has_leader() ? not_caught_up() : no_leader_known(ctx_);
    if (w.index && *w.index <= ctx_.facts.applied && model_.is_awaited_by(w.what))
      why.detail = "the leader has not given the cluster its embedding model yet";
    if (lacks_floor(ctx_, w.what)) why = floor_not_reached(ctx_);
    ctx_.answers.refuse(w.caller, w.what.id, std::move(why));
    return true;
  });
}

} // namespace troupe
