#pragma once

// How an import compares the records of a file with the stored ones.

#include "base/hash.hpp"
#include "base/json_cursor.hpp"
#include "command/query.hpp"

#include <functional>

namespace troupe::importer {

/// Reads a page of the cluster's keys, linearizably.
using range_reader = std::function<result<query_result>(const range_query&)>;

struct record_hashes {
  std::uint64_t key = 0;
  std::uint64_t content = 0; ///< of key and value
};

inline record_hashes hashes_of(std::string_view key, std::string_view value) {
  const auto of_key = hash_of_bytes(key);
  return {of_key, hash_of_bytes(value, of_key)};
}

/// Returns the value without the blanks around it if it is a valid JSON object, and else an empty view.
inline std::string_view as_json_object(const key_value& stored) {
  json_cursor in{stored.value.view()};
  in.blanks();
  if (stored.type != media_type::json || !in.sees('{')) return {};
  const auto object = in.value();
  return in.finish() ? object : std::string_view{};
}

} // namespace troupe::importer
