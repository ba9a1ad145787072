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

/// The value in a file, which may begin with a byte order mark. errc::too_large above the limit;
/// errc::corrupt, with the line, if it is not JSON.
result<boost::json::value> parse_model_json(std::string_view text);

/// errc::corrupt if the bytes are the stand-in that git checks out for a large file when Git LFS is missing.
result<void> check_not_lfs_pointer(std::string_view bytes);

/// The member at a path through nested objects; null if there is none.
const boost::json::value& json_at(const boost::json::value& root,
                                  std::initializer_list<std::string_view> path);
/// Empty unless the value is a string.
std::string_view json_text(const boost::json::value& value);
/// Nothing unless the value is a whole number that is not negative.
std::optional<std::uint64_t> json_count(const boost::json::value& value);
/// `otherwise` unless the value is a boolean.
bool json_flag(const boost::json::value& value, bool otherwise);
/// For a message: the beginning of the value as JSON, or "missing" for null.
std::string json_shown(const boost::json::value& value);

/// The error with the name of its file in front.
error in_model_file(std::string_view name, const error& e);

} // namespace troupe::search
