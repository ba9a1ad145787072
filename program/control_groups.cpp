#include "program/control_groups.hpp"

#include <sstream>

namespace troupe {

std::vector<control_group> control_groups(const std::string& controller, const config::file_reader& read) {
  std::vector<control_group> found;
  const auto groups = read("/proc/self/cgroup");
  std::istringstream lines{groups ? *groups : std::string{}};
  // "0::/path" is a version 2 group; "4:cpu,memory:/path" is a version 1 group and names its controllers.
  for (std::string line; std::getline(lines, line);) {
    const auto first = line.find(':');
    const auto second = line.find(':', first + 1);
    if (first == std::string::npos || second == std::string::npos || line[second + 1] != '/') continue;
    const auto controllers = "," + line.substr(first + 1, second - first - 1) + ",";
    const bool is_version_2 = controllers == ",,";
    if (!is_version_2 && controllers.find("," + controller + ",") == std::string::npos) continue;
    const auto root = is_version_2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/" + controller;
    for (auto path = line.substr(second + 1);; path.resize(path.rfind('/'))) {
      while (path.ends_with('/'))
        path.pop_back();
      found.push_back({root + path + "/", is_version_2});
      if (path.empty()) break;
    }
  }
  return found;
}

} // namespace troupe
