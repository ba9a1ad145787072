#include "program/machine_cores.hpp"

#include "config/read_file.hpp"
#include "program/control_groups.hpp"

#include <sched.h>

#include <algorithm>
#include <sstream>
#include <thread>

namespace troupe {

unsigned find_cores(unsigned allowed, const config::file_reader& read) {
  const auto text_of = [&](const std::string& path) {
    const auto text = read(path);
    return text ? *text : std::string{};
  };
  std::int64_t cores = std::max(allowed, 1U);
  for (const auto& [directory, is_version_2] : control_groups("cpu", read)) {
    std::istringstream limit{is_version_2 ? text_of(directory + "cpu.max")
                                          : text_of(directory + "cpu.cfs_quota_us") + " " +
                                                text_of(directory + "cpu.cfs_period_us")};
    // Without a limit the quota is "max" or -1.
    std::int64_t quota = 0;
    std::int64_t period = 0;
    if (limit >> quota >> period && quota > 0 && period > 0)
      cores = std::min(cores, (quota - 1) / period + 1);
  }
  return static_cast<unsigned>(cores);
}

unsigned cores_of_process() {
  cpu_set_t allowed;
  const bool is_known = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0;
  return find_cores(is_known ? static_cast<unsigned>(CPU_COUNT(&allowed))
                             : std::thread::hardware_concurrency(),
                    config::read_file);
}

} // namespace troupe
