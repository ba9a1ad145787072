#include "client/cli/guarded_command.hpp"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <thread>

namespace troupe::client {

namespace {

using guard_clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds guard_period{10};
constexpr int cannot_execute = 126; // as in shells

std::atomic<int> signal_to_pass_on;
std::atomic<int> last_ending_signal;

/// Lies in memory that the holder of the lease shares with its guard.
struct guard_state {
  std::atomic<guard_clock::time_point> lease_end;
  std::atomic<int> signal_to_send;
  std::atomic<bool> was_cut_short;
};
static_assert(decltype(guard_state::lease_end)::is_always_lock_free);

bool is_users_signal(int number) {
  return number == SIGUSR1 || number == SIGUSR2;
}

int shell_code_of(int status) {
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

int failed_start(const guarded_command& command) {
  const int cause = errno;
  command.report_failure({cause, std::generic_category()});
  return cause == ENOENT ? 127 : cannot_execute;
}

/// A process group of its own would cut the command off from the terminal.
void signal_descendants(pid_t of, int number) {
  std::vector<pid_t> children;
  std::error_code ended;
  for (std::filesystem::directory_iterator thread{"/proc/" + std::to_string(of) + "/task", ended}, end;
       thread != end; thread.increment(ended)) {
    std::ifstream list{thread->path() / "children"};
    children.insert(children.end(), std::istream_iterator<pid_t>{list}, {});
  }
  // Parents first, or a script would go on to its next line.
  if (of != ::getpid()) ::kill(of, number);
  for (const auto child : children)
    signal_descendants(child, number);
}

[[noreturn]] void execute(const guarded_command& command, pid_t guard, const sigset_t& blocked) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != guard) ::_exit(1);
  std::vector<char*> words;
  words.reserve(command.words.size() + 1);
  for (const auto& word : command.words)
    words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  std::signal(SIGPIPE, SIG_DFL);
  ::pthread_sigmask(SIG_SETMASK, &blocked, nullptr);
  command.prepare();
  ::execvp(words.front(), words.data());
  ::_exit(failed_start(command));
}

/// Returns the exit code of the command.
int supervise(pid_t command, pid_t holder, guard_state& shared, std::chrono::milliseconds grace) {
  std::optional<int> code;
  std::optional<guard_clock::time_point> kill_at;
  const auto send = [&](int number) {
    // Without /proc, only the command is known.
    if (!is_users_signal(number) && ::access("/proc/thread-self/children", R_OK) == 0)
      return signal_descendants(::getpid(), number);
    if (!code) ::kill(command, number);
  };
  for (;; std::this_thread::sleep_for(guard_period)) {
    int status = 0;
    pid_t ended = 0;
    while ((ended = ::waitpid(-1, &status, WNOHANG)) > 0)
      if (ended == command) code = shell_code_of(status);
    const auto now = guard_clock::now();
    if (::getppid() != holder) kill_at = now;
    // A command that is cut short counts as ended only with all that it has started.
    if (ended < 0 || (code && !kill_at && last_ending_signal == 0)) return code.value_or(cannot_execute);
    if (const int number = shared.signal_to_send.exchange(0)) {
      if (!is_users_signal(number)) last_ending_signal = number;
      send(number);
    }
    // Early enough to be over before the lease can expire.
    if (!kill_at && shared.lease_end.load() - now <= grace) {
      kill_at = now + grace;
      shared.was_cut_short = true;
      send(SIGTERM);
    }
    if (kill_at && now >= *kill_at) send(SIGKILL);
  }
}

[[noreturn]] void be_guard(const guarded_command& command, pid_t holder, guard_state& shared) {
  // Neither Ctrl-Z nor `killall -9 troupe` may stop the guard.
  sigset_t stops;
  sigset_t blocked;
  ::sigemptyset(&stops);
  for (const int number : {SIGTSTP, SIGTTIN, SIGTTOU})
    ::sigaddset(&stops, number);
  ::pthread_sigmask(SIG_BLOCK, &stops, &blocked);
  ::prctl(PR_SET_NAME, "lock-guard");
  ::prctl(PR_SET_CHILD_SUBREAPER, 1); // so that orphans stay descendants
  const auto guard = ::getpid();
  const auto started = ::fork();
  if (started == 0) execute(command, guard, blocked);
  ::_exit(started < 0 ? failed_start(command) : supervise(started, holder, shared, command.grace));
}

} // namespace

void catch_signals() {
  struct sigaction action {};
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  action.sa_sigaction = [](int number, siginfo_t* from, void*) {
    if (!is_users_signal(number)) last_ending_signal = number;
    if (from->si_code != SI_KERNEL) signal_to_pass_on = number; // a terminal signals the command itself
  };
  for (const int number : {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2})
    if (struct sigaction former{}; ::sigaction(number, nullptr, &former) == 0 && former.sa_handler != SIG_IGN)
      ::sigaction(number, &action, nullptr);
  std::signal(SIGCHLD, SIG_DFL); // if it is ignored, the exit code is lost
}

int ending_signal() {
  return last_ending_signal;
}

std::optional<int> run_guarded(const guarded_command& command) {
  void* page =
      ::mmap(nullptr, sizeof(guard_state), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED) return failed_start(command);
  const auto unmap = [](guard_state* state) { ::munmap(state, sizeof(guard_state)); };
  const std::unique_ptr<guard_state, decltype(unmap)> shared{new (page) guard_state{}};
  const auto publish_lease = [&] {
    const auto now = guard_clock::now(); // first, so that a pause in between does not lengthen the lease
    shared->lease_end = now + command.time_left();
  };
  publish_lease();
  signal_to_pass_on = 0;
  ::prctl(PR_SET_CHILD_SUBREAPER, 1); // for the case that the guard is killed
  const auto holder = ::getpid();
  const auto guard = ::fork();
  if (guard == 0) be_guard(command, holder, *shared);
  if (guard < 0) return failed_start(command);
  int status = 0;
  for (; ::waitpid(guard, &status, WNOHANG) == 0; std::this_thread::sleep_for(guard_period)) {
    publish_lease();
    if (const int number = signal_to_pass_on.exchange(0)) shared->signal_to_send = number;
  }
  if (WIFSIGNALED(status))
    for (; ::waitpid(-1, nullptr, WNOHANG) >= 0; std::this_thread::sleep_for(guard_period))
      signal_descendants(holder, SIGKILL);
  if (shared->was_cut_short) return std::nullopt;
  return shell_code_of(status);
}

} // namespace troupe::client
