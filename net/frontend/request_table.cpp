#include "net/frontend/request_table.hpp"

#include "command/answer_size.hpp"
#include "command/unread_values.hpp"
#include "net/frontend/lost_answer.hpp"

namespace troupe::net {

request_table::slot& request_table::free_slot() {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.push_back(std::make_unique<slot>());
    slots_.back()->index = free_.back();
  }
  auto& found = *slots_[free_.back()];
  free_.pop_back();
  return found;
}

request_table::slot* request_table::find(request_id id) const {
  const auto index = id & UINT32_MAX;
  if (index >= slots_.size()) return nullptr;
  auto* found = slots_[index].get();
  return found->open && found->generation == id >> 32 ? found : nullptr;
}

request_id request_table::send(slot& pending, request&& asked, const submit_options& options) {
  if (++pending.generation == 0) ++pending.generation;
  const request_id id = std::uint64_t{pending.generation} << 32 | pending.index;
  pending.open = true;
  ++open_;
  pending.own_budget = options.own_budget;
  if (pending.own_budget) ++of_other_budgets_;
  if (closed_) {
    refuse(pending, lost_answer(false, true));
  } else if (open_ - of_other_budgets_ > budget_.in_flight_max && !options.own_budget) {
    refuse(pending,
           {refusal_kind::overloaded, 1'000, "too many requests are open on this node; nothing was applied"});
  } else {
    const auto received = options.received ? *options.received : loop_.now();
    pending.deadline = received + std::chrono::milliseconds{asked.timeout_ms} + answer_grace;
    pending.may_take_effect = may_take_effect(asked.body);
    pending.is_watch = std::holds_alternative<watch_request>(asked.body);
    pending.whole_answer = options.whole_answer;
    asked.id = id;
    loop_.send(std::move(asked));
  }
  return id;
}

bool request_table::cancel(request_id id) {
  auto* pending = find(id);
  if (!pending || !pending->reply) return false;
  pending->reply.reset();
  // The node still works on it, so it counts until its answer: otherwise cancelling would lift the limit. But
  // a watch may wait for minutes, and the node has a limit of its own for those.
  if (pending->is_watch) refuse(*pending, {});
  return true;
}

void request_table::answered(answer& one) {
  auto* pending = find(one.id);
  if (!pending) return;
  if (!pending->whole_answer) fit_into_memory(one.body);
  // A protocol without truncated results has only this way to say that a write may have been applied.
  if (const auto* applied = std::get_if<command_result>(&one.body);
      pending->whole_answer && applied && has_unread_values(*applied))
    one.body = refusal{refusal_kind::outcome_unknown, 1'000, "the values of the result could not be read"};
  finish(*pending, one.body);
}

void request_table::fit_into_memory(answer_body& body) const {
  if (budget_.memory.can_hold(estimate_size(body).content)) return;
  if (auto* applied = std::get_if<command_result>(&body)) {
    applied->results.clear();
    applied->truncated = true;
  } else {
    body = refusal{refusal_kind::overloaded, 1'000, "too many responses of this node are waiting to be read"};
  }
}

void request_table::finish(slot& pending, answer_body& body) {
  pending.open = false;
  --open_;
  if (pending.own_budget) --of_other_budgets_;
  if (pending.reply) pending.reply(body);
  pending.reply.reset();
  free_.push_back(pending.index);
}

void request_table::refuse(slot& pending, refusal why) {
  answer_body body{std::move(why)};
  finish(pending, body);
}

void request_table::time_passed(clock::time_point now) {
  // By index, because handlers may add slots. Theirs are not due.
  for (std::size_t index = 0, end = slots_.size(); index < end; ++index)
    if (auto& pending = *slots_[index]; pending.open && pending.deadline <= now)
      refuse(pending, lost_answer(pending.may_take_effect, closed_));
}

void request_table::close() {
  closed_ = true;
  time_passed(clock::time_point::max());
}

} // namespace troupe::net
