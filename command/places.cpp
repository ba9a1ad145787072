#include "command/places.hpp"

#include "base/ascii.hpp"

#include <charconv>
#include <cmath>
#include <vector>

namespace troupe {

namespace {

std::string problem_of_point(double lat, double lng) {
  if (!(std::abs(lat) <= 90)) return "a latitude is from -90 to 90, and comes before the longitude";
  // A map that was scrolled across the date line counts on.
  return std::abs(lng) <= 540 ? "" : "a longitude is from -540 to 540";
}

/// Removes it from the front.
std::optional<double> take_decimal(std::string_view& text) {
  double number = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code != std::errc{} || !std::isfinite(number)) return std::nullopt;
  text = ascii::trimmed(text.substr(static_cast<std::size_t>(end - text.data())));
  return number;
}

struct place_text {
  std::string field;
  std::vector<double> degrees;
  std::optional<std::string_view> rest; ///< after one more comma
};

std::optional<place_text> read_place_text(std::string_view text, std::size_t count) {
  place_text out;
  if (const auto colon = text.rfind(':'); colon != std::string_view::npos) {
    out.field = ascii::trimmed(text.substr(0, colon));
    text.remove_prefix(colon + 1);
  }
  for (out.rest = text; out.degrees.size() < count;) {
    text = ascii::trimmed(out.rest.value_or(""));
    const auto number = take_decimal(text);
    if (!number || !(text.empty() || text.starts_with(','))) return std::nullopt;
    out.degrees.push_back(*number);
    out.rest = text.empty() ? std::nullopt : std::optional{text.substr(1)};
  }
  return out;
}

} // namespace

std::string problem_of(const geo_near& near) {
  if (near.radius && !(std::isfinite(*near.radius) && *near.radius >= 0))
    return "the radius is a distance of at least 0";
  return problem_of_point(near.lat, near.lng);
}

std::string problem_of(const geo_box& box) {
  if (auto wrong = problem_of_point(box.south, box.west); !wrong.empty()) return wrong;
  if (auto wrong = problem_of_point(box.north, box.east); !wrong.empty()) return wrong;
  return box.south <= box.north ? "" : "south must not be above north";
}

result<double> read_distance(std::string_view text) {
  constexpr std::pair<std::string_view, double> units[]{
      {"", 1}, {"m", 1}, {"km", 1'000}, {"mi", 1'609.344}, {"ft", 0.3048}};
  text = ascii::trimmed(text);
  if (const auto number = take_decimal(text))
    for (const auto& [unit, metres] : units)
      if (ascii::equal_ignoring_case(text, unit)) return *number * metres;
  return error{errc::invalid_argument, "needs a radius such as 500m, 5km, 3mi or 100ft"};
}

result<geo_near> read_near(std::string_view text) {
  auto read = read_place_text(text, 2);
  if (!read) return error{errc::invalid_argument, "must be [FIELD:]LAT,LNG[,RADIUS], as in 48.14,11.58,5km"};
  geo_near near{std::move(read->field), read->degrees[0], read->degrees[1]};
  if (!read->rest) return near;
  const auto radius = read_distance(*read->rest);
  if (!radius) return radius.error();
  near.radius = *radius;
  return near;
}

result<geo_box> read_box(std::string_view text) {
  auto read = read_place_text(text, 4);
  if (!read || read->rest)
    return error{errc::invalid_argument, "must be [FIELD:]SOUTH,WEST,NORTH,EAST, as in 48,11,49,12"};
  const auto& degrees = read->degrees;
  return geo_box{std::move(read->field), degrees[0], degrees[1], degrees[2], degrees[3]};
}

} // namespace troupe
