#pragma once

// JSON Patch (RFC 6902) on the bytes of a value, for json_patch_operation. Every byte of the result is an
// apply rule: what the patch does not touch keeps its bytes, and what it adds has the bytes that it has in
// the patch.
//
// Beyond the RFC, {"op":"incr","path":P,"value":N} adds N to a number, as decimal_sum() does. A member that
// is missing is created with the value N.

#include "base/feature_level.hpp"
#include "command/json_patch_steps.hpp"
#include "command/outcome.hpp"

namespace troupe {

struct patched_json {
  /// Or not_json, test_failed, path_misfits, patch_misfits, value_too_deep, value_too_large or
  /// scan_too_large.
  outcome code = outcome::applied;
  std::string bytes = {};
  std::string cause = {};        ///< for people: the step that has failed, and why
  std::size_t work = 0;          ///< as patch_work counts it, also after a failure
  bool has_same_strings = false; ///< as the value had. False says nothing.
};

/// Applies the steps in their order. `bytes_max` bounds the result, and each value that is copied.
patched_json patch_json(std::string_view value, std::span<const patch_step> steps, std::size_t bytes_max,
                        feature_level level = feature_level_newest);

struct patch_forecast {
  std::size_t work = 0;   ///< in bytes of JSON that are read, the patch included
  std::size_t growth = 0; ///< of the value, in bytes
};

/// Estimates what a patch costs from the size of the value, rather too high. No result depends on it.
patch_forecast forecast_json_patch(std::string_view patch, std::size_t value_bytes);

/// Returns the paths of the fields that the steps set, as filters name them: at most
/// limits::patched_fields_max.
std::vector<std::string> fields_set_by(std::span<const patch_step> steps);

} // namespace troupe
