#pragma once

// JSON Merge Patch (RFC 7396), for merge_patch_operation.

#include "command/outcome.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace troupe {

struct merged_json {
  outcome code = outcome::applied; ///< or bad_patch, not_json or value_too_large
  std::string bytes = {};
  /// Why the result is not what its writer meant: the whole value is replaced, or a member with a dot in its
  /// name is added beside the object that it should change. Empty if neither is the case.
  std::string misfit = {};
  bool has_same_strings = false; ///< as the value had. False says nothing.
};

/// Applies a patch to a value, which is "null" for an absent key.
merged_json merge_json(std::string_view value, std::string_view patch, std::size_t bytes_max);

/// Returns whether the patch has a name with a dot, which may be that of a stray member.
bool has_dotted_name(std::string_view patch);

/// Returns the paths of the fields that a patch sets, as filters name them: at most
/// limits::patched_fields_max, and none if the patch is no JSON.
std::vector<std::string> fields_set_by(std::string_view patch);

} // namespace troupe
