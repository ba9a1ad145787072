#pragma once

// The files of the page /docs, which the build embeds into the program.

#include <string_view>

namespace troupe::net {

struct embedded_file {
  std::string_view name; ///< under /docs/; "" is the page itself
  std::string_view content_type;
  std::string_view bytes; ///< valid as long as the program runs
};

/// False in a build with TROUPE_WEB_PAGES=OFF, which has neither /docs nor the console.
bool has_web_pages();
inline constexpr std::string_view no_web_pages = "this server was built without the console and /docs "
                                                 "(TROUPE_WEB_PAGES=OFF); /openapi.json lists its routes";

/// Null when there is no such file.
const embedded_file* find_embedded_file(std::string_view name);

/// The file openapi.json of this directory.
std::string_view openapi_document();

} // namespace troupe::net
