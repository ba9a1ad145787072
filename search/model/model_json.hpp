#pragma once

// Reads the JSON files of a model directory.

#include "base/result.hpp"

#include <boost/json/value.hpp>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

inline constexpr std::size_t model_json_bytes_max = std::size_t{32} << 20;

/// Parses the text of a JSON file, which may begin with a UTF-8 byte order mark. Returns errc::too_large
/// above model_json_bytes_max. Returns errc::corrupt for UTF-16, for a Git LFS pointer and, with the line,
/// for other text that is not JSON.
result<boost::json::value> parse_model_json(std::string_view text);

/// Returns errc::corrupt if the bytes are the stand-in that git checks out for a large file when Git LFS is
/// missing.
result<void> check_not_lfs_pointer(std::string_view bytes);

/// Returns the member at a path through nested objects, or a JSON null if there is none.
const boost::json::value& json_at(const boost::json::value& root,
                                  std::initializer_list<std::string_view> path);
/// Returns the value if it is a string, and otherwise an empty string.
std::string_view json_text(const boost::json::value& value);
/// Returns the value if it is a whole number that is not negative, and otherwise nothing.
std::optional<std::uint64_t> json_count(const boost::json::value& value);
/// Returns the value if it is a boolean, or else `otherwise`.
bool json_flag(const boost::json::value& value, bool otherwise);
/// Returns the beginning of the value as JSON, for a message, or "missing" for null.
std::string json_shown(const boost::json::value& value);

/// Returns the error with the name of its file in front of the detail.
error in_model_file(std::string_view name, const error& e);

} // namespace troupe::search
