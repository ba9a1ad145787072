#pragma once

// Places within a JSON record, named as filters name them: "author.name".

#include "formats/import/json_records.hpp"

#include <optional>

namespace troupe::importer {

/// What remains of a path below the member with this name, which may have dots itself. Empty: the path ends
/// there.
std::optional<std::string_view> path_below(std::string_view path, std::string_view name);
/// Without what jq and JSONPath put around it, as in ".data.items[]".
std::string_view plain_path(std::string_view path);

/// The JSON text at this path. A name at the top may differ in case.
std::optional<std::string_view> value_at(const std::vector<json_member>& members, std::string_view path);
/// A JSON value as the cell of a table: empty for none and for null.
std::string cell_text_of(std::optional<std::string_view> json);

/// The path of the largest array of objects that only objects enclose; empty if there is none. `object`:
/// JSON, which may be cut off.
std::string largest_array_in(std::string_view object);
/// Whether this is the beginning of a FeatureCollection of GeoJSON.
bool begins_feature_collection(std::string_view head);

} // namespace troupe::importer
