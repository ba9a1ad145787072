#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct put_result {
  bool created = false;                   ///< the key was absent before
  std::optional<key_value> previous = {}; ///< if it was asked for, and the key was there

  shown_values values() const { return shown(previous); }
  bool wrote() const { return true; }
  friend bool operator==(const put_result&, const put_result&) = default;
};

struct put_operation {
  std::string key;
  blob value;
  media_type type = media_type::bytes;
  key_end end = {};
  bool previous = false;   ///< asks for put_result::previous
  bool must_exist = false; ///< an absent key refuses the whole transaction
  // Without either of these, an unchanged value keeps the vector that a client has stored for it, and a
  // changed one refuses the transaction unless that stores a new vector. See outcome::loses_vector.
  bool keep_vector = false; ///< the new value gets that vector
  bool drop_vector = false; ///< it does not

  using result_type = put_result;
  format_version format() const {
    if (drop_vector) return command_format_version_level_25;
    if (keep_vector) return command_format_version_keep_vector;
    if (previous || must_exist) return command_format_version_rich;
    return end == key_end{} ? command_format_version : command_format_version_end;
  }
  bool may_grow() const { return true; }
  /// A lease shows whether its keys are still there.
  key_footprint footprint() const {
    const bool reads = previous || must_exist || end.when == key_end::kind::lease;
    return {key_span::one(key), reads, write_kind::value, &end};
  }
  result<void> validate(const command_bounds& bounds) const {
    if (keep_vector && drop_vector)
      return error{errc::invalid_argument, "a put either keeps the vector or drops it"};
    return validate_value(key, value, bounds);
  }

  friend bool operator==(const put_operation&, const put_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, put_operation& v, unsigned level) {
  serialize_key(ar, v.key);
  ar& v.value;
  ar& v.type;
  if (level >= levels::expiry) ar& v.end;
  if (level < levels::rich_transactions) return;
  ar& v.previous;
  ar& v.must_exist;
  if (level >= levels::kept_vectors) ar& v.keep_vector;
  if (level >= levels::lossless_writes) ar& v.drop_vector;
}
template <class Archive>
void serialize(Archive& ar, put_result& v, unsigned level) {
  ar& v.created;
  if (level >= levels::rich_transactions) ar& v.previous;
}

} // namespace troupe
