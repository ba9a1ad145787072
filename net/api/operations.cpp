#include "net/api/operations.hpp"

#include "command/limits.hpp"
#include "command/vectors.hpp"
#include "net/api/ends.hpp"
#include "net/json/text.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace troupe::net::api {

namespace {

using kind = json_node::kind;

/// Whether the vector index can compare `v` with other vectors. If not, the value would be stored and never
/// found.
bool comparable(const std::vector<float>& v, bool by_direction) {
  constexpr float least = 1e-15f;
  auto size = [](float x) { return std::abs(x); };
  return std::ranges::all_of(v, [&](float x) { return size(x) <= limits::vector_float_max; }) &&
         (!by_direction || std::ranges::any_of(v, [&](float x) { return size(x) >= least; }));
}

/// The vector that a client sends with a value becomes an embedding that the same transaction stores.
result<put_embedding_operation> read_vector(json_node& node, std::string key, const std::string& where,
                                            const api_options& options) {
  const auto dimension = options.vector_dimension;
  if (node.tag != kind::vector) return wrong(where, "\"vector\" must be an array of numbers");
  if (dimension == 0)
    return wrong(where, "\"vector\" has no use: this cluster takes no vectors from clients");
  if (dimension != api_options::any_dimension && node.numbers.size() != dimension)
    return wrong(where, "\"vector\" has " + std::to_string(node.numbers.size()) +
                            " numbers, and the vectors of this cluster have " + std::to_string(dimension));
  if (!comparable(node.numbers, options.vectors_by_direction))
    return wrong(where, "\"vector\" has a number beyond 1e16, or only zeros where directions are compared");
  put_embedding_operation embedding;
  embedding.key = std::move(key);
  embedding.vectors = encode_vectors({{{0, 0}}, std::move(node.numbers)});
  return embedding;
}

/// Appends an operation that was read, or returns why it could not be.
template <class Operation>
result<void> append(result<Operation>&& read, std::vector<operation>& into) {
  if (!read) return read.error();
  into.emplace_back(*std::move(read));
  return {};
}

} // namespace

result<std::string> read_key(json_node* node, const std::string& where) {
  if (!node) return wrong(where, "\"key\" is missing");
  auto key = read_json_bytes(*node);
  if (!key) return wrong(where, "\"key\" must be a string, or an object with only \"base64\"");
  if (key->empty()) return wrong(where, "\"key\" is empty");
  return *std::move(key);
}

result<void> read_put(json_node& node, const std::string& where, const api_options& options,
                      std::vector<operation>& into) {
  auto found = members(
      node, std::array<std::string_view, 6>{"key", "value", "media_type", "vector", "ttl", "lease"}, where);
  if (!found) return found.error();
  auto [key_node, value, media, vector, ttl, lease] = *found;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  if (!value) return wrong(where, "\"value\" is missing");
  auto type = value->type;
  if (media) {
    if (media->tag != kind::string) return wrong(where, "\"media_type\" must be a string");
    const auto name = essence(media->text);
    const auto named = name == "application/json" ? media_type::json
                       : name == "text/plain"     ? media_type::text
                                                  : media_type::bytes;
    if (named == media_type::bytes && name != "application/octet-stream")
      return wrong(where, "\"media_type\" is text/plain, application/json or application/octet-stream");
    if (type != media_type::bytes && type != named)
      return wrong(where, "\"media_type\" is not that of the value; give other bytes as {\"base64\":...}");
    if (!check_value(named, value->text, options.json_depth_max))
      return wrong(where, "the bytes in \"base64\" are not valid " + name);
    type = named;
  }
  auto end = end_in_body(ttl, lease, where);
  if (!end) return end.error();
  into.emplace_back(put_operation{*key, blob{value->text}, type, *end});
  if (!vector) return {};
  return append(read_vector(*vector, std::move(*key), where, options), into);
}

result<increment_operation> read_increment(json_node& node, const std::string& where) {
  auto found = members(node, std::array<std::string_view, 4>{"key", "by", "ttl", "lease"}, where);
  if (!found) return found.error();
  auto [key_node, by, ttl, lease] = *found;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  auto end = end_in_body(ttl, lease, where, key_end::kept());
  if (!end) return end.error();
  increment_operation add{std::move(*key), 1, *end};
  if (!by) return add;
  const auto number = by->tag == kind::number ? counter_number(by->text) : std::nullopt;
  if (!number) return wrong(where, "\"by\" must be a whole number of 64 bits");
  add.by = *number;
  return add;
}

result<touch_operation> read_touch(json_node& node, const std::string& where) {
  auto found = members(node, std::array<std::string_view, 3>{"key", "ttl", "lease"}, where);
  if (!found) return found.error();
  auto [key_node, ttl, lease] = *found;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  auto end = end_in_body(ttl, lease, where);
  if (!end) return end.error();
  return touch_operation{std::move(*key), *end};
}

result<void> read_operation(json_node& node, const std::string& where, const api_options& options,
                            std::vector<operation>& into) {
  auto found = members(
      node, std::array<std::string_view, 6>{"put", "delete", "get", "incr", "delete_range", "touch"}, where);
  if (!found) return found.error();
  if (node.children.size() != 1)
    return wrong(
        where,
        "must have exactly one of \"put\", \"delete\", \"get\", \"incr\", \"delete_range\" and \"touch\"");
  auto [put, del, get, incr, range, touch] = *found;
  if (put) return read_put(*put, where + ".put", options, into);
  if (incr) return append(read_increment(*incr, where + ".incr"), into);
  if (touch) return append(read_touch(*touch, where + ".touch"), into);
  if (range) return append(read_range_deletion(*range, where + ".delete_range"), into);
  const auto inner = where + (del ? ".delete" : ".get");
  auto named = members(del ? *del : *get, std::array<std::string_view, 1>{"key"}, inner);
  if (!named) return named.error();
  auto key = read_key((*named)[0], inner);
  if (!key) return key.error();
  if (del)
    into.emplace_back(delete_operation{std::move(*key)});
  else
    into.emplace_back(get_operation{std::move(*key)});
  return {};
}

void append_result(std::string& out, const operation_result& one) {
  if (std::holds_alternative<put_embedding_result>(one) || std::holds_alternative<lease_result>(one)) return;
  if (out.back() != '[') out += ',';
  if (auto* put = std::get_if<put_result>(&one)) {
    out += put->created ? "{\"put\":{\"created\":true}}" : "{\"put\":{\"created\":false}}";
  } else if (auto* gone = std::get_if<delete_result>(&one)) {
    out += gone->deleted ? "{\"delete\":{\"deleted\":true}}" : "{\"delete\":{\"deleted\":false}}";
  } else if (auto* counted = std::get_if<increment_result>(&one)) {
    out += "{\"incr\":{\"value\":";
    append_number(out, counted->value);
    out += "}}";
  } else if (auto* range = std::get_if<delete_range_result>(&one)) {
    out += "{\"delete_range\":{\"deleted\":";
    append_number(out, range->deleted);
    out += "}}";
  } else if (auto* touched = std::get_if<touch_result>(&one)) {
    out += touched->found ? "{\"touch\":{\"found\":true}}" : "{\"touch\":{\"found\":false}}";
  } else if (auto* got = std::get_if<get_result>(&one)) {
    const auto& found = got->found;
    out += "{\"get\":";
    if (found)
      append_envelope(out, *found, false);
    else
      out += "null";
    out += '}';
  }
}

} // namespace troupe::net::api
