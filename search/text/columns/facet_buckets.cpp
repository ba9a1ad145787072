// The entries of a facet with buckets.

#include "search/documents/times.hpp"
#include "search/text/columns/buckets.hpp"
#include "search/text/columns/facet_entries.hpp"

namespace troupe::search {

namespace {

/// The key of the strings that are no times. That of a bucket is its number.
constexpr counted_key no_bucket{0, keyword_mark};

bool is_only_date(std::string_view time) {
  return time.find_first_of(":T") == std::string_view::npos;
}

/// Returns whether a counted document has a time in the field that is more than a date.
bool has_time_of_day(std::span<const counted_slots> all, pace pacing, const counted_field& field) {
  for (std::size_t place = 0; place < all.size(); ++place) {
    const auto* c = field.column(place);
    if (c == nullptr) continue;
    const auto& index = *all[place].index;
    const auto has = [&](const auto& facts, auto fits) {
      return any_among(facts, index.slots(), pacing, all[place].among, fits);
    };
    const auto always = [](auto...) { return true; };
    const auto is_more_than_date = [&](slot_t, term_id id) {
      const auto& keywords = index.columns().keywords();
      return !is_only_date(keywords.text(id).view()) && keywords.second(id);
    };
    if (has(c->numbers, always) || has(c->large_numbers, always) || has(c->keywords, is_more_than_date))
      return true;
  }
  return false;
}

/// Notes a string that is no time, or a date that the zone would move to the day before.
void note_odd_string(std::string_view text, std::optional<std::int64_t> second, const calendar& zone,
                     facet_entries& out) {
  using namespace std::chrono;
  if (!second) {
    if (out.no_time.empty()) out.no_time = text;
  } else if (out.moved_date.empty() && is_only_date(text) && !text.ends_with("infinity") &&
             zone.offset_at(sys_seconds{seconds{*second}}) < seconds::zero()) {
    out.moved_date = text;
  }
}

void count_times(std::size_t place, const inverted_index& index, const field_columns::column& c, pace pacing,
                 const calendar& zone, buckets& found, facet_entries& out) {
  constexpr std::int64_t seconds_of_day = 86'400;
  auto& counts = out.counts;
  const auto key_of_unix_time = [&](json_number v) {
    return counted_key{found.of(microseconds_of(v.nearest))};
  };
  counts.add(place, c.numbers, key_of_unix_time);
  counts.add(place, c.large_numbers, key_of_unix_time);
  counts.add_batches(place, c.keywords, [&](std::span<const term_id> ids, std::span<counted_key> keys) {
    pacing.spend(10 * ids.size());
    const auto& keywords = index.columns().keywords();
    // The cache misses of a loop that does nothing else overlap.
    std::array<std::optional<std::int64_t>, batch_facts> seconds;
    std::ranges::transform(ids, seconds.begin(), [&](term_id id) { return keywords.second(id); });
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const auto second = seconds[i];
      keys[i] = second ? counted_key{found.of(static_cast<double>(*second) * 1e6)} : no_bucket;
      if (second && *second % seconds_of_day != 0) [[likely]]
        continue;
      pacing.spend(100);
      note_odd_string(keywords.text(ids[i]).view(), second, zone, out);
    }
  });
}

} // namespace

facet_entries bucket_entries(std::span<const counted_slots> all, pace pacing, const facet_request& facet,
                             calendar zone) {
  const counted_field field{all, pacing, facet.field};
  auto size = read_bucket_size(facet.by).value();
  const bool by_time = std::holds_alternative<time_unit>(size);
  // A date is compared as midnight in UTC, which in many zones is on the day before.
  if (!facet.zone.empty() && !has_time_of_day(all, pacing, field)) zone = {};
  std::uint64_t documents = 0;
  for (const auto& one : all)
    documents += one.among->count();
  buckets found{std::move(size), zone, documents, pacing};
  facet_entries out{{all, pacing, field.may_repeat(), {facet.stats, field.may_repeat()}}};
  const auto key_of_number = [&](auto v) { return counted_key{found.of(v)}; };
  for (std::size_t place = 0; place < all.size(); ++place) {
    const auto* c = field.column(place);
    if (c != nullptr && by_time) {
      count_times(place, *all[place].index, *c, pacing, zone, found, out);
    } else if (c != nullptr) {
      number_columns{*all[place].index, facet.field}.each(
          [&](const auto& numbers) { out.counts.add(place, numbers, key_of_number); });
    }
  }
  out.total = found.size();
  out.first = found.first(facet.entries_max());
  for (auto& [number, entry] : out.first) {
    number = out.counts.find({number});
    entry.count = out.counts[number].count;
  }
  return out;
}

} // namespace troupe::search
