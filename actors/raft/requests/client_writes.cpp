#include "actors/raft/requests/client_writes.hpp"

#include "actors/raft/requests/admission.hpp"
#include "actors/raft/requests/command_fitting.hpp"
#include "actors/raft/requests/refusals.hpp"
#include "command/codec.hpp"
#include "command/command_pieces.hpp"
#include "storage/state/permissions.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <map>
#include <string>

namespace troupe {

namespace {

/// One proposal to the core, and one message to the leader, holds about this much.
constexpr std::size_t batch_bytes = 1u << 20;
/// Forwarded at once: a quarter of a link's window. A link drops what exceeds its window, and other messages
/// with it.
constexpr std::size_t forward_bytes = 16u << 20;

/// Why a command had outcome::denied. The table may have changed since then.
refusal why_denied(const storage_facts& facts, const pending_write& w, const command& denied) {
  if (w.of_member)
    return {refusal_kind::not_ready, 100,
            "this node did not know yet that access control is on; not applied"};
  if (auto why = authorize(facts.access, denied, facts.level)) return *std::move(why);
  return {refusal_kind::forbidden, 0,
          std::holds_alternative<revoke_lease>(denied.body) ? "the user may not write all keys of the lease"
                                                            : "the user lacked a permission for this"};
}

void deny(raft_context& ctx, const pending_write& w) {
  const auto denied = decode_command(w.command.view()).value();
  auto why = why_denied(ctx.facts, w, denied);
  ctx.denials.add(ctx.facts.access, denied.author, why);
  ctx.answers.refuse(w.caller, w.id, std::move(why));
}

refusal held_too_long() {
  auto why = overloaded();
  why.detail = "earlier writes and their indexing may take all free memory; the request was not applied";
  return why;
}

refusal queued_too_long(const raft_context& ctx) {
  if (!ctx.has_leader()) return no_leader_known(ctx);
  auto why = overloaded();
  why.detail = "earlier costly writes have taken all of its time; the request was not applied";
  return why;
}

/// The setting belongs to the node, so the state cannot check it.
std::optional<refusal> why_access_stays_on(const raft_options& options, std::string_view command) {
  if (!has_body<access_change>(command)) return std::nullopt;
  const auto decoded = decode_command(command);
  const auto* change = decoded ? std::get_if<access_change>(&decoded->body) : nullptr;
  const auto* switched = change ? std::get_if<switch_access>(&change->what) : nullptr;
  if (!switched || switched->on) return std::nullopt;
  if (!options.allow_auth_disable)
    return not_possible("access control stays on, unless allow_auth_disable in [etcd] is true");
  if (options.initial_token)
    return not_possible("access control stays on while this node runs with " + options.initial_token->source);
  return std::nullopt;
}

/// All read replicas together take as much of the room for writes as one other member.
std::size_t shares_of_room(const membership& all, const node_id& self) {
  const auto replicas =
      static_cast<std::size_t>(std::ranges::count_if(all.members, is_read_replica, &member::storage));
  if (replicas == 0) return all.members.size();
  const auto* own = all.find(self);
  return (all.members.size() - replicas + 1) * (own && is_read_replica(own->storage) ? replicas : 1);
}

} // namespace

client_writes::client_writes(raft_context& ctx)
    : ctx_(ctx), admission_(ctx.options.writes_max, ctx.options.writes_bytes_max, ctx.options.write_work) {}

void client_writes::accept(const request& r, const write_request& w, const answer_sink_actor& caller) {
  auto command = fitted_command(ctx_, w.command);
  if (auto why = refusal_by_level(ctx_, command)) return ctx_.answers.refuse(caller, r.id, *std::move(why));
  if (auto why = why_access_stays_on(ctx_.options, w.command.view()))
    return ctx_.answers.refuse(caller, r.id, *std::move(why));
  pending_write p;
  p.caller = caller;
  p.id = r.id;
  const bool has_author = r.from.caller && ctx_.cluster_level() >= levels::access_control;
  p.command = has_author ? with_author(command.view(), r.from.caller) : std::move(command);
  p.warnings = w.warnings;
  p.warns_of_vectors = w.checks == checked_vectors::all;
  p.of_member = r.from.caller == member_caller;
  p.due = ctx_.due_in(r.timeout_ms);
  p.no_leader = ctx_.due_in(std::min<std::int64_t>(r.timeout_ms, ctx_.options.no_leader_wait_ms));
  admission_.set_work_of_peers(backlogs_.charge());
  auto& cost = p.summary.cost;
  cost.bytes = p.command.size();
  // Of a small command, the rest matters only while something is short.
  if (!is_surely_light(w.command.view()) || paced_.is_congested() || admission_.lacks_memory_for(cost))
    p.summary = summary_of(p.command.view(), ctx_.facts.has_model || ctx_.facts.collections.has_models(),
                           ctx_.options.write_work.window);
  const auto verdict = admission_.add(cost);
  if (const auto* share = std::get_if<write_admission::share>(&verdict))
    begin(std::move(p), *share);
  else if (const auto* ticket = std::get_if<write_admission::ticket>(&verdict))
    waiting_.emplace(*ticket, std::move(p));
  else
    ctx_.answers.refuse(caller, r.id, overloaded());
}

void client_writes::begin(pending_write&& w, const write_admission::share& share) {
  backlogs_.admitted(share.work);
  w.share = share;
  if (const auto number = pending_.add(std::move(w), ctx_.core ? ctx_.core->commit() : index_t{}))
    return accepted_.push_back(*number);
  admission_.end(share);
  ctx_.answers.refuse(w.caller, w.id, overloaded()); // NOLINT(bugprone-use-after-move): add() has left it.
}

std::optional<pending_write> client_writes::end(std::uint64_t number) {
  auto w = pending_.remove(number);
  if (w) admission_.end(w->share);
  return w;
}

void client_writes::peer_reported(const node_id& from, const apply_backlog& report) {
  backlogs_.peer_reported(from, report);
  admit_waiting();
}

void client_writes::estimated(const work_estimates& found) {
  admission_.estimated(found.of_commands);
  admit_waiting();
}

void client_writes::submit_accepted() {
  submit(accepted_);
  accepted_.clear();
  admit_waiting();
}

void client_writes::admit_waiting() {
  admission_.set_room(
      ctx_.memory.room(ctx_.core ? shares_of_room(ctx_.core->members(), ctx_.options.self) : 1));
  if (waiting_.empty()) return;
  if (ctx_.memory_is_full())
    std::erase_if(waiting_, [this](const auto& one) {
      const auto& [ticket, w] = one;
      if (!w.summary.cost.may_grow) return false;
      admission_.remove(ticket);
      ctx_.answers.refuse(w.caller, w.id, refused_for(ctx_, resource_limit::memory));
      return true;
    });
  for (;;) {
    admission_.set_work_of_peers(backlogs_.charge());
    if (const auto next = admission_.admit_next())
      begin(std::move(waiting_.extract(next->first).mapped()), next->second);
    else if (!accepted_.empty())
      submit(std::exchange(accepted_, {})); // Those that are refused leave their room at once.
    else
      break;
  }
  work_request asked{{}, ctx_.options.write_work.window};
  for (const auto ticket : admission_.to_estimate())
    asked.commands.push_back(waiting_.at(ticket).command);
  if (!asked.commands.empty()) ctx_.out.send(std::move(asked));
}

void client_writes::submit(const std::vector<std::uint64_t>& numbers) {
  if (numbers.empty()) return;
  if (ctx_.leads()) return propose(numbers);
  if (auto* leader = ctx_.leader_link()) forward(numbers, *leader);
}

void client_writes::propose(const std::vector<std::uint64_t>& numbers) {
  // In batches, so that the core's limit on uncommitted bytes also applies when everything that waited for an
  // election is proposed at once.
  std::vector<std::uint64_t> batch_numbers;
  for (std::size_t next = 0; next < numbers.size();) {
    batch_numbers.clear();
    std::vector<raft::proposal> batch;
    for (std::size_t bytes = 0; next < numbers.size() && bytes < batch_bytes; ++next) {
      auto* w = pending_.find(numbers[next]);
      if (!w) continue;
      if (auto reached = limit_for(ctx_, w->command); reached != resource_limit::none) {
        refuse_if_resolved(numbers[next], reached);
        continue;
      }
      bytes += w->command.size();
      batch_numbers.push_back(numbers[next]);
      batch.push_back(
          {entry_kind::command, proposal_id{ctx_.options.incarnation, numbers[next]}, w->command});
    }
    auto why = ctx_.core->propose(std::move(batch), ctx_.now_ms);
    for (auto number : batch_numbers) {
      if (why == raft::refusal::none) {
        auto* w = pending_.find(number);
        w->state = pending_write::phase::proposed;
        ++w->unresolved_attempts;
      } else if (why == raft::refusal::overloaded) {
        refuse_if_resolved(number, resource_limit::none);
      }
    }
  }
}

/// A write that may already be in a log is not refused: it waits for its outcome there.
void client_writes::refuse_if_resolved(std::uint64_t number, resource_limit reached) {
  if (pending_.find(number)->unresolved_attempts != 0) return;
  auto w = end(number);
  ctx_.answers.refuse(w->caller, w->id, refused_for(ctx_, reached));
}

void client_writes::forward(const std::vector<std::uint64_t>& numbers, const connected_peer& leader) {
  link_send out;
  std::size_t bytes = batch_bytes;
  std::size_t total = 0;
  for (auto number : numbers) {
    auto* w = pending_.find(number);
    if (!w) continue;
    if (total > forward_bytes) break; // the rest is still waiting, and submitted again soon
    if (bytes >= batch_bytes) {
      out.messages.emplace_back(forward_proposals{ctx_.core->term(), {}});
      bytes = 0;
    }
    bytes += w->command.size();
    total += w->command.size();
    std::get<forward_proposals>(out.messages.back())
        .proposals.push_back(
            {entry_kind::command, proposal_id{ctx_.options.incarnation, number}, w->command});
    w->state = pending_write::phase::forwarded;
    ++w->unresolved_attempts;
  }
  if (!out.messages.empty()) ctx_.send(leader, std::move(out));
}

void client_writes::forward_refused(const forward_refusal& r) {
  // Another process of this node may have used the same numbers.
  if (r.process != ctx_.options.incarnation) return;
  for (auto number : r.numbers) {
    auto* w = pending_.find(number);
    if (!w || w->unresolved_attempts == 0) continue;
    --w->unresolved_attempts;
    if (w->state != pending_write::phase::forwarded) continue;
    if (r.why == raft::refusal::overloaded && w->unresolved_attempts == 0)
      refuse_if_resolved(number, r.of);
    else
      w->state = pending_write::phase::waiting;
  }
  admit_waiting();
}

void client_writes::applied(std::vector<std::pair<std::uint64_t, command_result>>& results) {
  backlogs_.applied();
  for (auto& [number, result] : results) {
    auto w = end(number);
    if (!w) continue;
    if (w->warnings && result.code == outcome::applied) add_warnings(*w->warnings, result);
    if (w->warns_of_vectors &&
        std::ranges::count(result.results, operation_result{put_embedding_result{false}}) > 0)
      result.warnings.emplace_back(
          "a vector was not stored, because its key is gone or its model has just changed");
    bool forgotten = result.code == outcome::proposal_forgotten;
    if (forgotten) pending_.renew_numbers();
    // A copy that was refused because the session table is full says nothing about another copy of the same
    // write that may still be applied.
    bool copy_refused = result.code == outcome::sessions_full && w->unresolved_attempts > 1;
    if (forgotten || copy_refused)
      ctx_.answers.refuse(w->caller, w->id, outcome_unknown());
    else if (result.code == outcome::denied)
      deny(ctx_, *w);
    else
      paced_.answer_write(*w, std::move(result));
  }
  admit_waiting();
}

void client_writes::add_warnings(const write_warnings& found, command_result& result) {
  const auto& ran = result.succeeded ? found.success : found.failure;
  result.warnings.insert(result.warnings.end(), ran.texts.begin(), ran.texts.end());
  if (result.replayed) return;
  for (std::size_t cause = 0; cause < warned_.size(); ++cause)
    warned_[cause] += ran.counts[cause];
}

void client_writes::refuse_overdue() {
  paced_.answer_overdue();
  backlogs_.time_passed(admission_.waits_only_for_peers());
  erase_values_if(waiting_, [this](auto& one) {
    auto& [ticket, w] = one;
    w.no_leader.passed(ctx_.now_ms); // It learns the time.
    if (!w.due.passed(ctx_.now_ms)) return false;
    ctx_.answers.refuse(w.caller, w.id,
                        admission_.waits_for_memory(ticket) ? held_too_long() : queued_too_long(ctx_));
    admission_.remove(ticket);
    return true;
  });
  for (auto& [w, not_applied] : pending_.remove_overdue(ctx_.now_ms)) {
    admission_.end(w.share);
    ctx_.answers.refuse(w.caller, w.id, not_applied ? no_leader_known(ctx_) : outcome_unknown());
  }
  admit_waiting();
}

void propose_forwarded(raft_context& ctx, const node_id& from, forward_proposals& batch) {
  if (!ctx.core || batch.proposals.empty()) return;
  auto process = batch.proposals.front().from.incarnation;
  for (auto& p : batch.proposals) {
    bool known = level_needed(p.payload.view()) <= ctx.options.build.known_level;
    if (p.kind != entry_kind::command || p.from.incarnation == ctx.options.incarnation || !known) {
      spdlog::error("raft: dropped invalid proposals from {}", from.name);
      return;
    }
  }
  std::map<resource_limit, std::vector<std::uint64_t>> numbers;
  bool leads = ctx.leads();
  std::erase_if(batch.proposals, [&](auto& p) {
    auto reached = leads ? limit_for(ctx, p.payload) : resource_limit::none;
    numbers[reached].push_back(p.from.number);
    return reached != resource_limit::none;
  });
  auto why = ctx.core->propose(std::move(batch.proposals), ctx.now_ms, from);
  auto* peer = ctx.peers.find(from);
  if (!peer) return;
  for (auto& [reached, refused] : numbers) {
    if (reached != resource_limit::none)
      ctx.send(*peer, forward_refusal{process, std::move(refused), raft::refusal::overloaded, reached});
    else if (why != raft::refusal::none)
      ctx.send(*peer, forward_refusal{process, std::move(refused), why, reached});
  }
}

} // namespace troupe
