#pragma once

#include "base/utf8.hpp"
#include "formats/json/json.hpp"
#include "formats/json/options.hpp"

#include <string_view>

namespace troupe::net {

/// The type of a value whose sender declares none: JSON for an object, text for other UTF-8, else bytes.
inline media_type media_type_of_value(std::string_view bytes) {
  const auto first = bytes.find_first_not_of(" \t\r\n");
  if (first != std::string_view::npos && bytes[first] == '{' &&
      check_json(bytes, json_options{}.json_depth_max))
    return media_type::json;
  return is_utf8(bytes) ? media_type::text : media_type::bytes;
}

} // namespace troupe::net
