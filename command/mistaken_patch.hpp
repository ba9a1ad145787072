#pragma once

#include <string>
#include <string_view>

namespace troupe {

/// Returns why a merge patch is refused if it is a JSON Patch, or one of its operations, and otherwise an
/// empty text. As a merge patch, the former would replace the value, and the latter would add "op" and "path"
/// to it.
std::string problem_of_merge_patch(std::string_view patch);

/// Filters name a nested field as "stock.shop". In a patch, that name would add a *stray member* beside
/// "stock". Every kind of patch refuses a new member whose `name` has, before one of its dots, the name
/// `head` of an object or array beside it. Returns the reason, without the spelling that works.
std::string describe_stray_member(std::string_view name, std::string_view head);

} // namespace troupe
