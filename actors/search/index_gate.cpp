#include "actors/search/index_gate.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace troupe {

bool index_gate::make_room_for(party_id party) {
  if (!full()) return true;
  std::map<party_id, std::size_t> counts{{party, 1}};
  for (const auto* queue : {&waiting_, &repeats_})
    for (const auto& one : *queue)
      ++counts[one.what.party];
  const auto greediest = *std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
  if (greediest.second == counts[party]) return false;
  for (auto* queue : {&waiting_, &repeats_}) {
    const auto newest = std::find_if(queue->rbegin(), queue->rend(),
                                     [&](const auto& one) { return one.what.party == greediest.first; });
    if (newest == queue->rend()) continue;
    refusals_.push_back(std::move(newest->what.displace));
    queue->erase(std::next(newest).base());
    break;
  }
  return true;
}

void index_gate::add_search(search one) {
  if (!closed_) waiting_.push_back({++last_, std::move(one)});
}

index_gate::reader index_gate::add_saver(std::function<bool()> is_wanted, part_set parts) {
  const auto who = ++last_;
  readers_.emplace(who, open_reader{kind::saver, {who, {{}, std::move(is_wanted)}}, std::move(parts)});
  return who;
}

index_gate::reader index_gate::add_writer(part_set parts) {
  const auto who = ++last_;
  readers_.emplace(who, open_reader{kind::writer, {who, {}}, std::move(parts)});
  return who;
}

void index_gate::change(action what, changed_parts parts) {
  changes_.push_back({++last_, std::move(what), std::move(parts)});
}

void index_gate::rearrange(action what, spares_parts spares) {
  changes_.push_back({++last_, std::move(what), part_set::all, std::move(spares)});
}

void index_gate::next_turn(reader who, std::function<void(bool)> answer, std::optional<part_set> parts) {
  auto& one = readers_.at(who);
  if (!may_go_on(one) || (one.is == kind::quick && !has_slow_room()))
    return refusals_.push_back(std::bind_front(std::move(answer), false));
  if (one.is == kind::quick) {
    one.is = kind::slow;
    --quick_;
    ++slow_;
    slow_shares_.add(one.of.what.party, who);
  }
  if (parts) one.parts = *std::move(parts);
  one.answer = std::move(answer);
  (one.is == kind::saver ? paused_savers_ : paused_searches_).push_back(who);
}

bool index_gate::may_go_on(const open_reader& one) const {
  return !one.passes || (one.turns < passing_turns_max && way_of(one.of.number, one.parts) != way::blocked);
}

index_gate::waiting_search index_gate::remove(reader who) {
  auto one = std::move(readers_.at(who));
  readers_.erase(who);
  if (one.is == kind::quick) --quick_;
  if (one.is == kind::slow) --slow_;
  slow_shares_.remove(who);
  return std::move(one.of);
}

void index_gate::end(reader who) {
  remove(who);
}

void index_gate::repeat(reader who) {
  auto one = remove(who);
  if (!closed_) repeats_.push_back(std::move(one));
}

void index_gate::expire() {
  const auto has_expired = [this](const waiting_search& one) {
    if (one.what.is_wanted()) return false;
    refusals_.push_back(one.what.expire);
    return true;
  };
  std::erase_if(waiting_, has_expired);
  std::erase_if(repeats_, has_expired);
}

void index_gate::close() {
  closed_ = true;
  waiting_.clear();
  repeats_.clear();
}

index_gate::action index_gate::next_action() {
  if (!refusals_.empty()) {
    auto first = std::move(refusals_.front());
    refusals_.pop_front();
    return first;
  }
  auto next = next_change();
  if (!next) next = share_slow_room();
  if (!next && quick_ < threads_) next = begin_one(waiting_, kind::quick);
  if (!next) next = resume_search();
  return next ? next : resume_saver();
}

/// A change waits for the open readers of its parts, and for the searches of them that came before it. It
/// also lets the earlier searches of other parts begin that lack only a thread. A change may take long, and
/// otherwise only one search for each thread would begin between two of them. It passes an earlier change of
/// its parts only if that has to wait long, or else one writer after the other could starve that change.
bool index_gate::may_change(const waiting_change& one) const {
  if (readers_.empty() && waiting_.empty()) return true;
  const auto parts = one.parts();
  for (const auto& [who, open] : readers_)
    if (!(open.answer && may_pause_for(open, one)) && open.parts.overlaps(parts)) return false;
  if (way_of(one.number, parts) == way::blocked) return false;
  for (auto next = waiting_.begin(); next != waiting_.end() && next->number < one.number; ++next)
    if (const auto read = next->what.parts();
        read && !has_writer(*read) && (read->overlaps(parts) || way_of(next->number, *read) != way::blocked))
      return false;
  return true;
}

index_gate::action index_gate::next_change() {
  const auto next = std::ranges::find_if(changes_, [this](const auto& one) { return may_change(one); });
  if (next == changes_.end()) return nullptr;
  auto what = std::move(next->what);
  changes_.erase(next);
  return what;
}

/// A search that passes a change has to go on, because that change, and all behind it, may wait for its end.
bool index_gate::may_pause_for(const open_reader& reader, const waiting_change& change) {
  return reader.is == kind::saver ||
         (reader.is == kind::slow && !reader.passes && change.spares && change.spares(reader.parts));
}

bool index_gate::is_held(const waiting_change& change, const part_set& parts, bool counts_saver) const {
  return std::ranges::any_of(readers_, [&](const auto& entry) {
    const auto& one = entry.second;
    const bool is_long = one.is == kind::writer ||
                         (one.is == kind::slow && !one.passes && !may_pause_for(one, change)) ||
                         (one.is == kind::saver && counts_saver && !one.answer);
    return is_long && one.parts.overlaps(parts);
  });
}

bool index_gate::has_writer(const part_set& parts) const {
  return std::ranges::any_of(readers_, [&](const auto& entry) {
    return entry.second.is == kind::writer && entry.second.parts.overlaps(parts);
  });
}

index_gate::way index_gate::way_of(arrival number, const part_set& parts) const {
  if (has_writer(parts)) return way::blocked;
  auto found = way::free;
  for (auto next = changes_.begin(); next != changes_.end() && next->number < number; ++next) {
    const auto changed = next->parts();
    if (!changed.overlaps(parts)) continue;
    if (!is_held(*next, changed)) return way::blocked;
    found = way::passes;
  }
  return found;
}

std::optional<std::pair<index_gate::part_set, index_gate::way>>
index_gate::beginning_of(const waiting_search& one, kind as) const {
  auto parts = one.what.parts();
  if (!parts) return std::nullopt;
  const auto its_way = way_of(as == kind::slow ? last_ + 1 : one.number, *parts);
  if (its_way == way::blocked || (as == kind::slow && its_way == way::passes)) return std::nullopt;
  return std::pair{*std::move(parts), its_way};
}

index_gate::action index_gate::begin_one(std::deque<waiting_search>& from, kind as, std::size_t slow_max) {
  for (auto next = from.begin(); next != from.end(); ++next) {
    auto beginning =
        slow_shares_.held_by(next->what.party) <= slow_max ? beginning_of(*next, as) : std::nullopt;
    if (!beginning) continue;
    auto one = std::move(*next);
    from.erase(next);
    const auto who = ++last_;
    action begin = std::bind_front(one.what.begin, who, as == kind::slow);
    if (as == kind::slow) slow_shares_.add(one.what.party, who);
    readers_.emplace(
        who, open_reader{as, std::move(one), std::move(beginning->first), beginning->second == way::passes});
    ++(as == kind::slow ? slow_ : quick_);
    return begin;
  }
  return nullptr;
}

index_gate::action index_gate::share_slow_room() {
  if (repeats_.empty()) return nullptr;
  if (has_slow_room()) {
    std::set<std::size_t> counts;
    for (const auto& one : repeats_)
      counts.insert(slow_shares_.held_by(one.what.party));
    for (const auto count : counts)
      if (auto begin = begin_one(repeats_, kind::slow, count)) return begin;
    return nullptr;
  }
  const auto is_owed_room = [this](const waiting_search& one) {
    return slow_shares_.victim_for(one.what.party) && beginning_of(one, kind::slow);
  };
  if (std::ranges::any_of(readers_, [](const auto& entry) { return entry.second.is_ousted; }) ||
      std::ranges::none_of(repeats_, is_owed_room))
    return nullptr;
  // The search with the fewest turns loses the least work.
  const auto greediest = readers_.at(slow_shares_.oldest_of_greediest().value()).of.what.party;
  const auto victim = std::ranges::min_element(paused_searches_, {}, [&](reader who) {
    const auto& one = readers_.at(who);
    return std::pair{one.of.what.party != greediest, one.turns};
  });
  if (victim == paused_searches_.end() || readers_.at(*victim).of.what.party != greediest) return nullptr;
  auto& one = readers_.at(*victim);
  paused_searches_.erase(victim);
  one.is_ousted = true;
  return std::bind_front(std::exchange(one.answer, nullptr), false);
}

index_gate::action index_gate::resume_search() {
  const auto slow_turns = slow_ - paused_searches_.size();
  if (paused_searches_.empty() || (slow_turns != 0 && slow_turns + quick_ >= threads_)) return nullptr;
  const auto stays_paused = [this](reader who) {
    return std::ranges::any_of(changes_, [&](const waiting_change& change) {
      return may_pause_for(readers_.at(who), change) && !is_held(change, change.parts());
    });
  };
  std::map<party_id, std::uint64_t> last_turns;
  for (const auto& [who, open] : readers_)
    last_turns[open.of.what.party] = std::max(last_turns[open.of.what.party], open.resumed);
  const auto next = std::ranges::min_element(paused_searches_, {}, [&](reader who) {
    return std::pair{stays_paused(who), last_turns[readers_.at(who).of.what.party]};
  });
  if (stays_paused(*next)) return nullptr;
  auto& one = readers_.at(*next);
  paused_searches_.erase(next);
  const bool goes_on = !closed_ && may_go_on(one) && one.of.what.is_wanted();
  ++one.turns;
  one.resumed = ++last_;
  return std::bind_front(std::exchange(one.answer, nullptr), goes_on);
}

/// A job that is not wanted ends without regard to changes: the saver's next job may be what they wait for.
index_gate::action index_gate::resume_saver() {
  if (paused_savers_.empty()) return nullptr;
  auto& one = readers_.at(paused_savers_.front());
  const bool is_wanted = one.of.what.is_wanted();
  const auto comes_first = [&](const waiting_change& change) {
    const auto changed = change.parts();
    return changed.overlaps(one.parts) && !is_held(change, changed, false);
  };
  if (is_wanted && (has_writer(one.parts) || std::ranges::any_of(changes_, comes_first))) return nullptr;
  paused_savers_.pop_front();
  return std::bind_front(std::exchange(one.answer, nullptr), is_wanted);
}

} // namespace troupe
