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

std::size_t leases_at_most(const lease_times_request& question) {
  return question.leases.empty() ? limits::leases_at_once_max : question.leases.size();
}

} // namespace

bool lease_reads::accept(const request& r, const read_request& read, const answer_sink_actor& caller) {
  auto question = read.mode == consistency::linearizable ? question_of(read.body) : std::nullopt;
  // Leaders of lower levels cannot be asked.
  if (!question || ctx_.level < levels::lease_time_left) return false;
  const auto leases = leases_at_most(*question);
  if (waiting_.size() >= waiting_max || waiting_leases_ + leases > waiting_leases_max) return false;
  waiting_leases_ += leases;
  question->process = ctx_.options.incarnation;
  question->number = ++last_number_;
  question->leases_of = ctx_.facts.access.rights_of(r.from.caller)->leases_of();
  routed_query routed{caller, r.id, read.body, ctx_.due_in(r.timeout_ms), r.from.caller, question->leases_of};
  ask(waiting_.emplace(last_number_, waiting_read{std::move(routed), *std::move(question)}).first->second);
  return true;
}

/// Without a leader the read keeps waiting.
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
    lease_times_answer a{asked.process, asked.number, *index,
                         expiry_.clock().times(asked.leases, asked.after, asked.leases_of)};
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
  const auto place = waiting_.find(a.number);
  if (a.process != ctx_.options.incarnation || place == waiting_.end()) return;
  auto read = release(place);
  read.times = std::make_shared<const lease_times>(std::move(a.times));
  ctx_.out.send(query_batch{a.index, {std::move(read)}, ctx_.core->log_time_ms()});
}

routed_query lease_reads::release(read_map::iterator place) {
  auto gone = waiting_.extract(place);
  waiting_leases_ -= leases_at_most(gone.mapped().question);
  return std::move(gone.mapped().read);
}

void lease_reads::ask_again_and_refuse_overdue() {
  for (auto i = waiting_.begin(); i != waiting_.end();) {
    const auto place = i++;
    auto& w = place->second;
    if (w.read.due.passed(ctx_.now_ms)) {
      const auto read = release(place);
      ctx_.answers.refuse(read.sink, read.id, read_not_confirmed(ctx_));
    } else if (!w.again || w.again->passed(ctx_.now_ms) || w.term != ctx_.core->term()) {
      ask(w);
    }
  }
}

} // namespace troupe
