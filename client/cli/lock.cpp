// troupe lock: holds a lock while a command runs.

#include "client/cli/guarded_command.hpp"
#include "client/cli/options.hpp"
#include "client/recipes.hpp"

#include <csignal>
#include <cstdlib>

namespace troupe::client {

namespace {

struct lock_arguments : cli_options {
  std::string name;
  std::vector<std::string> command;
  std::vector<std::string> misplaced; ///< words of the command before --
  std::uint64_t ttl_ms = lock_options{}.ttl.count();
  std::optional<std::uint64_t> wait_ms;
};

exit_code run_under_lock(const lock_arguments& o) {
  client store{o.endpoints, o.client};
  lock_options options{std::chrono::milliseconds{o.ttl_ms}};
  if (o.wait_ms) options.wait = std::chrono::milliseconds{*o.wait_ms};
  options.gives_up = [] { return ending_signal() != 0; };
  const auto lock = take_lock(store, o.name, options);
  if (ending_signal() != 0) return static_cast<exit_code>(128 + ending_signal());
  if (!lock) return say(o, lock.error());
  const auto token = std::to_string(lock->token().value);
  const auto code =
      run_guarded({.words = o.command,
                   .prepare = [&] { ::setenv("TROUPE_LOCK_TOKEN", token.c_str(), 1); },
                   .report_failure =
                       [&](std::error_code cause) {
                         report(o, "command-failed", o.command.front() + ": " + cause.message());
                       },
                   .time_left = [&] { return lock->lease().left(); },
                   .grace = options.ttl / 5});
  if (code && !lock->lost()) return static_cast<exit_code>(*code);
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
  if (ending_signal() == SIGINT && static_cast<int>(code) == 128 + SIGINT) {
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
