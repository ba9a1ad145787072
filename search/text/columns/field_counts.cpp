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
    if (const auto c = one.index->columns().find(one.index->fields().find(field))) {
      each_batch_among(c->numbers, one.index->slots(), pacing, *one.among, add);
      each_batch_among(c->large_numbers, one.index->slots(), pacing, *one.among, add);
    }
  return numbers;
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
  // The columns do not tell which element of an array a fact belongs to.
  const auto outer = facet.field.substr(0, facet.field.find('.')) + '.';
  for (const auto& field : fields)
    if (field != facet.field && field.starts_with(outer) &&
        entries.counts.summaries().has_several_of_both(field))
      return error{errc::invalid_argument, "a value has several of both " + quoted_key(facet.field) +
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
