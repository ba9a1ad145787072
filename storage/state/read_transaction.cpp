#include "storage/state/read_transaction.hpp"

#include "base/assert.hpp"

namespace troupe::storage {

read_transaction::read_transaction(const transaction& t, const key_space& keys, feature_level level)
    : seen_{keys.oldest_readable(), keys.revision(), keys.revision()},
      limits_(t.is_rich(), level, {}), open_{{&t}} {
  TROUPE_ASSERT(t.only_reads(), "only the log changes the state");
}

void read_transaction::advance_compare(const key_space& keys, work_budget& step) {
  auto& now = open_.back();
  if (!compare_) compare_.emplace(now.of->compares[now.compared], seen_.newest);
  const auto holds = compare_->advance(keys, limits_.budget(), step);
  if (!holds) return;
  compare_.reset();
  now.result.succeeded = *holds;
  ++now.compared;
}

void read_transaction::advance_operation(const key_space& keys, work_budget& step) {
  auto& results = open_.back().result.results;
  const auto& next = open_.back().branch()[results.size()];
  if (const auto* get = std::get_if<get_operation>(&next)) {
    step.spend(work::of_lookup);
    const auto* found = visible(keys.versions_of(get->key), seen_.newest);
    results.emplace_back(get_result{limits_.value_for_result(get->key, found)});
  } else if (const auto* range = std::get_if<range_operation>(&next)) {
    if (!range_) range_.emplace(*range, seen_);
    auto found = range_->advance(keys, limits_, step);
    if (!found) return;
    range_.reset();
    results.emplace_back(*std::move(found));
  } else {
    step.spend(work::of_lookup);
    open_.push_back({&std::get<transaction>(next)});
  }
}

command_result read_transaction::finish() {
  command_result r;
  r.revision = seen_.newest;
  r.code = limits_.verdict();
  if (r.code != outcome::applied) return r;
  r.succeeded = open_.front().result.succeeded;
  r.truncated = limits_.results_too_large();
  if (!r.truncated) r.results = std::move(open_.front().result.results);
  return r;
}

std::optional<command_result> read_transaction::advance(const key_space& keys, work_budget& step) {
  for (bool is_first = true; !limits_.is_decided(); is_first = false) {
    auto& now = open_.back();
    if (now.compares() || now.result.results.size() < now.branch().size()) {
      if (!is_first && step.is_used_up()) return std::nullopt;
      now.compares() ? advance_compare(keys, step) : advance_operation(keys, step);
    } else if (open_.size() > 1) {
      auto nested = std::move(now.result);
      open_.pop_back();
      open_.back().result.results.emplace_back(std::move(nested));
    } else {
      break;
    }
  }
  return finish();
}

} // namespace troupe::storage
