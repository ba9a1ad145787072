// What the kernel counts of this process.

#include "node/process_stats.hpp"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <unistd.h>

#include <string>

namespace troupe::process_stats_tests {
namespace {

/// /proc/self/stat of a program with this name.
std::string stat_of(const std::string& name) {
  return "24061 (" + name +
         ") S 24010 24010 8307 0 -1 4194304 101 0 0 0 250 50 7 8 20 0 12 0 1401995 3133440 382 "
         "18446744073709551615 94833816854528 94833816874409 140733507461680 0 0 0 0 0 0 0 0 0 17 0\n";
}

TEST(process_stats, are_in_the_line_of_the_kernel) {
  process_stats expected;
  expected.cpu_seconds = 3;
  expected.threads = 12;
  expected.virtual_bytes = 3'133'440;
  expected.resident_bytes = 382 * 4096;
  for (auto name : {"trouped", "a b", ") S 1 2 3", ""})
    EXPECT_EQ(parse_process_stats(stat_of(name), 100, 4096).value(), expected) << name;
}

TEST(process_stats, need_the_whole_line) {
  const auto line = stat_of("trouped");
  const auto needed = line.find(" 382 ") + 2;
  for (std::size_t length = 0; length < needed; ++length) {
    const auto parsed = parse_process_stats(line.substr(0, length), 100, 4096);
    EXPECT_FALSE(parsed) << line.substr(0, length);
  }
}

TEST(process_stats, of_this_process_follow_what_it_does) {
  const auto before = read_process_stats().value();
  EXPECT_GE(before.threads, 1u);
  EXPECT_GT(before.resident_bytes, 1u << 20);
  EXPECT_GT(before.virtual_bytes, before.resident_bytes);
  EXPECT_GE(before.open_files_max, before.open_files);
  const int file = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  const auto with_file = read_process_stats().value();
  ::close(file);
  EXPECT_EQ(with_file.open_files, before.open_files + 1);
  EXPECT_EQ(read_process_stats()->open_files, before.open_files);
}

} // namespace
} // namespace troupe::process_stats_tests
