#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// Finds the members of a merge patch that are named as filters name a nested field. {"stock.shop": 2} does
/// not change the object "stock", but adds a member beside it.
class dotted_members {
public:
  /// Looks at the first few of them, in the first few levels of the patch.
  explicit dotted_members(std::string_view patch);

  /// Returns a warning if the JSON value has an object or array that one of them was meant for, and else an
  /// empty string. The warning does not depend on anything else in the value.
  std::string warning_for(std::string_view value) const;

private:
  struct member {
    std::vector<std::string> parents;
    std::string name;
    bool removes = false;
  };

  void collect(std::string_view object, std::vector<std::string>& parents);

  std::vector<member> members_;
};

} // namespace troupe
