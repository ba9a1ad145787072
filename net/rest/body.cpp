#include "net/rest/body.hpp"

#include "config/member.hpp"
#include "formats/json/media_types.hpp"
#include "net/http/problems.hpp"
#include "net/rest/charset.hpp"
#include "net/rest/parameters.hpp"

namespace troupe::net::api {

parsed<void> check_body_headers(const http_request& request) {
  // The fragment would replace the whole (RFC 9110, section 14.5). Other methods must ignore the header.
  if (request.content_range && request.method == http_method::put)
    return problem(problems::bad_header, "Content-Range is not supported: a PUT carries the whole value");
  if (!request.length_known)
    return problem(problems::length_required,
                   "the request needs a body with Content-Length or chunked encoding");
  if (request.content_encoding && essence(*request.content_encoding) != "identity")
    return problem(problems::unsupported_media_type, "compressed bodies are not supported");
  return {};
}

parsed<void> check_no_body(const http_request& request) {
  if (!request.body.empty()) return problem(problems::bad_body, "this request takes no body");
  return {};
}

parsed<json_node> read_body(route_request& request, std::initializer_list<std::string_view> parameters) {
  const auto& http = request.http;
  if (auto valid = check_parameters(request.target, parameters); !valid) return std::move(valid).response();
  if (auto valid = check_body_headers(http); !valid) return std::move(valid).response();
  // Browsers send bodies of other types, or of none, to any host without asking it first (a CORS preflight).
  if (!http.content_type || essence(*http.content_type) != "application/json")
    return problem(problems::unsupported_media_type,
                   "this body needs the header Content-Type: application/json");
  const auto converted = json_from_latin1(*http.content_type, http.body);
  auto root = read_json(converted ? *converted : http.body, request.options.json_depth_max, {},
                        request.options.memory_room());
  if (!root && root.error().code == errc::unavailable)
    return unavailable(problems::memory_full,
                       root.error().detail + "; nothing was applied. Send smaller ones", 10'000);
  if (!root) return problem(problems::malformed_json, root.error().detail);
  return std::move(*root);
}

parsed<node_id> id_in_body(const json_node* field, std::string_view name) {
  if (!field) return problem(problems::bad_body, std::string(name) + ": is missing");
  if (field->tag != json_node::kind::string)
    return problem(problems::bad_body, std::string(name) + ": must be a string, the id of a node");
  auto id = config::parse_node_id(field->text);
  if (!id) return problem(problems::bad_body, std::string(name) + ": " + id.error().detail);
  return *std::move(id);
}

} // namespace troupe::net::api
