#include "program/machine_cores.hpp"

#include <gtest/gtest.h>

#include <map>

namespace troupe::machine_cores_tests {
namespace {

unsigned of_sixteen(const std::map<std::string, std::string>& files) {
  return find_cores(16, [&](const std::string& path) -> result<std::string> {
    const auto found = files.find(path);
    if (found == files.end()) return error{errc::not_found, path};
    return found->second;
  });
}

TEST(machine_cores, a_quota_is_rounded_up_and_never_adds_cores) {
  const std::map<std::string, unsigned> cases{{"max 100000\n", 16},
                                              {"200000 100000\n", 2},
                                              {"150000 100000\n", 2},
                                              {"1000 100000\n", 1},
                                              {"100000 0\n", 16},
                                              {"6400000 100000\n", 16},
                                              {"", 16},
                                              {"300000\n", 16}};
  for (const auto& [text, cores] : cases)
    EXPECT_EQ(of_sixteen({{"/proc/self/cgroup", "0::/\n"}, {"/sys/fs/cgroup/cpu.max", text}}), cores) << text;
  EXPECT_EQ(of_sixteen({}), 16U);
}

TEST(machine_cores, the_lowest_limit_of_the_group_and_its_parents_counts) {
  EXPECT_EQ(of_sixteen({{"/proc/self/cgroup", "0::/pod/node\n"},
                        {"/sys/fs/cgroup/pod/node/cpu.max", "800000 100000\n"},
                        {"/sys/fs/cgroup/pod/cpu.max", "300000 100000\n"}}),
            3U);
}

TEST(machine_cores, cgroup_v1_limits_are_read_from_the_quota_and_period_files) {
  std::map<std::string, std::string> files{{"/proc/self/cgroup", "5:cpuset:/\n4:cpu,cpuacct:/docker/0123\n"},
                                           {"/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n"},
                                           {"/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n"}};
  EXPECT_EQ(of_sixteen(files), 16U);
  files["/sys/fs/cgroup/cpu/cpu.cfs_quota_us"] = "400000\n";
  EXPECT_EQ(of_sixteen(files), 4U);
}

} // namespace
} // namespace troupe::machine_cores_tests
