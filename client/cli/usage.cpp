#include "client/cli/usage.hpp"

#include "client/cli/guesses.hpp"
#include "client/cli/options.hpp"
#include "program/shell_words.hpp"

#include <algorithm>
#include <string_view>

namespace troupe::client {

namespace {

/// The address of a database may have a password, which no message repeats.
std::string without_password(const std::string& word) {
  const bool may_have_one = word.contains("password=") || (word.contains("://") && word.contains('@'));
  return may_have_one ? "..." : word;
}

/// Returns the words that name a command, such as "troupe member add".
std::string path_of(const CLI::App& command) {
  return command.get_parent() ? path_of(*command.get_parent()) + " " + command.get_name() : "troupe";
}

/// Lists the commands, or else the arguments and options, that may follow a command.
std::string what_it_takes(const CLI::App& command) {
  std::vector<std::string> names;
  for (const auto* inner : command.get_subcommands({}))
    names.push_back(inner->get_name());
  if (!names.empty()) return "has the commands " + CLI::detail::join(names, ", ");
  for (const auto* option : command.get_options())
    if (option != command.get_help_ptr()) names.push_back(option->get_name());
  return "takes " + (names.empty() ? "no arguments" : CLI::detail::join(names, ", "));
}

std::string what_is_allowed(const CLI::App& command) {
  const auto* several = command.get_name() == "del"
                            ? R"(; for several keys, pipe {"delete": ["a", "b"]} into troupe bulk)"
                            : "";
  return "; " + path_of(command) + " " + what_it_takes(command) + several;
}

struct usage_error {
  std::string what;
  std::string advice = {}; ///< It follows `what`, unless a corrected command line does.
};

std::string see_help(const CLI::App& command) {
  return "; see " + path_of(command) + " --help";
}

usage_error unknown_command(const CLI::App& parent, const std::string& word) {
  const auto answer = "there is no command \"" + word + "\"";
  const auto meant = meant_command(parent, word);
  if (meant.empty()) return {answer, what_is_allowed(parent) + see_help(parent)};
  return {answer + "; did you mean " + path_of(parent) + " " + meant + "?",
          " It " + what_it_takes(*parent.get_subcommand(meant))};
}

/// `first` is the word in the place of the command.
usage_error usage_error_of(const CLI::App& app, const CLI::ParseError& error, const std::string& first) {
  if (const auto extra = app.remaining(true); !extra.empty()) {
    if (const auto advice = advice_for_task(extra.front());
        !advice.empty() && (extra.front() == first || extra.front().starts_with('-')))
      return {"not expected: " + without_password(extra.front()), "; " + advice};
    // The parser skips an unknown command, and may have taken one of its arguments for another.
    if (extra.front() == first &&
        app.get_subcommands([&](auto* one) { return one->get_name() == first; }).empty())
      return unknown_command(app, first);
  }
  const auto& last = chosen_command(app);
  std::string unexpected;
  for (auto& word : app.remaining(true)) {
    if (last.get_require_subcommand_min() > 0 && !word.starts_with('-')) return unknown_command(last, word);
    if (word != "--") unexpected += " " + without_password(word);
  }
  const auto code = static_cast<CLI::ExitCodes>(error.get_exit_code());
  if (code == CLI::ExitCodes::ExtrasError)
    return {"not expected:" + unexpected, what_is_allowed(last) + see_help(last)};
  if (code == CLI::ExitCodes::RequiredError && last.get_require_subcommand_min() > 0)
    return {"a command is missing", what_is_allowed(last) + see_help(last)};
  return {error.what(), see_help(last)};
}

} // namespace

bool asks_for_json(int argc, char** argv) {
  for (int i = 1; i < argc && std::string_view{argv[i]} != "--"; ++i) {
    const std::string_view argument{argv[i]};
    if (argument == "--output=json") return true;
    if (argument == "--output" && i + 1 < argc && std::string_view{argv[i + 1]} == "json") return true;
  }
  return false;
}

std::string explain(CLI::App& app, const CLI::ParseError& error, std::vector<std::string> line,
                    const std::vector<std::string>& rest) {
  const auto first = find_command(app, line.begin() + 1, line.end());
  const auto wrong = usage_error_of(app, error, first == line.end() ? "" : *first);
  auto meant = meant_line(app, std::move(line));
  if (!meant) return wrong.what + wrong.advice;
  std::ranges::transform(*meant, meant->begin(), without_password);
  meant->insert(meant->end(), rest.begin(), rest.end());
  // The description warns if the command does more than its namesake, such as replacing what exists.
  const auto& command = chosen_command(app);
  const auto description = command.get_description();
  const auto purpose = command.get_parent() ? description.substr(0, description.find('\n')) : "go on";
  return wrong.what + (wrong.what.ends_with('?') ? " To " : "; to ") + purpose +
         ", try: " + shell_line(*meant);
}

result<std::string> help_for(const CLI::App& app, const std::vector<std::string>& words) {
  const auto* command = &app;
  for (auto& word : words) {
    const auto named = command->get_subcommands([&](const CLI::App* c) { return c->get_name() == word; });
    if (named.empty()) {
      const auto wrong = unknown_command(*command, word);
      return failure{failure_kind::invalid, wrong.what + wrong.advice};
    }
    command = named.front();
  }
  return command->get_formatter()->make_help(command, path_of(*command), CLI::AppFormatMode::Normal);
}

} // namespace troupe::client
