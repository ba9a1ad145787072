#pragma once

// Places in cells, as the points that search reads: {"lat":52.52,"lng":13.405}.

#include "formats/import/fields.hpp"

namespace troupe::importer {

/// Degrees as in "-13.405", "13,405" or "13.405° W". Nothing if they are none, or out of range.
std::optional<std::string> point_json(std::string_view lat, std::string_view lng);
/// "52.52,13.405", "(52,52; 13,405)" and the like, or "POINT (13.405 52.52)" of WKT.
std::optional<std::string> point_json(std::string_view cell);

/// Refuses unknown columns, and a field that exists already.
result<void> check_points(const std::vector<point_option>& points, std::vector<std::string> names);
/// Adds their fields to a JSON object, unless both cells are empty or mark a missing value.
result<void> add_points(std::string& object, const std::vector<point_option>& points,
                        const std::function<std::string(const std::string& column)>& cell_of, place where);

} // namespace troupe::importer
