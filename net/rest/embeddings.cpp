// POST /v1/embeddings/retry

#include "formats/json/documents.hpp"
#include "net/rest/body.hpp"
#include "net/rest/parameters.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/write_call.hpp"

namespace troupe::net {

namespace {

using namespace api;

struct retry_answer {
  http_response render(const command_result& result) const {
    return write_response(result, retry_embeddings_document(result));
  }
};

parsed<http_call> post_retry(route_request& request) {
  if (auto valid = check_parameters(request.target, {}); !valid) return std::move(valid).response();
  if (auto valid = check_no_body(request.http); !valid) return std::move(valid).response();
  return write_call(request, retry_embeddings{}, retry_answer{});
}

constexpr route embedding_route_rows[]{
    {http_method::post, "/v1/embeddings/retry", route_family::cluster, post_retry}};

} // namespace

constinit const route_table embedding_routes{embedding_route_rows};

} // namespace troupe::net
