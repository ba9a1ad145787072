// troupe lock: holds a lock while a command runs.

#include "client/cli/options.hpp"
#include "client/recipes.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <thread>

namespace troupe::client {

namespace {

struct lock_arguments : cli_options {
  std::string name;
  std::vector<std::string> command;
  std::vector<std::string> misplaced; ///< words of the command before --
  std::uint64_t ttl_ms = lock_options{}.ttl.count();
  std::optional<std::uint64_t> wait_ms;
};

std::atomic<int> signal_to_pass_on;
std::atomic<int> ending_signal; ///< the last one that asks to end

bool is_users_signal(int number) {
  return number == SIGUSR1 || number == SIGUSR2;
}

/// A signal is meant for the command, and the lock is held until that has ended.
void catch_signals() {
  struct sigaction action {};
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  action.sa_sigaction = [](int number, siginfo_t* from, void*) {
    if (!is_users_signal(number)) ending_signal = number;
    if (from->si_code != SI_KERNEL) signal_to_pass_on = number; // a terminal signals the command itself
  };
  for (const int number : {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2})
    if (struct sigaction former{}; ::sigaction(number, nullptr, &former) == 0 && former.sa_handler != SIG_IGN)
      ::sigaction(number, &action, nullptr);
  std::signal(SIGCHLD, SIG_DFL); // if it is ignored, the exit code is lost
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

pid_t start_under_lock(const lock_arguments& o, revision_t token) {
  std::vector<char*> words;
  words.reserve(o.command.size() + 1);
  for (const auto& word : o.command)
    words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1); // so that orphans stay descendants
  const auto parent = ::getpid();
  if (const auto child = ::fork(); child != 0) return child;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(1);
  std::signal(SIGPIPE, SIG_DFL);
  ::setenv("TROUPE_LOCK_TOKEN", std::to_string(token.value).c_str(), 1);
  ::execvp(words.front(), words.data());
  const int cause = errno;
  report(o, "command-failed", o.command.front() + ": " + std::strerror(cause));
  ::_exit(cause == ENOENT ? 127 : 126); // as shells do
}

/// Returns the exit code of the command; none: the lock was lost, and the command has been ended.
std::optional<int> supervise(pid_t command, const held_lock& lock, std::chrono::milliseconds grace) {
  using clock = std::chrono::steady_clock;
  std::optional<int> code;
  std::optional<clock::time_point> kill_at;
  const auto send = [&](int number) {
    // Without /proc, only the command is known.
    if (!is_users_signal(number) && ::access("/proc/thread-self/children", R_OK) == 0)
      return signal_descendants(::getpid(), number);
    if (!code) ::kill(command, number);
  };
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds{10})) {
    int status = 0;
    pid_t ended = 0;
    while ((ended = ::waitpid(-1, &status, WNOHANG)) > 0)
      if (ended == command) code = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    // A command that is cut short counts as ended only with all that it has started.
    if (ended < 0 || (code && !kill_at && ending_signal == 0))
      return kill_at || lock.lost() ? std::nullopt : code;
    if (const int number = signal_to_pass_on.exchange(0)) send(number);
    // Early enough to be over before the lease can expire.
    if (!kill_at && lock.lease().left() <= grace) {
      kill_at = clock::now() + grace;
      send(SIGTERM);
    }
    if (kill_at && clock::now() >= *kill_at) send(SIGKILL);
  }
}

exit_code run_under_lock(const lock_arguments& o) {
  client store{o.endpoints, o.client};
  lock_options options{std::chrono::milliseconds{o.ttl_ms}};
  if (o.wait_ms) options.wait = std::chrono::milliseconds{*o.wait_ms};
  options.gives_up = [] { return ending_signal != 0; };
  const auto lock = take_lock(store, o.name, options);
  if (ending_signal != 0) return static_cast<exit_code>(128 + ending_signal);
  if (!lock) return say(o, lock.error());
  signal_to_pass_on = 0;
  const auto command = start_under_lock(o, lock->token());
  if (command < 0)
    return say(o, {failure_kind::unavailable, o.command.front() + ": " + std::strerror(errno)});
  if (const auto code = supervise(command, *lock, options.ttl / 5)) return static_cast<exit_code>(*code);
  report(o, "lock-lost", "the lock was lost or could not be renewed while the command ran");
  return exit_code::unknown;
}

exit_code run_lock(const lock_arguments& o) {
  if (o.command.empty() || !o.misplaced.empty())
    return say(o, {failure_kind::invalid, "give the command after --: troupe lock NAME -- COMMAND"});
  if (o.ttl_ms < 1'000) return say(o, {failure_kind::invalid, "--ttl must be at least 1s"});
  catch_signals();
  const auto code = run_under_lock(o);
  // A shell goes on with its script after Ctrl-C, unless its command dies of it.
  if (ending_signal == SIGINT && static_cast<int>(code) == 128 + SIGINT) {
    std::signal(SIGINT, SIG_DFL);
    std::raise(SIGINT);
  }
  return code;
}

} // namespace

void add_lock_command(CLI::App& app, std::vector<std::string> command, cli_actions& actions) {
  const auto given = std::make_shared<lock_arguments>();
  auto& o = *given;
  o.command = std::move(command);
  auto* lock = add_command(app, "lock",
                           "run a command while holding a lock\n"
                           "The command is ended if the lock is lost.");
  lock->add_option("NAME", o.name, "name of the lock, as in the client libraries")
      ->check(not_empty)
      ->required();
  // take_command() removes what follows "--".
  lock->add_option("COMMAND", o.misplaced, "the command and its arguments, after --");
  lock->add_option("--ttl", o.ttl_ms, "time for which the lock outlives a crash")
      ->transform(time_with_unit)
      ->type_name("TIME")
      ->default_str("10s");
  lock->add_option("--wait", o.wait_ms, "give up if others hold the lock for this long; by default never")
      ->transform(time_with_unit)
      ->type_name("TIME");
  actions[lock] = run_with(given, run_lock);
}

} // namespace troupe::client
