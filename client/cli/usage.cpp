#include "client/cli/usage.hpp"

#include <array>
#include <string_view>

namespace troupe::client {

namespace {

/// Names of commands in this and other programs, one list for each meaning. A blank surrounds each name.
constexpr std::array<std::string_view, 13> same_meaning{
    " put set store write insert ",
    " get read cat show fetch ",
    " del delete remove rm erase unset ",
    " scan list ls keys range export dump ",
    " patch merge update ",
    " search find query ",
    " incr increment inc incrby ",
    " bulk import load batch ",
    " txn transaction multi ",
    " touch expire persist ",
    " watch subscribe follow tail observe ",
    " status info ",
    " member members node nodes ",
};

bool contains(std::string_view names, const std::string& name) {
  return names.find(" " + name + " ") != std::string_view::npos;
}

/// Answers a command that does not exist. `path`: "troupe" and the commands before it.
std::string unknown_command(const CLI::App& parent, const std::string& path, const std::string& word) {
  const auto answer = "there is no command \"" + word + "\"; ";
  for (const auto names : same_meaning)
    if (contains(names, word))
      for (const auto* command : parent.get_subcommands({}))
        if (contains(names, command->get_name()))
          return answer + "did you mean " + path + " " + command->get_name() + "?";
  return answer + path + " --help lists all commands";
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

std::string explain(const CLI::App& app, const CLI::ParseError& error) {
  std::string path = "troupe";
  const auto* last = &app;
  for (auto chosen = last->get_subcommands(); !chosen.empty(); chosen = last->get_subcommands()) {
    last = chosen.front();
    path += " " + last->get_name();
  }
  std::string unexpected;
  for (auto& word : app.remaining(true)) {
    if (last->get_require_subcommand_min() > 0 && !word.starts_with('-'))
      return unknown_command(*last, path, word);
    if (word != "--") unexpected += " " + word;
  }
  auto why = std::string{error.what()};
  const auto code = static_cast<CLI::ExitCodes>(error.get_exit_code());
  if (code == CLI::ExitCodes::ExtrasError) why = "not expected:" + unexpected;
  if (code == CLI::ExitCodes::RequiredError && last->get_require_subcommand_min() > 0)
    why = "a command is missing";
  return why + "; see " + path + " --help";
}

result<std::string> help_for(const CLI::App& app, const std::vector<std::string>& words) {
  std::string path = "troupe";
  const auto* command = &app;
  for (auto& word : words) {
    const auto named = command->get_subcommands([&](const CLI::App* c) { return c->get_name() == word; });
    if (named.empty()) return failure{failure_kind::invalid, unknown_command(*command, path, word)};
    command = named.front();
    path += " " + word;
  }
  return command->get_formatter()->make_help(command, path, CLI::AppFormatMode::Normal);
}

} // namespace troupe::client
