#include "search/text/columns/entry_summaries.hpp"

#include "base/assert.hpp"
#include "search/text/columns/counted_keys.hpp"

#include <algorithm>
#include <ranges>

namespace troupe::search {

namespace {

/// Their summaries take 2 MiB for each field.
constexpr std::uint32_t early_entries_max = 16'384;

/// Copies the entry and the number of each member that has one, and returns how many these are.
/// Preconditions: the column is not empty and does not repeat, and the slots of the members ascend.
template <class T>
std::size_t gather_numbers(const column_of<T>& column, const slot_table& table,
                           std::span<const entry_member> members, std::span<std::uint32_t> entries,
                           std::span<T> numbers) {
  std::size_t size = 0;
  const auto take = [&](entry_member one, std::size_t at) {
    entries[size] = one.entry;
    numbers[size++] = column.values[at];
  };
  const auto slot = [&](std::size_t at) { return table.from_stored(column.slots[at]); };
  const auto end = column.values.size();
  if (column.slots.is_consecutive()) {
    for (const auto first = slot(0); const auto one : members)
      if (const slot_t at = one.slot - first; at < end) take(one, at);
    return size;
  }
  for (std::size_t at = 0; const auto one : members) {
    // Mostly the next fact is the wanted one.
    if (slot(at) < one.slot) ++at;
    if (at < end && slot(at) < one.slot) at = column.first_of(table, one.slot, at);
    if (at == end) break;
    if (slot(at) == one.slot) take(one, at);
  }
  return size;
}

template <class T, class SummaryOf>
void add_numbers_of_column(const column_of<T>& column, const slot_table& table, pace pacing,
                           std::span<const entry_member> members, SummaryOf summary_of) {
  if (column.repeats) {
    // A document with many entries and many numbers must not take the time of their product.
    for (const auto same : members | std::views::chunk_by([](auto a, auto b) { return a.slot == b.slot; })) {
      const auto numbers = column.of_slot(table, same.front().slot);
      pacing.spend(50 * (1 + numbers.size() + same.size()));
      number_summary own;
      for (const auto number : numbers)
        own.add(number);
      for (const auto one : same)
        if (auto* summary = summary_of(one.entry)) summary->add(own);
    }
    return;
  }
  std::array<std::uint32_t, batch_facts> entries;
  std::array<T, batch_facts> numbers;
  for (std::size_t at = 0; at < members.size(); at += batch_facts) {
    const auto batch = members.subspan(at, std::min(batch_facts, members.size() - at));
    pacing.spend(10 * batch.size());
    // The cache misses of a loop that does nothing else overlap.
    const auto size = gather_numbers<T>(column, table, batch, entries, numbers);
    for (std::size_t i = 0; i < size; ++i)
      if (auto* summary = summary_of(entries[i])) summary->add(numbers[i]);
  }
}

} // namespace

entry_summaries::entry_summaries(std::span<const counted_slots> all, pace pacing, options asked)
    : all_(all), pacing_(pacing),
      // Only kept members can be made unique, and be compared with each other.
      early_entries_(asked.has_several_entries ? 0 : early_entries_max), kept_(all.size()),
      ordered_(all.size()) {
  for (auto& name : asked.fields) {
    auto& field = fields_.emplace_back(std::move(name));
    for (const auto& one : all)
      field.columns.emplace_back(*one.index, field.name);
  }
}

template <class SummaryOf>
void entry_summaries::add_numbers(const summarised_field& field, std::size_t place,
                                  std::span<const entry_member> members, SummaryOf summary_of) const {
  field.columns[place].each([&](const auto& numbers) {
    add_numbers_of_column(numbers, all_[place].index->slots(), pacing_, members, summary_of);
  });
}

void entry_summaries::add(std::size_t place, std::span<const entry_member> members, std::uint32_t entries) {
  if (fields_.empty()) return;
  entries_ = entries;
  if (entries > early_entries_) {
    // Growing would copy many megabytes without a pause.
    kept_[place].reserve(all_[place].among->count());
    std::ranges::copy_if(members, std::back_inserter(kept_[place]),
                         [&](entry_member one) { return one.entry >= early_entries_; });
  }
  if (early_entries_ == 0) return;
  for (auto& field : fields_) {
    field.early.resize(std::min(entries, early_entries_));
    add_numbers(field, place, members, [early = std::span{field.early}](std::uint32_t entry) {
      return entry < early.size() ? &early[entry] : nullptr;
    });
  }
}

void entry_summaries::end_column(std::size_t place, bool may_repeat) {
  auto& all = kept_[place];
  const auto added = all.begin() + static_cast<std::ptrdiff_t>(ordered_[place]);
  if (added == all.end()) return;
  const auto by_slot = pacing_.comparing([](entry_member a, entry_member b) { return a.slot < b.slot; });
  std::inplace_merge(all.begin(), added, all.end(), by_slot);
  if (may_repeat) {
    for (auto first = all.begin(), end = first; first != all.end(); first = end) {
      end = std::find_if(first, all.end(), [&](entry_member one) { return one.slot != first->slot; });
      std::sort(first, end, pacing_.comparing(std::less{}));
    }
    all.erase(std::unique(all.begin(), all.end()), all.end());
  }
  ordered_[place] = all.size();
}

const entry_summaries::summarised_field& entry_summaries::field_named(std::string_view name) const {
  const auto found = std::ranges::find(fields_, name, &summarised_field::name);
  TROUPE_ASSERT(found != fields_.end(), "only the fields of the options are summarised");
  return *found;
}

std::vector<number_summary> entry_summaries::of(std::string_view name,
                                                std::span<const std::uint32_t> entries) const {
  constexpr std::uint32_t no_row = UINT32_MAX;
  const auto& field = field_named(name);
  auto rows = filled(entries_, no_row, pacing_);
  std::vector<number_summary> out;
  out.reserve(entries.size());
  for (const auto entry : entries) {
    rows[entry] = static_cast<std::uint32_t>(out.size());
    out.push_back(entry < field.early.size() ? field.early[entry] : number_summary{});
  }
  for (std::size_t place = 0; place < all_.size(); ++place)
    add_numbers(field, place, kept_[place],
                [&](std::uint32_t entry) { return rows[entry] != no_row ? &out[rows[entry]] : nullptr; });
  return out;
}

bool entry_summaries::has_several_of_both(std::string_view name) const {
  const auto& field = field_named(name);
  bool found = false;
  for (std::size_t place = 0; place < all_.size(); ++place)
    field.columns[place].each([&](const auto& numbers) {
      if (!numbers.repeats) return;
      each_among(numbers, all_[place].index->slots(), pacing_, *all_[place].among, 50,
                 [&, last = slot_t{UINT32_MAX}](slot_t s, auto /*value*/) mutable {
                   if (!found && std::exchange(last, s) == s)
                     found = std::ranges::equal_range(kept_[place], s, {}, &entry_member::slot).size() > 1;
                 });
    });
  return found;
}

} // namespace troupe::search
