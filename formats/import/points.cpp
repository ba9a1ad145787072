#include "formats/import/points.hpp"

#include "base/json_number.hpp"
#include "formats/import/column.hpp"
#include "formats/import/numbers.hpp"
#include "formats/json/text.hpp"

#include <cmath>

namespace troupe::importer {

namespace {

/// As a JSON number. Degrees have no thousands, so each mark is a decimal mark.
std::optional<std::string> degrees_json(std::string_view cell, double most, char positive, char negative) {
  constexpr std::string_view degree_sign = "\u00B0";
  cell = trimmed(without_formula(trimmed(cell)));
  std::string sign;
  for (const char side : {positive, negative})
    if (sign.empty() && (cell.starts_with(side) || cell.ends_with(side))) {
      cell = trimmed(cell.substr(cell.starts_with(side) ? 1 : 0, cell.size() - 1));
      sign = side == positive ? '+' : '-';
    }
  if (cell.ends_with(degree_sign)) cell.remove_suffix(degree_sign.size());
  std::string json;
  const char mark = cell.find(',') == std::string_view::npos ? '.' : ',';
  if (append_cell_number(json, sign.append(cell), mark) == number_kind::none) return std::nullopt;
  const auto number = parse_json_number(json);
  return number && std::abs(number->nearest) <= most ? std::optional{json} : std::nullopt;
}

bool lacks_value(std::string_view cell) {
  return trimmed(cell).empty() || kind_of(trimmed(cell)) == cell_kind::missing;
}

} // namespace

std::optional<std::string> point_json(std::string_view lat, std::string_view lng) {
  const auto north = degrees_json(lat, 90, 'N', 'S');
  const auto east = degrees_json(lng, 180, 'E', 'W');
  if (!north || !east) return std::nullopt;
  return "{\"lat\":" + *north + ",\"lng\":" + *east + "}";
}

std::optional<std::string> point_json(std::string_view cell) {
  const bool is_wkt = same_name(cell.substr(0, 5), "point");
  if (is_wkt) cell = trimmed(cell.substr(5));
  if (cell.starts_with('(') && cell.ends_with(')')) cell = trimmed(cell.substr(1, cell.size() - 2));
  for (const std::string_view separator : {";", ", ", ",", " "}) {
    const auto at = cell.find(separator);
    if (at == std::string_view::npos || at != cell.rfind(separator)) continue;
    const auto first = cell.substr(0, at);
    const auto second = cell.substr(at + 1);
    return is_wkt ? point_json(second, first) : point_json(first, second);
  }
  return std::nullopt;
}

result<void> check_points(const std::vector<point_option>& points, std::vector<std::string> names) {
  for (const auto& one : points)
    for (const auto& wanted : {one.lat, one.lng})
      if (!find_name(names, wanted)) return unknown_column("--point", wanted, names);
  for (const auto& one : points) {
    if (find_name(names, one.field))
      return refusal("--point: the field " + in_quotes(one.field) + " exists already; choose another name");
    names.push_back(one.field);
  }
  return {};
}

result<void> add_points(std::string& object, const std::vector<point_option>& points,
                        const std::function<std::string(const std::string& column)>& cell_of, place where) {
  for (const auto& one : points) {
    const auto lat = cell_of(one.lat);
    const auto lng = cell_of(one.lng);
    if (lacks_value(lat) && lacks_value(lng)) continue;
    const auto json = point_json(lat, lng);
    if (!json)
      return refusal(
          to_string(where) + ", columns " + listed_names({one.lat, one.lng}) + ": " + in_quotes(lat) +
          " and " + in_quotes(lng) +
          " are not a latitude from -90 to 90 and a longitude from -180 to 180; correct or empty both cells");
    object.pop_back();
    if (object.size() > 1) object += ',';
    net::append_json_string(object, one.field);
    object += ":" + *json + "}";
  }
  return {};
}

} // namespace troupe::importer
