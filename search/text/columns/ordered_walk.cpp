#include "search/text/columns/ordered_walk.hpp"

#include "search/documents/scalars.hpp"

namespace troupe::search {

namespace {

/// Reading a string takes as long as so many steps of a walk, and reading a number as long as one.
constexpr std::uint64_t steps_of_string = 8;

/// Tells quickly that a slot is not in a set. It spares most slots the binary search of a list.
class slot_sieve {
public:
  explicit slot_sieve(const slot_set& set) : set_(set), maybe_(std::bit_ceil(16 * set.list().size() + 1)) {
    for (const auto s : set.list())
      maybe_[s & (maybe_.size() - 1)] = true;
  }

  bool contains(slot_t s) const {
    return (!set_.is_list() || maybe_[s & (maybe_.size() - 1)]) && set_.contains(s);
  }

private:
  const slot_set& set_;
  std::vector<bool> maybe_;
};

/// Returns the undecided slots up to the key at which there are as many as are wanted, or nothing if that
/// takes too many steps. It begins at the key `start`, whose slots do not count.
std::optional<slot_set> walk(const value_order& order, const fact_slots& facts, const slot_table& table,
                             pace pacing, bool descending, const slot_choice& choice, std::uint64_t steps,
                             std::optional<value_order::key> start) {
  auto runs =
      descending ? order.find({0, start.value_or(UINT32_MAX)}) : order.find({start.value_or(0), UINT32_MAX});
  const slot_sieve undecided{choice.undecided};
  slot_set found(table.end());
  std::size_t count = 0;
  value_order::key last = 0;
  const auto head = [descending](auto run) { return descending ? ~run.back() : run.front(); };
  for (; !runs.empty() && steps > 0; --steps) {
    pacing.spend(20);
    const auto run = std::ranges::min_element(runs, {}, head);
    const auto next = descending ? run->back() : run->front();
    if (std::exchange(last, value_order::key_of(next)) != value_order::key_of(next) && count >= choice.wanted)
      return found;
    *run = descending ? run->first(run->size() - 1) : run->subspan(1);
    if (run->empty()) runs.erase(run);
    const auto s = table.from_stored(facts[value_order::position_of(next)]);
    if (!undecided.contains(s) || found.contains(s)) continue;
    found.insert(s);
    if (last != start) ++count;
  }
  return std::nullopt;
}

/// Returns the key of a sort value in an ordered index, if it has the type of that index.
std::optional<value_order::key> key_in_order(const sort_value& value, bool of_times) {
  if (!of_times && value.tag == sort_value::kind::number)
    return value_order::key_of_number(value.number.nearest);
  const auto time = of_times ? time_in(value) : std::nullopt;
  return time.transform([](std::int64_t t) { return value_order::key_of_time(static_cast<double>(t)); });
}

} // namespace

void keep_first_by_order(const inverted_index& index, pace pacing, field_number f, bool descending,
                         slot_choice& choice, order_requests* requests, const sort_value* after) {
  const auto& columns = index.columns();
  const auto c = columns.find(f);
  const bool of_times = c->numbers.slots.empty();
  const auto& facts = of_times ? c->keywords.slots : c->numbers.slots;
  const auto facts_min = columns.source().ordered_facts_min;
  // In a sort, numbers mix with large numbers, and strings come behind the other types.
  if (facts.size() < facts_min || (of_times ? facts.size() != c->size() : !c->large_numbers.slots.empty()))
    return;
  // A document that the walk meets behind the start might have another fact before it.
  const auto start = after != nullptr ? key_in_order(*after, of_times) : std::nullopt;
  if (after != nullptr && (!start || c->may_repeat())) return;
  const auto matches = choice.undecided.count();
  const auto steps = matches * (of_times ? steps_of_string : 1);
  if (matches < facts_min / 64 ||
      2 * choice.wanted * facts.size() / std::max<std::uint64_t>(matches, 1) > steps)
    return;
  const order_name name{f, of_times ? order_name::type::keywords : order_name::type::numbers, of_times};
  const auto* order = columns.orders().find(name);
  if (order == nullptr) {
    if (requests != nullptr &&
        (!of_times || time_of_string(columns.keyword(c->keywords.values.back()).view())))
      requests->insert(name);
    return;
  }
  // The strings that are no times have the key 0, but another place in a sort.
  if (facts.size() - order->covered() > steps || (of_times && !order->find({0, 0}).empty())) return;
  auto first = walk(*order, facts, index.slots(), pacing, descending, choice, steps, start);
  if (!first) return;
  pacing.spend(10 * (facts.size() - order->covered()));
  for (auto at = order->covered(); at < facts.size(); ++at)
    if (const auto s = index.slots().from_stored(facts[at]); choice.undecided.contains(s)) first->insert(s);
  choice.undecided = *std::move(first);
}

} // namespace troupe::search
