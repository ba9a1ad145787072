#include "command/facet_options.hpp"

#include "base/ascii.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <array>
#include <ranges>

namespace troupe {

namespace {

std::optional<json_number> number_of_option(std::string_view text) {
  return is_json_number(text) ? parse_json_number(text) : std::nullopt;
}

result<bucket_size> read_bucket_bounds(std::string_view text) {
  std::vector<json_number> bounds;
  for (const auto& one : listed_in(text)) {
    const auto bound = number_of_option(one);
    if (!bound || (!bounds.empty() && *bound <= bounds.back()))
      return error{errc::invalid_argument, "the bounds in by must be ascending numbers, such as [10,20,50]"};
    bounds.push_back(*bound);
  }
  if (bounds.empty() || bounds.size() > limits::facet_bounds_max)
    return error{errc::invalid_argument,
                 "by takes 1 to " + std::to_string(limits::facet_bounds_max) + " bounds"};
  return bounds;
}

std::string problem_of_buckets(const facet_request& facet) {
  const auto* const needs_unit = "zone needs a unit of time in by, such as day or month";
  if (facet.by.empty()) return facet.zone.empty() ? "" : needs_unit;
  const auto size = read_bucket_size(facet.by);
  if (!size) return size.error().detail;
  if (!facet.zone.empty() && !std::holds_alternative<time_unit>(*size)) return needs_unit;
  if (!facet.sort.empty()) return "buckets come in their order, so sort has no effect beside by";
  return facet.query.empty() ? "" : "query chooses among values, so it has no effect beside by";
}

std::string problem_of_statistics(const facet_request& facet) {
  if (!facet.sort.empty())
    if (const auto order = read_facet_order(facet.sort); !order) return order.error().detail;
  const auto fields = summarised_fields(facet);
  if (fields.size() > limits::facet_stats_max)
    return "stats takes at most " + std::to_string(limits::facet_stats_max) + " fields";
  for (const auto& field : fields) {
    if (field.empty() || field.size() > limits::search_query_bytes_max)
      return "a field in stats has a name of 1 to " + std::to_string(limits::search_query_bytes_max) +
             " bytes";
    if (std::ranges::count(fields, field) > 1) return quoted_key(field) + " is in stats twice";
  }
  return {};
}

} // namespace

std::vector<std::string> listed_in(std::string_view text) {
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  std::vector<std::string> elements;
  for (const auto one : std::views::split(text, ','))
    elements.emplace_back(ascii::trimmed(std::string_view{one}));
  return elements;
}

result<bucket_size> read_bucket_size(std::string_view text) {
  constexpr std::array<std::string_view, 6> units{"hour", "day", "week", "month", "quarter", "year"};
  if (const auto* unit = std::ranges::find(units, text); unit != units.end())
    return static_cast<time_unit>(unit - units.begin());
  if (text.starts_with('[') || text.contains(',')) return read_bucket_bounds(text);
  if (const auto width = number_of_option(text); width && *width > 0) return *width;
  return error{errc::invalid_argument, "by must be hour, day, week, month, quarter or year, a width above 0, "
                                       "or a list of bounds such as [10,20,50]"};
}

result<facet_order> read_facet_order(std::string_view text) {
  constexpr std::array<std::string_view, 5> names{"count", "sum", "avg", "min", "max"};
  const auto open = text.find('(');
  const auto close = text.rfind(')');
  const auto* name = std::ranges::find(names, text.substr(0, open));
  const auto direction = text.substr(close + 1);
  if (name == names.end() || close == std::string_view::npos || close <= open + 1 ||
      !(direction.empty() || direction == ":asc" || direction == ":desc"))
    return error{errc::invalid_argument,
                 "sort is count, sum, avg, min or max of a field, as in sum(cents):desc"};
  return facet_order{static_cast<facet_order::statistic>(name - names.begin()),
                     std::string{text.substr(open + 1, close - open - 1)}, direction == ":desc"};
}

std::vector<std::string> summarised_fields(const facet_request& facet) {
  auto fields = facet.stats;
  if (facet.sort.empty()) return fields;
  if (const auto order = read_facet_order(facet.sort); order && !std::ranges::contains(fields, order->field))
    fields.push_back(order->field);
  return fields;
}

std::string problem_of(const facet_request& facet) {
  if (auto wrong = problem_of_buckets(facet); !wrong.empty()) return wrong;
  const auto most = facet.by.empty() ? limits::facet_values_max : limits::facet_buckets_max;
  if (facet.entries_max() == 0 || facet.entries_max() > most)
    return "each has 1 to " + std::to_string(most) + (facet.by.empty() ? " values" : " buckets");
  return problem_of_statistics(facet);
}

} // namespace troupe
