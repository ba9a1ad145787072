#include "search/text/columns/buckets.hpp"

#include "search/text/columns/number_summary.hpp"

#include <array>

namespace troupe::search {

namespace {

constexpr double open_end = std::numeric_limits<double>::infinity();
constexpr std::uint64_t recent_buckets_max = 1 << 16;

double size_of_cell(const bucket_size& size) {
  // The hours of all zones begin at a quarter of an hour. Longer units have 16 cells or more.
  constexpr std::array<double, 6> hours{0.25, 1, 8, 24, 72, 288};
  if (const auto* unit = std::get_if<time_unit>(&size)) return hours[static_cast<std::size_t>(*unit)] * 3.6e9;
  if (const auto* width = std::get_if<json_number>(&size)) return width->nearest;
  const auto& bounds = std::get<std::vector<json_number>>(size);
  return bounds.size() == 1 ? 1 : bounds.back().nearest / 4'096 - bounds.front().nearest / 4'096;
}

/// The bounds are the decimal multiples of the width, so that 0.3 is in the bucket from 0.3 to 0.4.
std::pair<json_number, json_number> multiples_around(json_number value, json_number width) {
  const auto step = scaled_integer::of(width);
  const auto multiple = [&](wide_integer times) {
    const auto text = scaled_integer{step.digits * times, step.exponent}.text();
    return parse_json_number(text).value_or(times < 0 ? -open_end : open_end);
  };
  const auto guess = std::floor((static_cast<long double>(value.nearest) + value.beyond) / width.nearest);
  if (std::abs(guess) * static_cast<long double>(step.digits) < 0x1p120L)
    for (const int slip : {0, 1, -1}) {
      const auto times = static_cast<wide_integer>(guess) + slip;
      if (const auto from = multiple(times), to = multiple(times + 1); from <= value && value < to)
        return {from, to};
    }
  // The doubles around a huge number are further apart than the width.
  return {value, std::nextafter(value.nearest, open_end)};
}

/// A filter can name only the years up to 9999, so the first and the last period have an open end.
std::pair<json_number, json_number> period_around(double microseconds, time_unit unit, const calendar& zone) {
  using namespace std::chrono;
  constexpr calendar::time first = sys_days{year{1} / 1 / 2};
  constexpr calendar::time last = sys_days{year{9'999} / 12 / 31};
  const auto number = [](calendar::time t) { return static_cast<double>(t.time_since_epoch().count()); };
  const auto within = static_cast<std::int64_t>(std::clamp(microseconds, number(first), number(last)));
  const auto [from, to] = zone.around(calendar::time{calendar::time::duration{within}}, unit);
  return {from <= first ? -open_end : number(from), to > last ? open_end : number(to)};
}

} // namespace

buckets::buckets(bucket_size size, calendar zone, std::uint64_t values, pace pacing)
    : size_(std::move(size)), zone_(std::move(zone)), pacing_(pacing),
      recent_(std::bit_ceil(std::min(1 + values / 4, recent_buckets_max))),
      cells_in_one_(1 / std::max(size_of_cell(size_), std::numeric_limits<double>::min())) {}

buckets::recent_bucket buckets::as_recent(const bucket_map::value_type& one) {
  const auto rounded_up = [](json_number bound) {
    return bound.beyond > 0 ? std::nextafter(bound.nearest, open_end) : bound.nearest;
  };
  return {rounded_up(one.second.from), rounded_up(one.first), one.second.number};
}

buckets::bucket_map::const_iterator buckets::find(json_number value) {
  pacing_.spend(50);
  if (const auto next = by_end_.upper_bound(value); next != by_end_.end() && next->second.from <= value)
    return next;
  pacing_.spend(500);
  const auto [from, to] = around(value);
  const auto added = by_end_.try_emplace(to, bucket{from, static_cast<std::uint32_t>(size())}).first;
  added->second.from = std::min(added->second.from, from);
  return added;
}

buckets::bounds buckets::around(json_number value) const {
  if (const auto* unit = std::get_if<time_unit>(&size_)) return period_around(value.nearest, *unit, zone_);
  if (const auto* width = std::get_if<json_number>(&size_)) return multiples_around(value, *width);
  const auto& all = std::get<std::vector<json_number>>(size_);
  const auto next = std::ranges::upper_bound(all, value, std::less{});
  return {next == all.begin() ? -open_end : *std::prev(next), next == all.end() ? open_end : *next};
}

std::string buckets::text_of(json_number bound) const {
  if (std::isinf(bound.nearest)) return {};
  if (!std::holds_alternative<time_unit>(size_)) return to_text(bound);
  // Far from 1970, a double has rounded the microseconds.
  return zone_.text_of(calendar::time{std::chrono::seconds{std::llround(bound.nearest / 1e6)}});
}

std::vector<std::pair<std::uint32_t, facet_value>> buckets::first(std::size_t most) const {
  const auto tag =
      std::holds_alternative<time_unit>(size_) ? facet_value::type::string : facet_value::type::number;
  std::vector<std::pair<std::uint32_t, facet_value>> out;
  out.reserve(std::min(most, size()));
  for (auto one = by_end_.begin(); one != by_end_.end() && out.size() < most; ++one) {
    const bool has_no_gap = !out.empty() && std::prev(one)->first == one->second.from;
    auto from = has_no_gap ? out.back().second.to.value() : text_of(one->second.from);
    out.emplace_back(one->second.number, facet_value{std::move(from), 0, tag, text_of(one->first)});
  }
  return out;
}

} // namespace troupe::search
