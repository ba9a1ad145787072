#include "search/text/columns/field_counts.hpp"

#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "search/text/columns/facet_entries.hpp"

namespace troupe::search {

namespace {

number_summary summary_of_field(std::span<const counted_slots> all, pace pacing, std::string_view field) {
  number_summary numbers;
  const auto add = [&](auto /*slots*/, auto values) {
    pacing.spend(5 * values.size());
    for (const auto v : values)
      numbers.add(v);
  };
  for (const auto& one : all)
    number_columns{*one.index, field}.each(
        [&](const auto& column) { each_batch_among(column, one.index->slots(), pacing, *one.among, add); });
  return numbers;
}

/// Returns whether a counted document has several objects in this field.
bool has_several_objects(std::span<const counted_slots> all, pace pacing, std::string_view field) {
  return std::ranges::any_of(all, [&](const counted_slots& one) {
    const auto shape = one.index->columns().find(one.index->fields().find(shape_field(field)));
    return shape && any_among(shape->booleans, one.index->slots(), pacing, one.among,
                              [](slot_t, std::uint8_t several) { return several != 0; });
  });
}

/// The columns do not tell which element of an array a fact belongs to. Returns whether that matters for the
/// numbers in `summed`, if the entries are those of `field`.
bool would_mix_elements(std::span<const counted_slots> all, pace pacing, std::string_view field,
                        std::string_view summed, const entry_summaries& summaries) {
  const auto common =
      field.substr(0, static_cast<std::size_t>(std::ranges::mismatch(field, summed).in1 - field.begin()));
  // A whole value may be an array too.
  if (has_several_objects(all, pacing, "")) return true;
  for (auto dot = common.find('.'); dot != std::string_view::npos; dot = common.find('.', dot + 1))
    if (has_several_objects(all, pacing, common.substr(0, dot))) return true;
  return field != summed && common.contains('.') && summaries.has_several_of_both(summed);
}

} // namespace

result<facet_counts> count_facet(std::span<const counted_slots> all, pace pacing,
                                 const facet_request& facet) {
  auto zone = calendar::of_zone(facet.zone);
  if (!zone)
    return error{errc::invalid_argument, "the zone " + quoted_key(facet.zone) +
                                             " is unknown; write a name such as Europe/Berlin or UTC, or an "
                                             "offset such as +02:00, in a URL %2B02:00"};
  auto entries = facet.by.empty() ? value_entries(all, pacing, facet)
                                  : bucket_entries(all, pacing, facet, *std::move(zone));
  if (!entries.moved_date.empty())
    return error{errc::invalid_argument,
                 quoted_key(facet.field) + " has both times and dates such as " +
                     quoted_key(entries.moved_date) +
                     ", which in this zone would count for the day before; leave out the zone, or store "
                     "only one of both kinds"};
  const auto fields = summarised_fields(facet);
  for (const auto& field : fields)
    if (would_mix_elements(all, pacing, facet.field, field, entries.counts.summaries()))
      return error{errc::invalid_argument, "a value has several elements for " + quoted_key(facet.field) +
                                               " and " + quoted_key(field) +
                                               ", so each entry would get the numbers of the other elements "
                                               "too; store the elements as values of their own"};
  std::size_t statistics_bytes = 0;
  for (const auto& field : fields)
    statistics_bytes += sizeof(facet_range) + field.size();
  facet_counts out{{facet.field, {}}, {}};
  // Without any bucket, another warning says that the field has no times.
  if (entries.total > 0) out.no_time = std::move(entries.no_time);
  std::vector<std::uint32_t> listed;
  listed.reserve(entries.first.size());
  out.entries.values.reserve(entries.first.size());
  for (std::size_t bytes = 0; auto& [number, entry] : entries.first) {
    bytes += entry.value.size() + statistics_bytes;
    if (bytes > limits::search_answer_bytes_max) break;
    listed.push_back(number);
    out.entries.values.push_back(std::move(entry));
  }
  if (listed.size() < entries.total) out.entries.cut_from = entries.total;
  for (const auto& field : fields)
    for (auto entry = out.entries.values.begin();
         const auto& one : entries.counts.summaries().of(field, listed)) {
      pacing.spend(300);
      (entry++)->stats.push_back(one.shown_as(field));
    }
  if (!entries.numbers) entries.numbers = summary_of_field(all, pacing, facet.field);
  if (entries.numbers->count() > 0) out.numbers = entries.numbers->shown_as(facet.field);
  return out;
}

} // namespace troupe::search
