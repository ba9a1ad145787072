#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct get_result {
  std::optional<key_value> found;

  shown_values values() const { return shown(found); }
  bool wrote() const { return false; }
  friend bool operator==(const get_result&, const get_result&) = default;
};

/// Sees the effects of earlier operations in the same transaction.
struct get_operation {
  std::string key;

  using result_type = get_result;
  format_version format() const { return command_format_version; }
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::none, nullptr}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const get_operation&, const get_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, get_operation& v, unsigned) {
  serialize_key(ar, v.key);
}
template <class Archive>
void serialize(Archive& ar, get_result& v, unsigned) {
  ar& v.found;
}

} // namespace troupe
