// troupe watch: prints what happens to keys, or runs a command for it.

#include "client/cli/commands.hpp"
#include "client/cli/interrupt.hpp"
#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "command/limits.hpp"

#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

namespace troupe::client {

namespace {

struct watch_arguments : cli_options {
  std::string prefix;
  std::string key;
  std::string filter;
  std::optional<std::uint64_t> from;
  bool previous = false;
  bool keys_only = false;
  std::vector<std::string> exec; ///< a command with its arguments; empty: print the changes
};

/// An open file without a name that contains the text; -1: errno says why not.
int file_with(std::string_view text) {
  const int file = ::memfd_create("troupe-watch", MFD_CLOEXEC);
  while (file >= 0 && !text.empty()) {
    const auto written = ::write(file, text.data(), text.size());
    if (written < 0) return ::close(file), -1;
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  if (file >= 0) ::lseek(file, 0, SEEK_SET);
  return file;
}

/// Starts the command with this file as its standard input. Returns 0, or the error as in errno.
int start(const std::vector<std::string>& command, revision_t revision, int input, pid_t& child) {
  std::vector<char*> arguments;
  for (auto& word : command)
    arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  auto own = "TROUPE_REVISION=" + std::to_string(revision.value);
  std::vector<char*> environment{own.data()};
  for (char** variable = environ; *variable; ++variable)
    if (!std::string_view{*variable}.starts_with("TROUPE_REVISION=")) environment.push_back(*variable);
  environment.push_back(nullptr);

  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
  // This program blocks the signals that end it, and ignores SIGPIPE.
  posix_spawnattr_t signals;
  ::posix_spawnattr_init(&signals);
  sigset_t set;
  ::sigemptyset(&set);
  ::posix_spawnattr_setsigmask(&signals, &set);
  ::sigaddset(&set, SIGPIPE);
  ::posix_spawnattr_setsigdefault(&signals, &set);
  ::posix_spawnattr_setflags(&signals, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const int error =
      ::posix_spawnp(&child, arguments[0], &files, &signals, arguments.data(), environment.data());
  ::posix_spawnattr_destroy(&signals);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

/// Returns what went wrong, or nothing.
std::string run_command(const std::vector<std::string>& command, revision_t revision,
                        std::string_view input) {
  const int file = file_with(input);
  if (file < 0) return std::strerror(errno);
  pid_t child = 0;
  const int error = start(command, revision, file, child);
  ::close(file);
  if (error != 0) return std::strerror(error);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (WIFSIGNALED(status)) return "killed by signal " + std::to_string(WTERMSIG(status));
  if (WEXITSTATUS(status) != 0) return "exit code " + std::to_string(WEXITSTATUS(status));
  return {};
}

exit_code handle(const watch_arguments& o, const watch_request& asked, const revision_events& now) {
  if (o.exec.empty()) {
    std::string lines;
    for (auto& change : now.changes)
      lines += change_json(asked, now.revision, change);
    return show(o, lines);
  }
  const auto wrong = run_command(o.exec, now.revision, revision_json(asked, now));
  if (wrong.empty()) return exit_code::ok;
  const auto revision = std::to_string(now.revision.value);
  report(o, "command-failed",
         o.exec.front() + ": " + wrong + "; to repeat it, go on with --from " + revision);
  return exit_code::no;
}

exit_code run_watch(const watch_arguments& o) {
  auto& work = end_when_interrupted();
  client store{o.endpoints, o.client};
  watch_keys what{o.prefix, o.key, std::nullopt, o.filter, !o.keys_only, o.previous};
  if (o.from) what.from = revision_t{*o.from};
  watch_request asked;
  asked.values = what.values;
  asked.previous = what.previous;
  for (auto watch = store.watch(std::move(what));;) {
    const auto now = watch.next();
    if (!now) return say(o, now.error());
    const std::lock_guard hold{work};
    if (const auto code = handle(o, asked, *now); code != exit_code::ok) return code;
  }
}

} // namespace

void add_watch_command(CLI::App& app, std::vector<std::string> exec, cli_actions& actions) {
  const auto given = std::make_shared<watch_arguments>();
  auto& o = *given;
  o.exec = std::move(exec);
  auto* watch = add_command(app, "watch", "stream changes of keys, one JSON document per line");
  auto* prefix = watch->add_option("PREFIX", o.prefix, "only keys with this prefix");
  watch->add_option("--only", o.key, "watch only this key")
      ->check(not_empty)
      ->type_name("KEY")
      ->excludes(prefix);
  watch->add_option("--from", o.from, "start with the changes of this revision")->transform(natural_number);
  watch->add_option("--filter", o.filter,
                    "only values that match before or after the change: 'price<20 tags=blue'");
  watch->add_flag("--previous", o.previous, "include the previous value");
  watch->add_flag("--keys-only", o.keys_only, "omit the values");
  // take_command() removes what follows it.
  watch
      ->add_option("--exec", o.exec,
                   "run this command for each revision, with the JSON as its input; must be the last option")
      ->type_name("COMMAND");
  actions[watch] = run_with(given, run_watch);
}

} // namespace troupe::client
