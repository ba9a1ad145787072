#include "base/process.hpp"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>
#include <system_error>
#include <vector>

namespace troupe::process_tests {

namespace {

/// Closes these descriptors in a child process and calls occupy_standard_descriptors(). Returns the number of
/// the next file opened, or 100 if one of the closed descriptors can be read or written.
int next_descriptor_without(const std::vector<int>& closed) {
  const auto child = ::fork();
  if (child == 0) {
    ::close_range(3, ~0U, 0);
    for (const int fd : closed)
      ::close(fd);
    occupy_standard_descriptors();
    char byte = 0;
    for (const int fd : closed)
      if (::write(fd, &byte, 1) != -1 || errno != EBADF || ::read(fd, &byte, 1) != -1 || errno != EBADF)
        ::_exit(100);
    ::_exit(::open("/dev/null", O_RDONLY));
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

TEST(process, explains_why_a_thread_cannot_start) {
  const std::system_error no_thread{std::make_error_code(std::errc::resource_unavailable_try_again)};
  EXPECT_NE(reason_of(no_thread).find("limit of processes"), std::string::npos);
  EXPECT_EQ(reason_of(std::runtime_error{"something else"}), "something else");
}

TEST(process, an_uncaught_exception_ends_it_with_one_line) {
  const auto fail = [] { throw std::runtime_error{"the reason"}; };
  const auto end = [&]() noexcept {
    std::set_terminate([] { end_by_exception("program", 4); });
    fail();
  };
  EXPECT_EXIT(end(), testing::ExitedWithCode(4), "program: the reason");
}

TEST(process, no_file_becomes_standard_output) {
  for (const auto& closed :
       std::vector<std::vector<int>>{{}, {0}, {1}, {2}, {0, 1}, {1, 2}, {0, 2}, {0, 1, 2}})
    EXPECT_EQ(next_descriptor_without(closed), 3) << closed.size() << " closed";
}

} // namespace

} // namespace troupe::process_tests
