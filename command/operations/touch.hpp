#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct touch_result {
  bool found = false;                     ///< the key was there, and has its new end
  std::optional<key_value> previous = {}; ///< if it was asked for, and the key was there

  shown_values values() const { return shown(previous); }
  bool wrote() const { return found; }
  friend bool operator==(const touch_result&, const touch_result&) = default;
};

/// Writes the value that the key has once more, with another end.
struct touch_operation {
  std::string key;
  key_end end;
  bool previous = false;   ///< asks for touch_result::previous
  bool must_exist = false; ///< an absent key refuses the whole transaction

  using result_type = touch_result;
  format_version format() const {
    if (previous || must_exist) return command_format_version_rich;
    return command_format_version_end;
  }
  /// Allowed while memory is full, or the keys of others would expire.
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::expiry, &end}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const touch_operation&, const touch_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, touch_operation& v, unsigned level) {
  serialize_key(ar, v.key);
  ar& v.end;
  if (level < levels::rich_transactions) return;
  ar& v.previous;
  ar& v.must_exist;
}
template <class Archive>
void serialize(Archive& ar, touch_result& v, unsigned level) {
  ar& v.found;
  if (level >= levels::rich_transactions) ar& v.previous;
}

} // namespace troupe
