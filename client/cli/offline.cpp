#include "client/cli/offline.hpp"

#include "base/process.hpp"
#include "client/cli/backup_stream.hpp"
#include "client/cli/usage.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::client {

namespace {

struct split_line {
  std::vector<std::string> words;   ///< the command and its own arguments
  std::vector<std::string> globals; ///< the names of the options of every command that were given
  bool asks_for_help = false;
};

split_line without_globals(const CLI::App& app, int argc, char** argv) {
  split_line line;
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    const auto name = word.substr(0, word.find('='));
    const auto* global = word.starts_with("--") ? app.get_option_no_throw(name) : nullptr;
    if (word == "--help" || word == "-h" || (word == "help" && line.words.empty())) {
      line.asks_for_help = true;
    } else if (global && global->get_items_expected_max() > 0) {
      line.globals.push_back(name);
      if (name == word) ++i; // its value
    } else {
      line.words.push_back(word);
    }
  }
  return line;
}

/// `restore` makes a data directory if it is told where; otherwise it writes into a running cluster.
bool is_offline(const std::vector<std::string>& words) {
  const auto makes_directory = [](std::string_view word) {
    return word.starts_with("--new-dir") || word.starts_with("--snapshot") || word == "--node";
  };
  return !words.empty() &&
         (words[0] == "recover" || (words[0] == "restore" && std::ranges::any_of(words, makes_directory)));
}

/// troupe-recover reads only files.
result<void> make_snapshot_a_file(std::vector<std::string>& words) {
  constexpr std::string_view joined = "--snapshot=";
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto begin = words[i].starts_with(joined) ? joined.size() : 0;
    if (begin == 0 && words[i - 1] != "--snapshot") continue;
    const auto path = backup_to_read(words[i].substr(begin));
    if (!path) return path.error();
    words[i].replace(begin, std::string::npos, *path);
  }
  return {};
}

/// Returns only if it fails.
failure run_recover_program(std::vector<std::string> words) {
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (auto& word : words)
    arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const auto directory = program_folder();
  const auto program = directory ? *directory / "troupe-recover" : "troupe-recover";
  if (directory) ::execv(program.c_str(), arguments.data());
  const std::string why = directory ? std::strerror(errno) : directory.error().detail;
  return {failure_kind::invalid, "cannot run " + program.string() + ": " + why};
}

} // namespace

std::optional<exit_code> run_offline(const CLI::App& app, int argc, char** argv) {
  auto line = without_globals(app, argc, argv);
  if (!is_offline(line.words)) return std::nullopt;
  cli_options o;
  o.json_output = asks_for_json(argc, argv);
  if (line.asks_for_help) return say(o, run_recover_program({line.words[0], "--help"}));
  if (!line.globals.empty()) {
    std::string names;
    for (const auto& name : line.globals)
      names += (names.empty() ? "" : ", ") + name;
    const std::string command = line.words[0] == "recover" ? "recover" : "restore with --new-dir";
    return say(o,
               {failure_kind::invalid,
                command + " works offline on local directories, and prints only text; leave out " + names});
  }
  if (line.words[0] == "restore")
    if (const auto made = make_snapshot_a_file(line.words); !made) return say(o, made.error());
  return say(o, run_recover_program(std::move(line.words)));
}

} // namespace troupe::client
