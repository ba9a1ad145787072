#include "storage/state/transaction_limits.hpp"

namespace troupe::storage {

namespace {

/// Which of several refusals wins. An apply rule: logs of every release must replay to the same outcomes.
enum class refusal_rank : std::uint8_t { none, value, target, size };

refusal_rank rank_of(outcome why) {
  switch (why) {
  case outcome::applied: return refusal_rank::none;
  case outcome::result_too_large:
  case outcome::scan_too_large:
  case outcome::range_too_large: return refusal_rank::size;
  case outcome::key_absent:
  case outcome::lease_unknown:
  case outcome::lease_full: return refusal_rank::target;
  default: return refusal_rank::value;
  }
}

} // namespace

std::optional<key_value> transaction_limits::value_for_result(std::string_view key, const version* v,
                                                              bool with_value) {
  if (v == nullptr) return std::nullopt;
  result_bytes_ +=
      key.size() + (with_value ? v->value.size() : 0) + (is_rich_ ? limits::result_item_charge : 0);
  if (results_too_large()) {
    if (is_rich_) refuse(outcome::result_too_large);
    return std::nullopt;
  }
  auto value = as_key_value(key, *v, with_value);
  // Results are remembered, so they are part of the replicated state.
  if (level_ < levels::rich_transactions) value.lease = {};
  return value;
}

void transaction_limits::refuse(outcome why, std::string cause) {
  if (rank_of(why) <= rank_of(refusal_)) return;
  refusal_ = why;
  cause_ = std::move(cause);
}

bool transaction_limits::is_decided() const {
  return rank_of(refusal_) == refusal_rank::size || budget_.exceeded();
}

outcome transaction_limits::verdict() {
  if (budget_.exceeded()) refuse(outcome::scan_too_large);
  return refusal_;
}

} // namespace troupe::storage
