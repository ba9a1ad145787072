#include "command/mistaken_patch.hpp"

#include "command/json_patch_steps.hpp"
#include "command/key_ranges.hpp"

namespace troupe {

std::string problem_of_merge_patch(std::string_view patch) {
  if (!patch.contains(R"("op")")) return {};
  if (read_json_patch(patch))
    return "this is a JSON Patch; send it with Content-Type: application/json-patch+json, or as json_patch";
  if (read_json_patch('[' + std::string{patch} + ']'))
    return "this is one operation of a JSON Patch, which is an array: put it in [ and ]. To set fields that "
           "are "
           "named op and path, use the operation add for each";
  return {};
}

std::string describe_stray_member(std::string_view name, std::string_view head) {
  return quoted_key(name) + " names a member with a dot, and would not change " + quoted_key(head);
}

} // namespace troupe
