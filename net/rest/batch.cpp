// POST /v1/bulk, /v1/txn, /v1/incr and /v1/touch: JSON bodies that become transactions.

#include "formats/json/documents.hpp"
#include "formats/json/operations.hpp"
#include "formats/json/transaction.hpp"
#include "net/http/problems.hpp"
#include "net/rest/body.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/write_call.hpp"

#include <memory>
#include <utility>

namespace troupe::net {

namespace {

using namespace api;

struct bulk_answer {
  std::size_t count; ///< of puts and deletes

  http_response render(const command_result& result) const {
    return write_response(result, bulk_document(count, result));
  }
};

struct txn_answer {
  std::size_t bytes_max;                    ///< api_options::txn_answer_bytes_max
  std::unique_ptr<const transaction> asked; ///< null unless the document needs it

  http_response render(const command_result& result) const {
    return write_response(result, txn_document(result, bytes_max, asked.get()));
  }
};

struct incr_answer {
  std::string key;

  http_response render(const command_result& result) const {
    return write_response(result, increment_document(key, result));
  }
};

struct touch_answer {
  std::string key;

  http_response render(const command_result& result) const {
    const auto* touched = first_result<touch_result>(result);
    if (touched && !touched->found) {
      std::string headers = revision_header(result.revision);
      append_replayed(headers, result);
      return problem(problems::key_not_found, "the key " + key + " does not exist", std::move(headers));
    }
    return write_response(result, touch_document(key, result.revision, true));
  }
};

parsed<http_call> post_bulk(route_request& request) {
  auto root = read_body(request, {"embed"});
  if (!root) return std::move(root).response();
  auto write = read_bulk(*root, request.options);
  if (!write) return problem(problems::bad_body, write.error().detail);
  const bulk_answer answer{count_items(*write)};
  return write_call(request, std::move(*write), answer);
}

parsed<http_call> post_txn(route_request& request) {
  auto root = read_body(request, {"embed"});
  if (!root) return std::move(root).response();
  auto write = read_txn(*root, request.options);
  if (!write) return problem(problems::bad_body, write.error().detail);
  txn_answer answer{request.options.txn_answer_bytes_max, nullptr};
  if (reads_keys_only(*write)) answer.asked = std::make_unique<const transaction>(*write);
  return write_call(request, std::move(*write), std::move(answer));
}

parsed<http_call> post_incr(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  auto add = read_increment(*body, "the body");
  if (!add) return problem(problems::bad_body, add.error().detail);
  incr_answer answer{add->key};
  transaction write;
  write.success.emplace_back(std::move(*add));
  return write_call(request, std::move(write), std::move(answer));
}

parsed<http_call> post_touch(route_request& request) {
  auto body = read_body(request, {});
  if (!body) return std::move(body).response();
  auto touch = read_touch(*body, "the body");
  if (!touch) return problem(problems::bad_body, touch.error().detail);
  touch_answer answer{touch->key};
  transaction write;
  write.success.emplace_back(std::move(*touch));
  return write_call(request, std::move(write), std::move(answer));
}

constexpr route batch_table[]{
    {http_method::post, "/v1/bulk", route_family::bulk, post_bulk},
    {http_method::post, "/v1/txn", route_family::txn, post_txn},
    {http_method::post, "/v1/incr", route_family::txn, post_incr},
    {http_method::post, "/v1/touch", route_family::txn, post_touch},
};

} // namespace

constinit const route_table batch_routes{batch_table};

} // namespace troupe::net
