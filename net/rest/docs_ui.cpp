// GET /openapi.json, /docs and its files

#include "net/rest/docs_ui.hpp"

#include "net/http/problems.hpp"
#include "net/rest/docs_ui_embedded.hpp"
#include "net/rest/routes.hpp"

#include <algorithm>
#include <array>

namespace troupe::net {

bool has_web_pages() {
  return !TROUPE_EMBEDDED(bundle).empty();
}

std::string_view openapi_document() {
  return TROUPE_EMBEDDED(openapi);
}

const embedded_file* find_embedded_file(std::string_view name) {
  static const std::array files{
      embedded_file{"", "text/html; charset=utf-8", TROUPE_EMBEDDED(page)},
      embedded_file{"start.js", "text/javascript; charset=utf-8", TROUPE_EMBEDDED(start)},
      embedded_file{"swagger-ui.css", "text/css; charset=utf-8", TROUPE_EMBEDDED(css)},
      embedded_file{"swagger-ui-bundle.js", "text/javascript; charset=utf-8", TROUPE_EMBEDDED(bundle)},
      embedded_file{"favicon-32x32.png", "image/png", TROUPE_EMBEDDED(icon)},
      embedded_file{"LICENSE", "text/plain; charset=utf-8", TROUPE_EMBEDDED(license)},
      embedded_file{"NOTICE", "text/plain; charset=utf-8", TROUPE_EMBEDDED(notice)},
  };
  const auto found = std::find_if(files.begin(), files.end(), [&](auto& file) { return file.name == name; });
  return found == files.end() ? nullptr : &*found;
}

namespace {

using namespace api;

http_response serve(const embedded_file& file, std::string headers) {
  return {200, file.content_type, std::move(headers), http_body::of_static(file.bytes)};
}

parsed<http_call> get_document(route_request&) {
  return http_response{200, "application/json", {}, http_body::of_static(openapi_document())};
}

parsed<http_call> get_page(route_request& request) {
  if (!has_web_pages()) return problem(problems::no_such_route, std::string{no_web_pages});
  // Its links are relative to /docs, so that they work below the path of a proxy.
  auto page = *find_embedded_file("");
  static const auto with_slash =
      std::string{page.bytes}.insert(page.bytes.find("<link"), R"(<base href="../" />)");
  if (request.target.segments.size() > 1) page.bytes = with_slash;
  // Scripts come from this node only; Swagger UI sets inline styles and draws with data: images. In a frame,
  // the page of another site could direct clicks at this page, which can write.
  return serve(page, "Content-Security-Policy: default-src 'self'; style-src 'self' 'unsafe-inline'; "
                     "img-src 'self' data:; frame-ancestors 'none'\r\n");
}

parsed<http_call> get_file(route_request& request) {
  const auto& name = request.target.segments.back();
  if (name.empty() || !has_web_pages()) return get_page(request);
  const auto* file = find_embedded_file(name);
  if (!file) return problem(problems::no_such_route, "the page under /docs has no such file");
  auto response = serve(*file, "X-Content-Type-Options: nosniff\r\n");
  response.caching = cache_control::one_hour;
  return response;
}

constexpr route docs_table[]{
    {http_method::get, "/openapi.json", route_family::docs, get_document},
    {http_method::get, "/docs", route_family::docs, get_page},
    {http_method::get, "/docs/{file}", route_family::docs, get_file},
};

} // namespace

constinit const route_table docs_routes{docs_table};

} // namespace troupe::net
