#pragma once

#include <string>
#include <string_view>

namespace troupe {

/// Returns why a merge patch is refused if it is a JSON Patch, or one of its operations, and otherwise an
/// empty text. As a merge patch, the former would replace the value, and the latter would add "op" and "path"
/// to it.
std::string problem_of_merge_patch(std::string_view patch);

} // namespace troupe
