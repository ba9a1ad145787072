#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct delete_result {
  bool deleted = false;                   ///< the key was there before
  std::optional<key_value> previous = {}; ///< if it was asked for, and the key was there

  shown_values values() const { return shown(previous); }
  bool wrote() const { return deleted; }
  friend bool operator==(const delete_result&, const delete_result&) = default;
};

struct delete_operation {
  std::string key;
  bool previous = false; ///< asks for delete_result::previous

  using result_type = delete_result;
  format_version format() const {
    if (previous) return command_format_version_rich;
    return command_format_version;
  }
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::value, nullptr}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const delete_operation&, const delete_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, delete_operation& v, unsigned level) {
  serialize_key(ar, v.key);
  if (level >= levels::rich_transactions) ar& v.previous;
}
template <class Archive>
void serialize(Archive& ar, delete_result& v, unsigned level) {
  ar& v.deleted;
  if (level >= levels::rich_transactions) ar& v.previous;
}

} // namespace troupe
