#include "actors/storage/storage_reads.hpp"

#include "actors/storage/lease_queries.hpp"
#include "actors/unreadable_value.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/state/permissions.hpp"
#include "storage/state/result_values.hpp"
#include "values/value_cache.hpp"

namespace troupe {

namespace {

std::optional<revision_t> revision_asked(const query& q) {
  return std::visit([](auto& what) { return what.at; }, q);
}

bool asks_for_leases(const query& q) {
  return std::holds_alternative<lease_query>(q) || std::holds_alternative<lease_keys_query>(q);
}

/// A get at an old revision passes all newer versions of its key.
bool is_get_of_newest(const query& q) {
  return std::holds_alternative<get_query>(q) && !revision_asked(q);
}

} // namespace

storage::work_budget storage_reads::new_turn() const {
  return storage::work_budget{options_.read_work * static_cast<storage::work_t>(options_.read_steps)};
}

void storage_reads::accept(query_batch& batch) {
  // It goes back when a new leader has counted less time than this node.
  if (batch.log_time_ms != 0) log_time_ms_ = batch.log_time_ms;
  const bool is_ready = batch.index <= machine_.applied() || deliberately(bug::read_before_applied);
  auto turn = new_turn();
  for (auto& q : batch.queries) {
    if (is_ready)
      begin_or_queue(std::move(q), turn);
    else
      waiting_.until_index(batch.index, std::move(q));
  }
}

void storage_reads::applied() {
  auto turn = new_turn();
  for (auto& q : waiting_.ready(machine_.applied(), machine_.revision()))
    begin_or_queue(std::move(q), turn);
}

void storage_reads::step() {
  auto turn = new_turn();
  if (!begun_.empty()) {
    auto next = std::move(begun_.front());
    begun_.pop_front();
    advance(std::move(next), turn);
  }
  for (bool is_first = true; !unbegun_.empty() && (is_first || !turn.is_used_up()); is_first = false) {
    auto next = std::move(unbegun_.front());
    unbegun_.pop_front();
    begin(std::move(next), turn);
  }
}

void storage_reads::begin_or_queue(routed_query q, storage::work_budget& turn) {
  const bool is_short =
      q.is_renewal || (!q.read_only && is_get_of_newest(q.request) && q.caller.filter().empty());
  if (is_short || !turn.is_used_up()) return begin(std::move(q), turn);
  unbegun_.push_back(std::move(q));
}

void storage_reads::begin(routed_query q, storage::work_budget& turn) try {
  if (!is_allowed(q)) return;
  if (q.read_only) {
    storage::long_read progress{machine_, q.read_only};
    return advance({std::move(q), std::move(progress)}, turn);
  }
  const auto is_shown = token_tests_.of(q.caller.filter());
  if (auto* range = std::get_if<range_query>(&q.request)) {
    if (is_shown) range->at.reset(); // A cursor is no way to old revisions.
    const auto* pages = q.local.pages_of ? pages_.find(q.local.pages_of) : nullptr;
    storage::long_read progress{machine_, *range, log_time_ms_, pages, is_shown};
    return advance({std::move(q), std::move(progress)}, turn);
  }
  // The other listings bound their pages themselves.
  turn.spend(is_get_of_newest(q.request) ? storage::work::of_lookup : options_.read_work);
  if (asks_for_leases(q.request)) return answer_leases(q);
  auto found = machine_.run(q.request, log_time_ms_);
  // Of these reads, a caller with a filter may only get one key.
  if (is_shown && !found.items.empty() && !is_shown(found.items.front(), turn)) {
    found.items.clear();
    found.ends.clear();
    found.vectors.clear();
  }
  finish(std::move(q), std::move(found));
} catch (const unreadable_value& why) {
  answers_.refuse(q.sink, q.id, refusal_for(why));
}

void storage_reads::advance(begun_read one, storage::work_budget& turn) try {
  storage::work_budget step{options_.read_work};
  auto found = one.progress.advance(machine_, step);
  turn.spend(options_.read_work - step.left());
  if (!found) return begun_.push_back(std::move(one));
  if (!is_allowed(one.read)) return;
  if (auto* page = std::get_if<query_result>(&*found)) return finish(std::move(one.read), std::move(*page));
  finish(one.read, std::get<command_result>(*std::move(found)));
} catch (const unreadable_value& why) {
  answers_.refuse(one.read.sink, one.read.id, refusal_for(why));
}

bool storage_reads::is_allowed(const routed_query& q) {
  const auto& access = machine_.access();
  auto why = q.read_only ? authorize(access, q.caller, *q.read_only) : authorize(access, q.caller, q.request);
  if (!why) return true;
  deny(q, *std::move(why));
  return false;
}

void storage_reads::deny(const routed_query& q, refusal why) {
  denials_.add(machine_.access(), q.caller, why);
  answers_.refuse(q.sink, q.id, std::move(why));
}

void storage_reads::finish(routed_query q, query_result found) {
  if (q.local.pages_of) pages_.page_read(q.local.pages_of, machine_, found);
  if (const auto* range = std::get_if<range_query>(&q.request);
      range != nullptr && q.local.resumes_from && q.local.resumes_from <= found.changes_kept_after)
    found.compacted_writes = machine_.compacted_writes(range->start, range->end);
  if (found.code == query_outcome::future && q.wait_for_revision) {
    const auto revision = revision_asked(q.request).value();
    return waiting_.until_revision(revision, std::move(q));
  }
  auto* values = options_.values.get();
  if (values == nullptr || all_values(found, [values](blob& value) { return values->load_if_cached(value); }))
    return answers_.add(q.sink, answer{q.id, std::move(found)});
  pass_to_reader(q, answer{q.id, std::move(found)});
}

void storage_reads::finish(const routed_query& q, command_result found) {
  bool is_loaded = true;
  if (auto* values = options_.values.get())
    storage::for_each_value(found,
                            [&](blob& value) { is_loaded = is_loaded && values->load_if_cached(value); });
  if (is_loaded) return answers_.add(q.sink, answer{q.id, std::move(found)});
  pass_to_reader(q, answer{q.id, std::move(found)});
}

void storage_reads::pass_to_reader(const routed_query& q, answer found) {
  const auto& reader = *std::ranges::min_element(options_.readers, {}, &value_reader::waiting);
  if (reader.waiting() > value_reader::waiting_max) return answers_.refuse(q.sink, q.id, overloaded());
  out_.to_reader(reader.actor, cold_read{q.sink, std::move(found), reader.ticket});
}

void storage_reads::answer_leases(const routed_query& q) {
  auto found = run_lease_query(machine_, q, log_time_ms_);
  if (auto* why = std::get_if<refusal>(&found)) return deny(q, std::move(*why));
  if (auto* result = std::get_if<query_result>(&found))
    return answers_.add(q.sink, answer{q.id, std::move(*result)});
  const auto left_ms = static_cast<std::uint32_t>(std::max<std::int64_t>(q.due.end_ms(now_ms_) - now_ms_, 1));
  out_.to_raft({q.id, left_ms, std::get<renew_leases_request>(std::move(found)), {member_caller}}, q.sink);
}

void storage_reads::time_passed(std::int64_t now_ms) {
  now_ms_ = now_ms;
  for (auto& q : waiting_.overdue(now_ms)) {
    refusal why{refusal_kind::timed_out, 0, "this node has not yet applied the entries that the read needs"};
    if (auto at = revision_asked(q.request); at && *at > machine_.revision())
      why.detail = "revision " + std::to_string(at->value) + " does not exist yet";
    answers_.refuse(q.sink, q.id, std::move(why));
  }
  const auto is_overdue = [this](routed_query& q) {
    if (!q.due.passed(now_ms_)) return false;
    answers_.refuse(q.sink, q.id, {refusal_kind::timed_out, 0, "the read took longer than its timeout"});
    return true;
  };
  std::erase_if(unbegun_, is_overdue);
  std::erase_if(begun_, [&](begun_read& one) { return is_overdue(one.read); });
  pages_.forget_abandoned();
  denials_.time_passed(now_ms);
}

void storage_reads::begin_again() {
  for (auto& one : std::exchange(begun_, {}))
    unbegun_.push_back(std::move(one.read));
}

void storage_reads::release(const refusal& why) {
  begin_again();
  pages_.clear();
  for (const auto& q : std::exchange(unbegun_, {}))
    answers_.refuse(q.sink, q.id, why);
}

} // namespace troupe
