// POST /v1/bulk, /v1/txn, /v1/incr and /v1/touch: JSON bodies that become transactions.

#include "net/api/documents.hpp"
#include "net/api/operations.hpp"
#include "net/json/text.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::net {

namespace {

using namespace api;
using kind = json_node::kind;

result<void> check_array(const json_node* node, const std::string& where) {
  if (node && node->tag != kind::array) return wrong(where, "must be an array");
  return {};
}

result<transaction> read_bulk(json_node& root, const api_options& options) {
  auto found = members(root, std::array<std::string_view, 2>{"items", "delete"}, "the body");
  if (!found) return found.error();
  auto [items, deletes] = *found;
  if (auto fine = check_array(items, "items"); !fine) return fine.error();
  if (auto fine = check_array(deletes, "delete"); !fine) return fine.error();
  transaction write;
  for (std::size_t i = 0; items && i < items->children.size(); ++i) {
    const auto where = "items[" + std::to_string(i) + "]";
    if (auto put = read_put(items->children[i], where, options, write.success); !put) return put.error();
  }
  for (std::size_t i = 0; deletes && i < deletes->children.size(); ++i) {
    auto key = read_key(&deletes->children[i], "delete[" + std::to_string(i) + "]");
    if (!key) return key.error();
    write.success.emplace_back(delete_operation{std::move(*key)});
  }
  return write;
}

template <class Enum, std::size_t N>
result<Enum> read_name(const json_node* node, const std::array<std::pair<std::string_view, Enum>, N>& names,
                       const std::string& where) {
  if (node && node->tag == kind::string)
    for (auto& [name, value] : names)
      if (name == node->text) return value;
  std::string all;
  for (auto& [name, value] : names)
    all.append(all.empty() ? "" : ", ").append(name);
  return wrong(where, "must be one of " + all);
}

constexpr std::array<std::pair<std::string_view, compare_target>, 5> targets{
    {{"value", compare_target::value},
     {"mod_revision", compare_target::mod_revision},
     {"create_revision", compare_target::create_revision},
     {"version", compare_target::version},
     {"exists", compare_target::exists}}};
constexpr std::array<std::pair<std::string_view, compare_op>, 4> operators{{{"==", compare_op::equal},
                                                                            {"!=", compare_op::not_equal},
                                                                            {"<", compare_op::less},
                                                                            {">", compare_op::greater}}};

result<compare> read_compare(json_node& node, const std::string& where) {
  auto found = members(node, std::array<std::string_view, 4>{"key", "target", "op", "value"}, where);
  if (!found) return found.error();
  auto [key_node, target_node, op_node, value] = *found;
  compare condition;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  condition.key = std::move(*key);
  auto target = read_name(target_node, targets, where + ".target");
  if (!target) return target.error();
  condition.target = *target;
  auto op = read_name(op_node, operators, where + ".op");
  if (!op) return op.error();
  condition.op = *op;
  if (!value) return wrong(where, "\"value\" is missing");
  if (condition.target == compare_target::value) {
    condition.value = blob{value->text};
    return condition;
  }
  const bool json = value->type == media_type::json;
  if (condition.target == compare_target::exists) {
    if (!json || (value->text != "true" && value->text != "false"))
      return wrong(where + ".value", "must be true or false");
    if (condition.op == compare_op::less || condition.op == compare_op::greater)
      return wrong(where + ".op", "must be == or != when the target is exists");
    condition.number = value->text == "true" ? 1 : 0;
    return condition;
  }
  const auto number = json ? parse_u64(value->text) : std::nullopt;
  if (!number) return wrong(where + ".value", "must be a whole number that is not negative");
  condition.number = *number;
  return condition;
}

template <class Read>
result<void> read_each(json_node* list, const std::string& name, Read&& read) {
  if (auto fine = check_array(list, name); !fine) return fine;
  for (std::size_t i = 0; list && i < list->children.size(); ++i)
    if (auto done = read(list->children[i], name + "[" + std::to_string(i) + "]"); !done) return done;
  return {};
}

result<transaction> read_txn(json_node& root, const api_options& options) {
  auto found = members(root, std::array<std::string_view, 3>{"compare", "success", "failure"}, "the body");
  if (!found) return found.error();
  auto [compares, success, failure] = *found;
  transaction write;
  auto read = read_each(compares, "compare", [&](json_node& node, const std::string& where) -> result<void> {
    auto condition = read_compare(node, where);
    if (!condition) return condition.error();
    write.compares.push_back(std::move(*condition));
    return {};
  });
  if (!read) return read.error();
  const auto into = [&](std::vector<operation>& branch) {
    return [&branch, &options](json_node& node, const std::string& where) {
      return read_operation(node, where, options, branch);
    };
  };
  if (read = read_each(success, "success", into(write.success)); !read) return read.error();
  if (read = read_each(failure, "failure", into(write.failure)); !read) return read.error();
  return write;
}

/// Bytes of the keys and values that the gets of a transaction read.
std::size_t answer_bytes(const command_result& result) {
  std::size_t bytes = 0;
  for (auto& one : result.results)
    if (auto* get = std::get_if<get_result>(&one); get && get->found)
      bytes += get->found->key.size() + get->found->value.size();
  return bytes;
}

struct bulk_answer {
  static constexpr bool writes = true;
  std::size_t count; ///< of puts and deletes

  http_response render(const command_result& result) const {
    return write_response(result, bulk_document(count, result.revision));
  }
};

struct txn_answer {
  static constexpr bool writes = true;
  std::size_t bytes_max; ///< api_options::txn_answer_bytes_max

  http_response render(const command_result& result) const {
    return write_response(result, txn_document(result, bytes_max));
  }
};

struct incr_answer {
  static constexpr bool writes = true;
  std::string key;

  http_response render(const command_result& result) const {
    return write_response(result, increment_document(key, result));
  }
};

struct touch_answer {
  static constexpr bool writes = true;
  std::string key;

  http_response render(const command_result& result) const {
    const auto* touched = first_result<touch_result>(result);
    if (touched && !touched->found) {
      std::string headers = revision_header(result.revision);
      append_replayed(headers, result);
      return problem(problems::key_not_found, "the key " + key + " does not exist", std::move(headers));
    }
    std::string document = "{\"key\":";
    append_json_bytes(document, key);
    append_field(document, ",\"revision\":", result.revision.value);
    document += ",\"found\":true}";
    return write_response(result, std::move(document));
  }
};

parsed<http_call> post_bulk(route_request& request) {
  auto root = read_body(request, {"embed"});
  if (!root) return std::move(root).response();
  auto write = read_bulk(*root, request.options);
  if (!write) return problem(problems::bad_body, write.error().detail);
  const auto counts = [](const operation& one) {
    return !std::holds_alternative<put_embedding_operation>(one);
  };
  const bulk_answer answer{static_cast<std::size_t>(std::ranges::count_if(write->success, counts))};
  return write_call(request, std::move(*write), answer);
}

parsed<http_call> post_txn(route_request& request) {
  auto root = read_body(request, {"embed"});
  if (!root) return std::move(root).response();
  auto write = read_txn(*root, request.options);
  if (!write) return problem(problems::bad_body, write.error().detail);
  return write_call(request, std::move(*write), txn_answer{request.options.txn_answer_bytes_max});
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

constexpr std::string_view post_bulk_openapi = R"json(
"post": {
  "operationId": "postBulk", "tags": ["transactions"],
  "summary": "Write and delete many keys at one revision",
  "description": "All of it is applied, or nothing. Items are written in order, then keys are deleted.",
  "parameters": [
    {"$ref": "#/components/parameters/idempotencyKey"}, {"$ref": "#/components/parameters/embed"}
  ],
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Bulk"}}}
  },
  "responses": {
    "200": {
      "description": "Applied",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/BulkResult"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    },
    "409": {"$ref": "#/components/responses/NotPossible"},
    "422": {"$ref": "#/components/responses/IdempotencyConflict"},
    "507": {"$ref": "#/components/responses/MemoryFull"},
)json";

constexpr std::string_view post_txn_openapi = R"json(
"post": {
  "operationId": "postTxn", "tags": ["transactions"],
  "summary": "Compare, then write and read, at one revision",
  "description": "When all compares hold, `success` runs, otherwise `failure`.",
  "parameters": [
    {"$ref": "#/components/parameters/idempotencyKey"}, {"$ref": "#/components/parameters/embed"}
  ],
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Txn"}}}
  },
  "responses": {
    "200": {
      "description": "Applied",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/TxnResult"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    },
    "409": {"$ref": "#/components/responses/NotPossible"},
    "422": {"$ref": "#/components/responses/IdempotencyConflict"},
    "507": {"$ref": "#/components/responses/MemoryFull"},
)json";

constexpr std::string_view post_incr_openapi = R"json(
"post": {
  "operationId": "postIncr", "tags": ["keys"], "summary": "Add to a counter",
  "description": "Adds `by` (1 if missing, may be negative) to the whole number in a value, atomically.
    An absent key counts as 0. A value that is no number, and a sum that does not fit 64 bits, are
    refused with 409.",
  "parameters": [{"$ref": "#/components/parameters/idempotencyKey"}],
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Increment"}}}
  },
  "responses": {
    "200": {
      "description": "The sum",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/IncrementResult"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    },
    "409": {"$ref": "#/components/responses/NotPossible"},
    "422": {"$ref": "#/components/responses/IdempotencyConflict"},
    "507": {"$ref": "#/components/responses/MemoryFull"},
)json";

constexpr std::string_view post_touch_openapi = R"json(
"post": {
  "operationId": "postTouch", "tags": ["keys"], "summary": "Change when a key expires",
  "description": "Writes the value that the key has once more, to expire after `ttl`, with a `lease`, or
    never if neither is given.",
  "parameters": [{"$ref": "#/components/parameters/idempotencyKey"}],
  "requestBody": {
    "required": true,
    "content": {"application/json": {"schema": {"$ref": "#/components/schemas/Touch"}}}
  },
  "responses": {
    "200": {
      "description": "The key has its new expiry",
      "content": {"application/json": {"schema": {"$ref": "#/components/schemas/TouchResult"}}},
      "headers": {
        "Troupe-Revision": {"$ref": "#/components/headers/Troupe-Revision"},
        "Idempotent-Replayed": {"$ref": "#/components/headers/Idempotent-Replayed"}
      }
    },
    "404": {"$ref": "#/components/responses/NotFound"},
    "409": {"$ref": "#/components/responses/NotPossible"},
    "422": {"$ref": "#/components/responses/IdempotencyConflict"},
)json";

constexpr route batch_table[]{
    {http_method::post, "/v1/bulk", route_family::bulk, post_bulk, post_bulk_openapi,
     body_write_errors_openapi},
    {http_method::post, "/v1/txn", route_family::txn, post_txn, post_txn_openapi, body_write_errors_openapi},
    {http_method::post, "/v1/incr", route_family::txn, post_incr, post_incr_openapi,
     body_write_errors_openapi},
    {http_method::post, "/v1/touch", route_family::txn, post_touch, post_touch_openapi,
     body_write_errors_openapi},
};

} // namespace

constinit const route_table batch_routes{batch_table};

std::string bulk_document(std::size_t count, revision_t revision) {
  std::string document = "{\"revision\":";
  append_number(document, revision.value);
  document += ",\"count\":";
  append_number(document, std::uint64_t{count});
  document += '}';
  return document;
}

std::string increment_document(std::string_view key, const command_result& result) {
  const auto* sum = first_result<increment_result>(result);
  std::string document = "{\"key\":";
  append_json_bytes(document, key);
  document += ",\"value\":";
  if (sum)
    append_number(document, sum->value);
  else
    document += "null"; // the result was not remembered for this retry
  document += ",\"revision\":";
  append_number(document, result.revision.value);
  document += '}';
  return document;
}

std::string txn_document(const command_result& result, std::size_t bytes_max) {
  std::string document =
      result.succeeded ? "{\"succeeded\":true,\"revision\":" : "{\"succeeded\":false,\"revision\":";
  append_number(document, result.revision.value);
  // The transaction has been applied, so results that are too large to show are no error.
  if (result.truncated || answer_bytes(result) > bytes_max) {
    document += ",\"results\":[],\"truncated\":true}";
  } else {
    document += ",\"results\":[";
    for (auto& one : result.results)
      append_result(document, one);
    document += "]}";
  }
  return document;
}

} // namespace troupe::net
