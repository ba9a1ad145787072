// POST /v1/embeddings/retry

#include "net/api/body.hpp"
#include "net/api/parameters.hpp"
#include "net/api/responses.hpp"
#include "net/api/write_call.hpp"
#include "net/json/documents.hpp"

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

constexpr std::string_view post_retry_openapi = R"json(
"post": {
  "operationId": "retryEmbeddings", "tags": ["search"], "summary": "Retry the values that could not be
    embedded",
  "description": "Values that got no vector wait for the embedding provider again. `search.failed` and
    `search.pending` in `GET /v1/cluster` show the progress.",
  "parameters": [{"$ref": "#/components/parameters/idempotencyKey"}],
  "responses": {
    "200": {
      "description": "The values are queued again",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/RetryResult"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    }
  }
}
)json";

constexpr route embedding_route_rows[]{{http_method::post, "/v1/embeddings/retry", route_family::cluster,
                                        post_retry, post_retry_openapi, write_errors(errors::not_possible)}};

} // namespace

constinit const route_table embedding_routes{embedding_route_rows};

} // namespace troupe::net
