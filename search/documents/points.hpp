#pragma once

// Points on the earth, as facts of fields that no value can have. So they are saved and reclaimed like
// others.

#include "search/documents/document.hpp"

#include <bit>
#include <cmath>
#include <span>

namespace troupe::search {

/// In units of 1e-7 degrees, about a centimetre, from the south pole and from the date line.
struct grid_point {
  static constexpr double units_in_degree = 1e7;
  static constexpr std::uint32_t north_pole = 1'800'000'000;
  static constexpr std::uint32_t circle = 3'600'000'000;

  std::uint32_t lat = 0; ///< up to north_pole
  std::uint32_t lng = 0; ///< below circle

  /// Precondition: the latitude is from -90 to 90, and the longitude from -540 to 540.
  static grid_point of_degrees(double lat, double lng) {
    return {static_cast<std::uint32_t>(std::llround((lat + 90) * units_in_degree)),
            static_cast<std::uint32_t>(std::llround((lng + 540) * units_in_degree) % circle)};
  }

  /// A positive, finite number. These ascend with the latitude.
  double as_fact() const { return std::bit_cast<double>((std::uint64_t{lat} << 32 | lng) + least_normal); }
  static grid_point of_fact(double fact) {
    const auto bits = std::bit_cast<std::uint64_t>(fact) - least_normal;
    return {static_cast<std::uint32_t>(bits >> 32), static_cast<std::uint32_t>(bits)};
  }

private:
  static constexpr std::uint64_t least_normal = std::uint64_t{1} << 52;
};

/// No UTF-8 has this byte.
inline constexpr char points_mark = '\xFF';

/// Its numbers are the points in `field`. It has a boolean if something there is no valid point.
inline std::string points_field(std::string_view field) {
  return points_mark + std::string{field};
}

/// Adds the facts of points_field() for each of these fields of a JSON value.
void add_points(std::string_view json, std::span<const std::string> fields, std::vector<field_fact>& facts);

} // namespace troupe::search
