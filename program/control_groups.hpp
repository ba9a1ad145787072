#pragma once

#include "config/load.hpp"

#include <string>
#include <vector>

namespace troupe {

struct control_group {
  std::string directory; ///< with a final slash
  bool is_version_2 = false;
};

/// The groups that may limit this process by a controller such as "memory": its own and all their parents.
/// Inside a container a path may belong to another view of the hierarchy; then only the root exists, and has
/// the limits.
std::vector<control_group> control_groups(const std::string& controller, const config::file_reader& read);

} // namespace troupe
