#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct json_patch_result {
  shown_values values() const { return {}; }
  bool wrote() const { return true; }
  friend bool operator==(const json_patch_result&, const json_patch_result&) = default;
};

/// Changes the JSON value of an existing key by a JSON Patch (RFC 6902, and `incr`), whose rules are in
/// command/json_patch.hpp. The key keeps its expiry, media type and client's vector. If the key is absent or
/// one operation of the patch fails, the whole transaction is refused.
struct json_patch_operation {
  /// Of one patch: its operations, and the names and indexes in all of their paths together.
  static constexpr std::size_t steps_max = 10'000;
  static constexpr std::size_t tokens_max = 100'000;
  /// A patch puts nothing deeper into a value than a put could.
  static constexpr std::size_t depth_max = 128;

  std::string key;
  blob patch;
  /// As in merge_patch_operation.
  std::uint32_t value_bytes_max = 8U << 20;

  using result_type = json_patch_result;
  format_version format() const { return command_format_version_json_patch; }
  bool may_grow() const { return true; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::value, nullptr}; }
  result<void> validate(const command_bounds& bounds) const {
    return validate_patch(key, patch, value_bytes_max, bounds);
  }

  friend bool operator==(const json_patch_operation&, const json_patch_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, json_patch_operation& v, unsigned) {
  serialize_key(ar, v.key);
  ar& v.patch;
  ar& v.value_bytes_max;
  if constexpr (Archive::is_loading::value)
    if (v.value_bytes_max > limits::command_bytes_max)
      throw archive_error("limit of a patched value too high");
}
/// A zero byte, because loading bounds its memory by taking every result to have one after its alternative.
template <class Archive>
void serialize(Archive& ar, json_patch_result&, unsigned) {
  std::uint8_t padding = 0;
  ar& padding;
  if (padding != 0) throw archive_error("result of a JSON Patch not empty");
}

} // namespace troupe
