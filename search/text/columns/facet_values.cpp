// The entries of a facet without buckets: the different values of its field.

#include "search/text/columns/facet_entries.hpp"

#include <algorithm>
#include <numeric>
#include <ranges>

namespace troupe::search {

namespace {

/// Entries come in ascending order of this: their statistic, and then their negated count.
using entry_rank = std::pair<long double, std::int64_t>;

struct ranked_entry {
  entry_rank rank;
  std::uint32_t number;
  facet_value shown;
};

/// The first `limit` values of one type.
template <class Value>
class first_values {
public:
  explicit first_values(std::size_t limit) : limit_(limit) {}

  void offer(entry_rank rank, Value value, std::uint32_t number) {
    ranked_value one{rank, std::move(value), number};
    if (was_cut_ && !(one < kept_[limit_ - 1])) return;
    kept_.push_back(std::move(one));
    if (kept_.size() == 2 * limit_) cut();
  }
  template <class Show>
  void append_to(std::vector<ranked_entry>& out, facet_value::type tag, Show show) {
    if (kept_.size() > limit_) cut();
    std::ranges::sort(kept_, std::less{});
    out.reserve(out.size() + kept_.size());
    for (const auto& [rank, value, number] : kept_)
      out.push_back({rank, number, {show(value), static_cast<std::uint64_t>(-rank.second), tag}});
  }

private:
  using ranked_value = std::tuple<entry_rank, Value, std::uint32_t>;

  /// Keeps the first `limit_` values, with the last of them at the end.
  void cut() {
    const auto end = kept_.begin() + static_cast<std::ptrdiff_t>(limit_);
    std::ranges::nth_element(kept_, end - 1, std::less{});
    kept_.erase(end, kept_.end());
    was_cut_ = true;
  }

  std::size_t limit_;
  std::vector<ranked_value> kept_;
  bool was_cut_ = false;
};

void count_values(std::size_t indexes, counted_field& field, value_counts& counts) {
  const auto own_key = [](auto fact) { return key_of_fact(fact); };
  for (std::size_t place = 0; place < indexes; ++place)
    if (const auto* c = field.column(place)) {
      counts.add(place, c->numbers, own_key);
      counts.add(place, c->large_numbers, own_key);
      counts.add(place, c->booleans, own_key);
    }
  const auto is_counted = [&](counted_key spelt) { return counts.contains(spelt); };
  for (std::size_t place = 0; place < indexes; ++place)
    if (const auto* c = field.column(place)) {
      if (field.is_plain())
        counts.add(place, c->keywords, own_key);
      else
        counts.add(place, c->keywords, [&](term_id id) { return field.key_of(place, id, is_counted); });
      field.each_long_string(
          place, [&](slot_t s, counted_key key, const std::string& /*text*/) { counts.add(place, s, key); });
      counts.end_column(place);
    }
}

/// Returns the first part of the entry_rank of each entry. Those without numbers come last.
std::vector<long double> statistics_of(const value_counts& counts, const facet_order& order, pace pacing) {
  // That bounds the memory of their summaries.
  constexpr std::uint32_t entries_at_once = 1 << 18;
  std::vector<long double> all;
  all.reserve(counts.size());
  for (std::uint32_t first = 0; first < counts.size(); first += entries_at_once) {
    std::vector<std::uint32_t> some(std::min(entries_at_once, counts.size() - first));
    std::iota(some.begin(), some.end(), first);
    for (const auto& one : counts.summaries().of(order.field, some)) {
      pacing.spend(50);
      const bool has_none = one.count() == 0 && order.by != facet_order::statistic::count;
      all.push_back(has_none ? std::numeric_limits<long double>::infinity()
                             : one.approximate(order.by) * (order.descending ? -1 : 1));
    }
  }
  return all;
}

/// Returns nothing unless each number was counted as often as the documents have it.
std::optional<number_summary> summary_of_counts(std::span<const counted_slots> all,
                                                const counted_field& field, const value_counts& counts,
                                                pace pacing) {
  if (all.front().groups != nullptr || field.has_keywords() || field.may_repeat()) return std::nullopt;
  number_summary numbers;
  for (std::uint32_t number = 0; number < counts.size(); ++number) {
    pacing.spend(10);
    if (const auto key = counts.key(number); key.more == 0)
      numbers.add(number_of_key(key).nearest, counts[number].count);
    else if (key.more < boolean_mark)
      numbers.add(number_of_key(key), counts[number].count);
  }
  return numbers;
}

/// Precondition: numbers and booleans are in their order, and in front of the strings.
auto first_of_all_types(std::vector<ranked_entry> entries, std::size_t limit) {
  const auto comes_before = [](const ranked_entry& a, const ranked_entry& b) {
    if (a.rank != b.rank) return a.rank < b.rank;
    return b.shown.tag == facet_value::type::string &&
           (a.shown.tag != b.shown.tag || a.shown.value < b.shown.value);
  };
  // Those of one type are in order already.
  if (!std::ranges::is_sorted(entries, comes_before)) std::ranges::stable_sort(entries, comes_before);
  std::vector<std::pair<std::uint32_t, facet_value>> first;
  first.reserve(std::min(limit, entries.size()));
  for (auto& one : entries | std::views::take(limit))
    first.emplace_back(one.number, std::move(one.shown));
  return first;
}

} // namespace

facet_entries value_entries(std::span<const counted_slots> all, pace pacing, const facet_request& facet) {
  counted_field field{all, pacing, facet.field};
  facet_entries out{{all, pacing, field.is_mixed(), {summarised_fields(facet), field.may_repeat()}}};
  auto& counts = out.counts;
  count_values(all.size(), field, counts);
  out.numbers = summary_of_counts(all, field, counts, pacing);
  const auto statistics = facet.sort.empty()
                              ? std::vector<long double>{}
                              : statistics_of(counts, read_facet_order(facet.sort).value(), pacing);
  const auto offer = [&](auto& first, std::uint32_t number, auto value, auto show) {
    pacing.spend(50);
    const auto& one = counts[number];
    if (const auto& is_listed = all[one.place].is_listed; is_listed && !is_listed(show(value))) return;
    ++out.total;
    first.offer({statistics.empty() ? 0 : statistics[number], -std::int64_t{one.count}}, std::move(value),
                number);
  };
  const auto show_number = [](json_number v) { return to_text(v); };
  const auto show_boolean = [](bool v) { return std::string{v ? "true" : "false"}; };
  const auto show_keyword = [](const keyword_text& v) { return std::string{v.view()}; };
  const auto limit = facet.entries_max();
  first_values<json_number> numbers{limit};
  first_values<bool> booleans{limit};
  first_values<keyword_text> keywords{limit};
  for (std::uint32_t number = 0; number < counts.size(); ++number) {
    const auto key = counts.key(number);
    if (const auto& one = counts[number]; one.keyword != term_dictionary::none)
      offer(keywords, number, all[one.place].index->columns().keyword(one.keyword), show_keyword);
    else if (key.more == boolean_mark)
      offer(booleans, number, key.bits != 0, show_boolean);
    else if (key.more < boolean_mark)
      offer(numbers, number, number_of_key(key), show_number);
  }
  // Long strings are read a second time, so that only those are in memory that may be listed.
  first_values<std::string> long_strings{limit};
  std::vector<bool> was_offered(counts.size());
  for (std::size_t place = 0; place < all.size(); ++place)
    if (field.column(place) != nullptr)
      field.each_long_string(place, [&](slot_t /*s*/, counted_key key, const std::string& text) {
        const auto number = counts.find(key);
        if (!was_offered[number]) offer(long_strings, number, text, std::identity{});
        was_offered[number] = true;
      });

  std::vector<ranked_entry> entries;
  numbers.append_to(entries, facet_value::type::number, show_number);
  booleans.append_to(entries, facet_value::type::boolean, show_boolean);
  keywords.append_to(entries, facet_value::type::string, show_keyword);
  long_strings.append_to(entries, facet_value::type::string, std::identity{});
  out.first = first_of_all_types(std::move(entries), limit);
  return out;
}

} // namespace troupe::search
