#include "actors/raft/leases/lease_reads.hpp"

#include "actors/raft/requests/refusals.hpp"
#include "command/limits.hpp"

#include <memory>
#include <utility>

namespace troupe {

namespace {

/// The leases whose time the query wants to know.
std::optional<lease_times_request> question_of(const query& q) {
  lease_times_request question;
  if (const auto* keys = std::get_if<lease_keys_query>(&q)) {
    question.leases = {keys->lease};
    return question;
  }
  const auto* leases = std::get_if<lease_query>(&q);
  if (!leases || !leases->with_time_left) return std::nullopt;
  question.leases = leases->ids;
  question.after = leases->after;
  return question;
}

} // namespace

bool lease_reads::accept(const request& r, const read_request& read, const answer_sink_actor& caller) {
  auto question = read.mode == consistency::linearizable ? question_of(read.body) : std::nullopt;
  if (!question) return false;
  const auto leases = question->leases.empty() ? limits::leases_at_once_max : question->leases.size();
  if (!waiting_.has_room(leases)) return false;
  auto& w =
      *waiting_.add(caller, r.id, r.timeout_ms,
                    {read.body, r.from.caller, r.local.sees_foreign_leases, *std::move(question)}, leases);
  w.question.process = ctx_.options.incarnation;
  w.question.number = w.number;
  if (w.question.leases.empty())
    w.question.leases_of = ctx_.facts.access.rights_of(r.from.caller)->leases_of();
  ask(w);
  return true;
}

void lease_reads::ask(waiting_read& w) {
  if (ctx_.leads())
    count(w.question, [this](lease_times_answer& a) { leader_answered(a); });
  else if (const auto* leader = ctx_.leader_link())
    ctx_.send(*leader, w.question);
  else
    return w.again.reset();
  w.again = ctx_.due_in(ask_again_ms);
  w.term = ctx_.core->term();
}

void lease_reads::count(const lease_times_request& asked, std::function<void(lease_times_answer&)> done) {
  reads_.confirm_leadership([this, asked, done = std::move(done)](std::optional<index_t> index) {
    if (!index || !ctx_.leads()) return;
    lease_times_answer a{asked.process, asked.number, *index, expiry_.times(asked)};
    done(a);
  });
}

void lease_reads::accept_forwarded(const node_id& from, const lease_times_request& asked) {
  if (!ctx_.leads()) return; // the follower asks the next leader
  count(asked, [this, from](lease_times_answer& a) {
    if (const auto* peer = ctx_.peers.find(from)) ctx_.send(*peer, std::move(a));
  });
}

void lease_reads::leader_answered(lease_times_answer& a) {
  const auto* found = waiting_.find(a.number);
  if (a.process != ctx_.options.incarnation || !found) return;
  auto w = waiting_.take(*found);
  routed_query read{w.caller, w.id, std::move(w.what), w.due, w.author, w.question.leases_of};
  read.local.sees_foreign_leases = w.sees_foreign_leases;
  read.times = std::make_shared<const lease_times>(std::move(a.times));
  ctx_.out.send(query_batch{a.index, {std::move(read)}, ctx_.core->log_time_ms()});
}

void lease_reads::ask_again_and_refuse_overdue() {
  waiting_.refuse_overdue([this](auto&) { return read_not_confirmed(ctx_); });
  waiting_.for_each([this](waiting_read& w) {
    if (!w.again || w.again->passed(ctx_.now_ms) || w.term != ctx_.core->term()) ask(w);
  });
}

} // namespace troupe
