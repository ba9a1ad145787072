// GET /console/ and its files, which console/build.mjs makes, and GET /.

#include "base/checksum.hpp"
#include "formats/json/media_types.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/docs_ui.hpp"
#include "net/rest/embed.hpp"
#include "net/rest/routes.hpp"

#include <algorithm>
#include <array>

TROUPE_DECLARE_EMBEDDED(console_page);
TROUPE_DECLARE_EMBEDDED(console_icon);
TROUPE_DECLARE_EMBEDDED(console_licenses);
TROUPE_DECLARE_EMBEDDED(console_sample);
TROUPE_DECLARE_EMBEDDED(console_js);
TROUPE_DECLARE_EMBEDDED(console_js_gz);
TROUPE_DECLARE_EMBEDDED(console_css);
TROUPE_DECLARE_EMBEDDED(console_css_gz);

namespace troupe::net {

namespace {

struct console_file {
  std::string_view name;
  std::string_view content_type;
  std::string_view bytes;
  std::string_view gzipped = {}; ///< empty: it is small
  std::string tag = "W/\"" + std::to_string(crc32c(bytes)) + '"';
};

/// The page shows what anybody has stored, and holds a token. So it runs only its own script, cannot turn
/// text into markup, talks only to this node, and stays out of frames.
constexpr std::string_view console_headers =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'\r\n"
    "X-Content-Type-Options: nosniff\r\n"
    "Vary: Accept-Encoding\r\n";

/// Whether Accept or Accept-Encoding has this entry, with a weight above 0 (RFC 9110, section 12.4.2).
bool names_as_acceptable(const std::optional<std::string>& header, std::string_view wanted) {
  bool found = false;
  each_part(header.value_or(""), [&](std::string_view entry) {
    const auto weight = entry.find("q=");
    const bool zero = weight != std::string_view::npos &&
                      entry.find_first_not_of("0. \t", weight + 2) == std::string_view::npos;
    found = found || (essence(entry) == wanted && !zero);
  });
  return found;
}

parsed<http_call> get_console_file(route_request& request) {
  if (!has_web_pages()) return problem(problems::no_such_route, std::string{no_web_pages});
  static const std::array files{
      console_file{"", "text/html; charset=utf-8", TROUPE_EMBEDDED(console_page)},
      console_file{"icon.svg", "image/svg+xml", TROUPE_EMBEDDED(console_icon)},
      console_file{"licenses.txt", "text/plain; charset=utf-8", TROUPE_EMBEDDED(console_licenses)},
      console_file{"products.csv", "text/csv; charset=utf-8", TROUPE_EMBEDDED(console_sample)},
      console_file{"console.js", "text/javascript; charset=utf-8", TROUPE_EMBEDDED(console_js),
                   TROUPE_EMBEDDED(console_js_gz)},
      console_file{"console.css", "text/css; charset=utf-8", TROUPE_EMBEDDED(console_css),
                   TROUPE_EMBEDDED(console_css_gz)},
  };
  const auto file = std::ranges::find(files, request.target.segments.back(), &console_file::name);
  if (file == files.end()) return problem(problems::no_such_route, "the console has no such file");
  // Browsers ask each time, so that page and script are of one version after an upgrade.
  http_response response{304, {}, std::string{console_headers} + "ETag: " + file->tag + "\r\n", {}};
  response.caching = cache_control::no_cache;
  if (request.http.if_none_match == file->tag) return response;
  const bool gzip = !file->gzipped.empty() && names_as_acceptable(request.http.accept_encoding, "gzip");
  if (gzip) response.headers += "Content-Encoding: gzip\r\n";
  response.status = 200;
  response.content_type = file->content_type;
  response.body = http_body::of_static(gzip ? file->gzipped : file->bytes);
  return response;
}

/// Relative, because a proxy may put the node under a path.
parsed<http_call> lead_to_console(route_request&) {
  return http_response{302, {}, "Location: console/\r\n", {}};
}

parsed<http_call> get_root(route_request& request) {
  if (names_as_acceptable(request.http.accept, "text/html")) return lead_to_console(request);
  return http_response{302, {}, "Location: /docs\r\n", {}};
}

constexpr route console_table[]{
    {http_method::get, "/console", route_family::docs, lead_to_console},
    {http_method::get, "/console/{file}", route_family::docs, get_console_file},
    {http_method::get, "/", route_family::docs, get_root},
};

} // namespace

constinit const route_table console_routes{console_table};

} // namespace troupe::net
