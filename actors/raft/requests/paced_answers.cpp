#include "actors/raft/requests/paced_answers.hpp"

#include "command/command_pieces.hpp"

#include <algorithm>

namespace troupe {

namespace {

/// Returns the range from the first key to the last whose value a bulk write gives or patches. Returns
/// nothing for any other command.
std::optional<key_ranges::range> keys_of_bulk(const blob& command) {
  std::size_t written = 0;
  std::string first;
  std::string last;
  const auto add = [&](const auto& op) {
    const auto f = op.footprint();
    if (f.writes != write_kind::value || f.keys.is_range) return;
    if (written++ == 0 || f.keys.start < first) first = f.keys.start;
    if (f.keys.start > last) last = f.keys.start;
  };
  decode_in_pieces(command.view(), [&](const auto& piece) {
    if (const auto* t = std::get_if<transaction>(&piece.body)) for_each_operation(*t, add);
    return true;
  });
  const bool is_bulk =
      written >= paced_answers::bulk_operations || command.size() >= paced_answers::bulk_bytes;
  if (written == 0 || !is_bulk) return std::nullopt;
  return key_ranges::range{std::move(first), last + '\0'};
}

} // namespace

void paced_answers::answer_write(const pending_write& w, command_result result) {
  const bool may_wait = !congested_.empty() && result.code == outcome::applied && !result.replayed &&
                        waiting_.size() < waiting_max;
  auto keys = may_wait ? keys_of_bulk(w.command) : std::nullopt;
  if (!keys || !congested_.overlaps(keys->start, keys->end))
    return ctx_.answers.add(w.caller, answer{w.id, std::move(result)});
  const auto wait_ms = std::min(wait_ms_max, (w.due.end_ms(ctx_.now_ms) - ctx_.now_ms) / 5);
  waiting_.push_back({w.caller, answer{w.id, std::move(result)}, *std::move(keys), ctx_.due_in(wait_ms)});
}

void paced_answers::congestion_changed(key_ranges keys) {
  congested_ = std::move(keys);
  answer_overdue();
}

void paced_answers::answer_overdue() {
  std::erase_if(waiting_, [this](waiting& one) {
    if (!one.due.passed(ctx_.now_ms) && congested_.overlaps(one.keys.start, one.keys.end)) return false;
    ctx_.answers.add(one.caller, std::move(one.what));
    return true;
  });
}

} // namespace troupe
