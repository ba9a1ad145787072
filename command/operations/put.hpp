#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct put_result {
  bool created = false; ///< the key was absent before
  friend bool operator==(const put_result&, const put_result&) = default;
};

struct put_operation {
  std::string key;
  blob value;
  media_type type = media_type::bytes;
  key_end end = {};

  using result_type = put_result;
  format_version format() const {
    return end == key_end{} ? command_format_version : command_format_version_end;
  }
  bool may_grow() const { return true; }
  /// A lease shows whether its keys are still there.
  key_footprint footprint() const {
    return {key_span::one(key), end.when == key_end::kind::lease, write_kind::value, &end};
  }
  result<void> validate(const command_bounds& bounds) const { return validate_value(key, value, bounds); }

  friend bool operator==(const put_operation&, const put_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, put_operation& v, unsigned level) {
  serialize_key(ar, v.key);
  ar& v.value;
  ar& v.type;
  if (level >= levels::expiry) ar& v.end;
}
template <class Archive>
void serialize(Archive& ar, put_result& v, unsigned) {
  ar& v.created;
}

} // namespace troupe
