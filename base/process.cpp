#include "base/process.hpp"

#include "base/bundle.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <initializer_list>
#include <system_error>

namespace troupe {

void occupy_standard_descriptors() {
  for (const int wanted : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(wanted, F_GETFD) != -1) continue;
    // The root folder exists even where /dev does not. O_PATH: the descriptor can be neither read nor
    // written.
    const int got = ::open("/", O_PATH | O_DIRECTORY);
    // Another thread has taken the number in the meantime.
    if (got > STDERR_FILENO) ::close(got);
  }
}

void let_signals_end_process_1() {
  if (::getpid() != 1) return;
  for (const int number : {SIGINT, SIGTERM})
    ::signal(number, [](int n) { ::_exit(128 + n); });
}

result<std::filesystem::path> program_folder() {
  std::error_code failed;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", failed);
  if (failed) return error{errc::not_found, "cannot read /proc/self/exe: " + failed.message()};
  return is_bundled() ? program.parent_path().parent_path() / "bin" : program.parent_path();
}

std::string reason_of(const std::exception& e) {
  const auto* failed = dynamic_cast<const std::system_error*>(&e);
  if (failed == nullptr || failed->code() != std::errc::resource_unavailable_try_again) return e.what();
  return "a thread cannot be started: the limit of processes (ulimit -u, or that of the container) or the "
         "memory is used up";
}

void print_last_line(const std::string& text, int exit_code) {
  struct sigaction ending {};
  ending.sa_flags = SA_SIGINFO;
  ending.sa_sigaction = [](int, siginfo_t* timer, void*) { ::_exit(timer->si_value.sival_int); };
  ::sigaction(SIGALRM, &ending, nullptr);
  sigevent event{{exit_code}, SIGALRM, SIGEV_SIGNAL, {}};
  const itimerspec in_a_second{{}, {1, 0}};
  timer_t timer{};
  const bool is_timed = ::timer_create(CLOCK_MONOTONIC, &event, &timer) == 0;
  if (is_timed) ::timer_settime(timer, 0, &in_a_second, nullptr);
  std::fprintf(stderr, "%s\n", text.c_str());
  if (is_timed) ::timer_delete(timer);
}

void end_by_exception(const char* program, int exit_code) {
  if (const auto thrown = std::current_exception()) {
    try {
      std::rethrow_exception(thrown);
    } catch (const std::exception& e) {
      print_last_line(program + (": " + reason_of(e)), exit_code);
      ::_exit(exit_code);
    } catch (...) {
    }
  }
  std::abort();
}

} // namespace troupe
