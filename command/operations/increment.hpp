#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct increment_result {
  std::int64_t value = 0; ///< after the increment

  shown_values values() const { return {}; }
  bool wrote() const { return true; }
  friend bool operator==(const increment_result&, const increment_result&) = default;
};

/// Adds `by` to the number in the value of the key, which starts at 0 when the key is absent. A value that is
/// no counter_number() (command/counter.hpp), or a sum beyond 64 bits, refuses the whole transaction.
struct increment_operation {
  std::string key;
  std::int64_t by = 1;
  /// By default a counter keeps the end that it has, as with Redis: counting changes the value, not the key.
  key_end end = key_end::kept();

  using result_type = increment_result;
  format_version format() const {
    return end == key_end::kept() ? command_format_version_increment : command_format_version_end;
  }
  bool may_grow() const { return true; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::value, &end}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const increment_operation&, const increment_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, increment_operation& v, unsigned level) {
  serialize_key(ar, v.key);
  ar& v.by;
  if (level >= levels::expiry) ar& v.end;
}
template <class Archive>
void serialize(Archive& ar, increment_result& v, unsigned) {
  ar& v.value;
}

} // namespace troupe
