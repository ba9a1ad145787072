#pragma once

// Places in searches: degrees of WGS 84, and metres. Part of feature level 16.

#include "base/result.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace troupe {

/// search_request::sort for the distance from search_request::near.
inline constexpr std::string_view sort_by_distance = "@distance";

/// Hits get their distance from this point. With a radius, only the values within it are hits.
struct geo_near {
  std::string field; ///< one of collection_settings::geo; empty: the first
  double lat = 0;
  double lng = 0;
  std::optional<double> radius = {};

  friend bool operator==(const geo_near&, const geo_near&) = default;
};

/// Only values within it, or on its edge, are hits. It crosses the date line if `west` is above `east`.
struct geo_box {
  std::string field; ///< as in geo_near
  double south = 0;
  double west = 0;
  double north = 0;
  double east = 0;

  friend bool operator==(const geo_box&, const geo_box&) = default;
};

// These return what is wrong; empty: nothing.
std::string problem_of(const geo_near& near);
std::string problem_of(const geo_box& box);

// The errors of these are errc::invalid_argument, and follow the name of the parameter.
/// "500", "500m", "1.5 km", "3mi" or "100ft", in metres.
result<double> read_distance(std::string_view text);
/// "[FIELD:]LAT,LNG[,RADIUS]"
result<geo_near> read_near(std::string_view text);
/// "[FIELD:]SOUTH,WEST,NORTH,EAST"
result<geo_box> read_box(std::string_view text);

} // namespace troupe
