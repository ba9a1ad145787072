#include "actors/raft/leases/unapplied_entries.hpp"

#include "base/deliberate_bug.hpp"
#include "command/command_pieces.hpp"

#include <algorithm>

namespace troupe {

void unapplied_entries::add(const std::vector<entry>& entries) {
  // A snapshot has replaced the entries in between.
  if (entries.front().index != last_ + 1) applied(entries.front().index - 1);
  last_ = entries.back().index;
  for (const auto& e : entries)
    if (e.kind == entry_kind::command) encoded_.emplace_back(e.index, e.payload);
}

void unapplied_entries::applied(index_t index) {
  before_ = std::max(before_, index);
  last_ = std::max(last_, index);
  while (!decoded_.empty() && decoded_.front().last <= index)
    decoded_.pop_front();
  while (!encoded_.empty() && encoded_.front().first <= index)
    encoded_.pop_front();
}

void unapplied_entries::effects::add(const command& c, index_t index) {
  if (const auto* t = std::get_if<transaction>(&c.body)) {
    for_each_operation(*t, [&](const auto& op) {
      const auto f = op.footprint();
      if (f.expiry != nullptr && f.expiry->when == key_end::kind::lease)
        leases.emplace_back(f.expiry->lease, index);
      if (f.writes != write_kind::value && f.writes != write_kind::expiry) return;
      if (f.keys.is_range)
        ranges.push_back({{std::string{f.keys.start}, std::string{f.keys.end}}, index});
      else
        keys.emplace_back(f.keys.start, index);
    });
  } else if (const auto* grant = std::get_if<grant_lease>(&c.body)) {
    leases.emplace_back(grant->id, index);
  } else if (const auto* revoke = std::get_if<revoke_lease>(&c.body)) {
    if (!deliberately(bug::renewal_passes_revocation)) leases.emplace_back(revoke->id, index);
  } else if (const auto* due = std::get_if<expire_keys>(&c.body)) {
    for (const auto id : due->leases)
      leases.emplace_back(id, index);
  } else if (std::holds_alternative<access_change>(c.body)) {
    of_all.push_back(index);
  }
}

bool unapplied_entries::decode_upto(index_t index) {
  const auto is_done = [&] { return encoded_.empty() || encoded_.front().first > index; };
  if (is_done() || decoded_in_turn_ >= turn_bytes) return is_done();
  auto& found = decoded_.emplace_back(effects{encoded_.front().first, index});
  for (; !is_done() && decoded_in_turn_ < turn_bytes; encoded_.pop_front()) {
    const auto at = encoded_.front().first;
    const auto& bytes = encoded_.front().second;
    found.last = at;
    decoded_in_turn_ += bytes.size();
    const auto add = [&](const command& piece) {
      found.add(piece, at);
      return true;
    };
    if (!decode_in_pieces(bytes.view(), add)) found.of_all.push_back(at);
  }
  if (!std::ranges::is_sorted(found.keys)) std::ranges::sort(found.keys);
  std::ranges::sort(found.leases);
  return is_done();
}

std::optional<index_t> unapplied_entries::affecting(lease_id id, const storage::lease_change* state,
                                                    index_t upto) const {
  std::optional<index_t> found;
  const auto note = [&](index_t index) {
    if (index > before_ && index <= upto) found = index;
  };
  const auto note_between = [&]<class T>(const by_entry<T>& sorted, const T& least, const T& most) {
    auto next = std::ranges::lower_bound(sorted, least, {}, &std::pair<T, index_t>::first);
    for (; !found && next != sorted.end() && next->first <= most; ++next)
      note(next->second);
  };
  for (auto some = decoded_.begin(); !found && some != decoded_.end() && some->first <= upto; ++some) {
    std::ranges::for_each(some->of_all, note);
    note_between(some->leases, id, id);
    if (state == nullptr) note_between(some->leases, lease_id{}, lease_id{});
    if (state == nullptr || state->keys == 0) continue;
    note_between(some->keys, state->first_key, state->last_key);
    for (const auto& [range, index] : some->ranges)
      if (range.start <= state->last_key && (range.end.empty() || range.end > state->first_key)) note(index);
  }
  return found;
}

} // namespace troupe
