#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct delete_result {
  bool deleted = false; ///< the key was there before
  friend bool operator==(const delete_result&, const delete_result&) = default;
};

struct delete_operation {
  std::string key;

  using result_type = delete_result;
  format_version format() const { return command_format_version; }
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::value, nullptr}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const delete_operation&, const delete_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, delete_operation& v, unsigned) {
  serialize_key(ar, v.key);
}
template <class Archive>
void serialize(Archive& ar, delete_result& v, unsigned) {
  ar& v.deleted;
}

} // namespace troupe
