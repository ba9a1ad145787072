#include "search/text/columns/field_places.hpp"

#include <algorithm>
#include <numbers>

namespace troupe::search {

namespace {

constexpr double earth_radius = 6'371'008.8;
constexpr double radians_in_unit = std::numbers::pi / grid_point::north_pole;
constexpr double metres_in_unit = earth_radius * radians_in_unit; ///< along a meridian

double cosine_of_latitude(grid_point p) {
  return std::sin(std::min(p.lat, grid_point::north_pole - p.lat) * radians_in_unit); // exactly 0 at a pole
}

std::uint32_t units_between(std::uint32_t a, std::uint32_t b) {
  return std::max(a, b) - std::min(a, b);
}

class distance_origin {
public:
  explicit distance_origin(const geo_near& near)
      : point(grid_point::of_degrees(near.lat, near.lng)), cosine(cosine_of_latitude(point)) {}

  std::uint32_t longitudes_to(grid_point other) const {
    const auto apart = units_between(point.lng, other.lng);
    return std::min(apart, grid_point::circle - apart);
  }

  /// By the haversine formula, in whole millimetres, so that all processors agree on ties.
  double metres_to(grid_point other) const {
    const auto north = std::sin(units_between(point.lat, other.lat) * radians_in_unit / 2);
    const auto east = std::sin(longitudes_to(other) * radians_in_unit / 2);
    const auto haversine = north * north + cosine * cosine_of_latitude(other) * east * east;
    return std::round(2'000 * earth_radius * std::asin(std::sqrt(std::min(haversine, 1.0)))) / 1'000;
  }

  const grid_point point;
  const double cosine;
};

/// No point within so many metres differs by more in its latitude.
std::int64_t latitudes_within(double metres) {
  return static_cast<std::int64_t>(std::min<double>(metres / metres_in_unit + 2, grid_point::north_pole));
}

std::pair<double, double> facts_between(std::int64_t south, std::int64_t north) {
  const auto latitude = [](std::int64_t units) {
    return static_cast<std::uint32_t>(std::clamp<std::int64_t>(units, 0, grid_point::north_pole));
  };
  return {grid_point{latitude(south), 0}.as_fact(), grid_point{latitude(north), UINT32_MAX}.as_fact()};
}

} // namespace

field_places::field_places(const inverted_index& index, pace pacing, std::string_view field)
    : slots_(index.slots()), pacing_(pacing),
      column_(index.columns().find(index.fields().find(points_field(field)))) {
  if (!column_) column_ = std::make_shared<const field_columns::column>();
}

template <class Fits>
void field_places::keep_between(std::int64_t south, std::int64_t north, slot_set& among, Fits fits) const {
  const auto& points = column_->numbers;
  const auto band = facts_between(south, north);
  slot_set inside(slots_.end());
  each_chunk_among(points, slots_, pacing_, among, [&](std::size_t at, std::uint64_t bits) {
    // Few points are compared faster alone, and the others need not be fetched from memory.
    if (bit_count(bits) > 8) bits &= bits_between(points.chunk(at), band.first, band.second);
    each_bit(at, bits, [&](std::size_t i) {
      pacing_.spend(30);
      const auto fact = points.values[i];
      if (fact >= band.first && fact <= band.second && fits(grid_point::of_fact(fact)))
        inside.insert(slots_.from_stored(points.slots[i]));
    });
  });
  among = std::move(inside);
}

void field_places::keep_within(const geo_near& circle, slot_set& among) const {
  const distance_origin origin{circle};
  const auto reach = latitudes_within(*circle.radius);
  // Unless the circle contains a pole, it lies between two meridians.
  const auto sine = std::sin(static_cast<double>(reach) * radians_in_unit);
  const bool has_pole = reach >= std::min(origin.point.lat, grid_point::north_pole - origin.point.lat);
  const auto width =
      has_pole ? grid_point::circle : std::asin(std::min(sine / origin.cosine, 1.0)) / radians_in_unit + 2;
  keep_between(origin.point.lat - reach, origin.point.lat + reach, among, [&](grid_point p) {
    return origin.longitudes_to(p) <= width && origin.metres_to(p) <= *circle.radius;
  });
}

void field_places::keep_within(const geo_box& box, slot_set& among) const {
  const auto first = grid_point::of_degrees(box.south, box.west);
  const auto last = grid_point::of_degrees(box.north, box.east);
  const auto east_of_first = [&](grid_point p) {
    return p.lng >= first.lng ? p.lng - first.lng : grid_point::circle - (first.lng - p.lng);
  };
  const auto width = box.east - box.west >= 360 ? grid_point::circle : east_of_first(last);
  keep_between(first.lat, last.lat, among, [&](grid_point p) {
    return east_of_first(p) <= width || p.lat == 0 || p.lat == grid_point::north_pole;
  });
}

std::optional<double> field_places::distance_of(slot_t s, const geo_near& from) const {
  const distance_origin origin{from};
  std::optional<double> nearest;
  for (const auto fact : column_->numbers.of_slot(slots_, s)) {
    pacing_.spend(100);
    const auto metres = origin.metres_to(grid_point::of_fact(fact));
    nearest = std::min(metres, nearest.value_or(metres));
  }
  return nearest;
}

void field_places::narrow_by_distance(const geo_near& from, bool descending, slot_choice& choice) const {
  const distance_origin origin{from};
  leading_slots<double> leading{choice.wanted, descending};
  std::optional<std::pair<slot_t, double>> nearest; // of the last slot
  each_among(column_->numbers, slots_, pacing_, choice.undecided, 30, [&](slot_t s, double fact) {
    const auto point = grid_point::of_fact(fact);
    if (const auto* bound = leading.bound();
        bound != nullptr && !descending &&
        units_between(point.lat, origin.point.lat) > latitudes_within(*bound))
      return;
    const auto metres = origin.metres_to(point);
    if (nearest && nearest->first != s) leading.offer(nearest->first, nearest->second);
    nearest = {s, nearest && nearest->first == s ? std::min(nearest->second, metres) : metres};
  });
  if (nearest) leading.offer(nearest->first, nearest->second);
  leading.decide(choice);
}

slot_set field_places::invalid_among(const slot_set& among) const {
  slot_set found(slots_.end());
  each_among(column_->booleans, slots_, pacing_, among, 2, [&](slot_t s, std::uint8_t) { found.insert(s); });
  return found;
}

} // namespace troupe::search
