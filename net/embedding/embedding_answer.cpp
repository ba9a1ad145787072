#include "net/embedding/embedding_answer.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <vector>

namespace troupe::net {

namespace {

namespace json = boost::json;

/// Null unless it is JSON.
json::value parsed_answer(std::string_view body) {
  json::parse_options limits;
  limits.max_depth = 16;
  boost::system::error_code failed;
  return json::parse(body, failed, {}, limits);
}

const json::value* answer_member(const json::value& of, std::string_view name) {
  const auto* member = of.is_object() ? of.get_object().if_contains(name) : nullptr;
  return member != nullptr && !member->is_null() ? member : nullptr;
}

/// Writes one vector to `to`.
result<void> read_vector(const json::value* values, std::uint32_t dimension, float* to) {
  const auto* numbers = values == nullptr ? nullptr : values->if_array();
  if (numbers == nullptr) return error{errc::unavailable, "an embedding is missing"};
  if (numbers->size() != dimension)
    return error{errc::unavailable, "an embedding has dimension " + std::to_string(numbers->size()) +
                                        ", configured is " + std::to_string(dimension)};
  for (const auto& number : *numbers) {
    if (!number.is_number())
      return error{errc::unavailable, "an embedding has something that is not a number"};
    const auto value = number.to_number<double>();
    if (!(std::abs(value) <= std::numeric_limits<float>::max()))
      return error{errc::unavailable, "an embedding has a number that is not finite"};
    *to++ = static_cast<float>(value);
  }
  if (std::all_of(to - dimension, to, [](float x) { return x == 0; }))
    return error{errc::unavailable, "an embedding has only zeros"};
  return {};
}

} // namespace

result<void> read_embedding_answer(std::string_view body, std::size_t count, std::uint32_t dimension,
                                   float* to) {
  const auto answer = parsed_answer(body);
  const auto* data = answer_member(answer, "data");
  const auto* items = data == nullptr ? nullptr : data->if_array();
  if (items == nullptr) return error{errc::unavailable, "the response is not a list of embeddings"};
  if (items->size() != count)
    return error{errc::unavailable, "the response has " + std::to_string(items->size()) + " embeddings for " +
                                        std::to_string(count) + " texts"};
  std::vector<bool> seen(count);
  for (std::size_t place = 0; place < count; ++place) {
    const auto* item = (*items)[place].if_object();
    if (item == nullptr) return error{errc::unavailable, "the response is not a list of embeddings"};
    auto index = place;
    if (const auto* given = item->if_contains("index")) {
      boost::system::error_code no_index;
      index = given->to_number<std::size_t>(no_index);
      if (no_index) index = count;
    }
    if (index >= count || seen[index])
      return error{errc::unavailable, "the response has embeddings with invalid indexes"};
    seen[index] = true;
    auto done = read_vector(item->if_contains("embedding"), dimension, to + index * dimension);
    if (!done) return done.error();
  }
  return {};
}

endpoint_complaint read_complaint(std::string_view body) {
  const auto answer = parsed_answer(body);
  if (answer.is_null()) return {std::string{body}};
  const auto* said = answer.is_array() && answer.get_array().size() == 1 ? &answer.at(0) : &answer;
  if (const auto* inner = answer_member(*said, "error")) said = inner;
  const auto* message = answer_member(*said, "message");
  if (message == nullptr || !message->is_string() || message->get_string().empty()) message = &answer;
  // Serialising undoes escapes, which would hide a secret from its removal.
  endpoint_complaint out{message->is_string() ? std::string{message->get_string()}
                                              : json::serialize(*message)};
  const auto* data = answer_member(*said, "data");
  out.has_data = data && data->is_array() && !data->get_array().empty();
  if (const auto* code = answer_member(*said, "code"); code && code->is_int64())
    if (code->get_int64() >= 400 && code->get_int64() < 600) out.status = code->get_int64();
  if (const auto* details = answer_member(*said, "details"); details && details->is_array())
    for (const auto& detail : details->get_array())
      if (const auto* delay = answer_member(detail, "retryDelay"); delay && delay->is_string())
        std::from_chars(delay->get_string().begin(), delay->get_string().end(), out.delay_seconds);
  if (!std::isfinite(out.delay_seconds) || out.delay_seconds < 0) out.delay_seconds = 0;
  return out;
}

} // namespace troupe::net
