// Tests of the memory limit of a process, with fake control group files.

#include "program/machine_memory.hpp"

#include <gtest/gtest.h>

#include <map>

namespace troupe::machine_memory_tests {
namespace {

constexpr std::uint64_t GiB = 1ull << 30;

config::available_memory find(std::map<std::string, std::string> files, std::uint64_t physical = 16 * GiB) {
  return find_memory(physical, [&](const std::string& path) -> result<std::string> {
    auto found = files.find(path);
    if (found == files.end()) return error{errc::not_found, path};
    return found->second;
  });
}

config::available_memory group(std::uint64_t bytes) {
  return {bytes, true};
}
constexpr config::available_memory machine{16 * GiB, false};

TEST(machine_memory, is_the_machines_without_a_limit) {
  EXPECT_EQ(find({}), machine);
  EXPECT_EQ(find({{"/proc/self/cgroup", "0::/a\n"}, {"/sys/fs/cgroup/a/memory.max", "max\n"}}), machine);
  EXPECT_EQ(find({{"/proc/self/cgroup", "4:memory:/\n"},
                  {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"}}),
            machine);
  EXPECT_EQ(find({}, 0), config::available_memory{}) << "nothing is known";
}

TEST(machine_memory, is_the_smallest_limit_of_the_groups_of_version_2) {
  std::map<std::string, std::string> files{{"/proc/self/cgroup", "0::/system.slice/troupe.service\n"},
                                           {"/sys/fs/cgroup/system.slice/troupe.service/memory.max", "max\n"},
                                           {"/sys/fs/cgroup/system.slice/memory.max", "4294967296\n"}};
  EXPECT_EQ(find(files), group(4 * GiB));
  files["/sys/fs/cgroup/system.slice/troupe.service/memory.high"] = "1073741824\n";
  EXPECT_EQ(find(files), group(GiB)) << "from there on the process is slowed down";
}

TEST(machine_memory, is_the_containers_limit_in_either_view_of_the_groups) {
  EXPECT_EQ(find({{"/proc/self/cgroup", "0::/\n"}, {"/sys/fs/cgroup/memory.max", "2147483648\n"}}),
            group(2 * GiB));
  EXPECT_EQ(find({{"/proc/self/cgroup", "0::/docker/0123\n"}, {"/sys/fs/cgroup/memory.max", "2147483648\n"}}),
            group(2 * GiB));
}

TEST(machine_memory, knows_groups_of_version_1) {
  std::string groups = "11:cpuset:/docker/0123\n4:cpu,memory:/docker/0123\n0::/docker/0123\n";
  EXPECT_EQ(find({{"/proc/self/cgroup", groups},
                  {"/sys/fs/cgroup/memory/docker/0123/memory.limit_in_bytes", "536870912\n"}}),
            group(GiB / 2));
  EXPECT_EQ(
      find({{"/proc/self/cgroup", groups}, {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912\n"}}),
      group(GiB / 2));
}

TEST(machine_memory, is_the_limit_that_a_group_of_version_1_inherits_from_one_that_is_hidden) {
  EXPECT_EQ(
      find({{"/proc/self/cgroup", "4:memory:/\n"},
            {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"},
            {"/sys/fs/cgroup/memory/memory.stat", "rss 7\nhierarchical_memory_limit 536870912\nswap 1\n"}}),
      group(GiB / 2));
}

TEST(machine_memory, ignores_files_without_a_limit) {
  for (auto text : {"", "\n", "0\n", "-1\n", "99999999999999999999999\n"})
    EXPECT_EQ(find({{"/proc/self/cgroup", "0::/\n"}, {"/sys/fs/cgroup/memory.max", text}}), machine) << text;
  for (auto groups : {"", ":", "0", "0:", "0::", "::", "0::x", "\n\n"})
    EXPECT_EQ(find({{"/proc/self/cgroup", groups}}), machine) << groups;
}

TEST(machine_memory, of_this_process_is_known) {
  EXPECT_GT(memory_of_process().bytes, 0u);
}

} // namespace
} // namespace troupe::machine_memory_tests
