#pragma once

// Geographic points. They are stored as numeric facts of internal fields, whose names no value can have, and
// so are saved and reclaimed like other facts.

#include "search/documents/document.hpp"
#include "search/documents/internal_fields.hpp"

#include <bit>
#include <cmath>
#include <span>

namespace troupe::search {

/// A point in units of 1e-7 degrees, about a centimetre, north of the south pole and east of the date line.
struct grid_point {
  static constexpr double units_in_degree = 1e7;
  static constexpr std::uint32_t north_pole = 1'800'000'000;
  static constexpr std::uint32_t circle = 3'600'000'000;

  std::uint32_t lat = 0; ///< up to north_pole
  std::uint32_t lng = 0; ///< below circle

  /// Returns the nearest point of the grid; longitudes wrap around at the date line. Precondition: the
  /// latitude is from -90 to 90, and the longitude from -540 to 540.
  static grid_point of_degrees(double lat, double lng) {
    return {static_cast<std::uint32_t>(std::llround((lat + 90) * units_in_degree)),
            static_cast<std::uint32_t>(std::llround((lng + 540) * units_in_degree) % circle)};
  }

  /// Encodes the point as a positive, finite double. These ascend with the latitude. of_fact() decodes it.
  double as_fact() const { return std::bit_cast<double>((std::uint64_t{lat} << 32 | lng) + least_normal); }
  static grid_point of_fact(double fact) {
    const auto bits = std::bit_cast<std::uint64_t>(fact) - least_normal;
    return {static_cast<std::uint32_t>(bits >> 32), static_cast<std::uint32_t>(bits)};
  }

private:
  static constexpr std::uint64_t least_normal = std::uint64_t{1} << 52;
};

/// Appends the facts of points_field() for each of these fields of a JSON value. A point is an object with
/// degrees in "lat" or "latitude" and in "lng", "lon" or "longitude", a GeoJSON point, or a string "LAT,LNG";
/// a field may have an array of them. Nulls are skipped.
void add_points(std::string_view json, std::span<const std::string> fields, std::vector<field_fact>& facts);

} // namespace troupe::search
