#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct merge_patch_result {
  bool created = false; ///< the key was absent before

  shown_values values() const { return {}; }
  bool wrote() const { return true; }
  friend bool operator==(const merge_patch_result&, const merge_patch_result&) = default;
};

/// Changes a JSON value by a JSON Merge Patch (RFC 7396); an absent key is created. The key keeps its expiry,
/// media type and client's vector, and what the patch does not name keeps its bytes. Of members with equal
/// names the last counts. The whole transaction is refused if the value or the patch is no JSON, if the
/// result is too large, or for a merged_json::misfit.
struct merge_patch_operation {
  /// Of the patch: members of all its objects outside of arrays, and how deeply these objects are nested.
  static constexpr std::size_t members_max = 100'000;
  static constexpr std::size_t depth_max = 1'024;

  std::string key;
  blob patch;
  /// Of the result. It is in the command so that all nodes decide alike; at most `[limits] value_bytes` of
  /// the node that is asked, whose default this is.
  std::uint32_t value_bytes_max = 8U << 20;

  using result_type = merge_patch_result;
  format_version format() const { return command_format_version_rich; }
  bool may_grow() const { return true; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::value, nullptr}; }
  result<void> validate(const command_bounds& bounds) const {
    return validate_patch(key, patch, value_bytes_max, bounds);
  }

  friend bool operator==(const merge_patch_operation&, const merge_patch_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, merge_patch_operation& v, unsigned) {
  serialize_key(ar, v.key);
  ar& v.patch;
  ar& v.value_bytes_max;
  if constexpr (Archive::is_loading::value)
    if (v.value_bytes_max > limits::command_bytes_max)
      throw archive_error("limit of a patched value too high");
}
template <class Archive>
void serialize(Archive& ar, merge_patch_result& v, unsigned) {
  ar& v.created;
}

} // namespace troupe
