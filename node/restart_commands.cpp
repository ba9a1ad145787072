#include "node/restart_commands.hpp"

#include "program/shell_words.hpp"

#include <cstdlib>
#include <filesystem>

namespace troupe {

namespace {

std::string start_line_of(const config::node_config& config, const std::vector<std::string>& arguments) {
  std::string line;
  for (const auto& decided : config.variables) {
    const auto name = decided.substr(decided.rfind(' ') + 1);
    if (const char* value = std::getenv(name.c_str())) line += name + "=" + shell_word(value) + " ";
  }
  return line + shell_line(arguments);
}

/// Returns a command that renames a file or a directory. For a directory it fails if it is run twice.
std::string move_aside(std::string path) {
  while (path.size() > 1 && path.ends_with('/'))
    path.pop_back();
  auto aside = path + ".old";
  for (std::error_code shown_by_mv; std::filesystem::exists(aside, shown_by_mv);)
    aside += ".old";
  return shell_line({"mv", "-T", "--", path, aside});
}

} // namespace

restart_commands restart_commands_of(const config::node_config& config,
                                     const std::vector<std::string>& arguments) {
  std::error_code is_gone;
  const auto directory = std::filesystem::current_path(is_gone);
  const auto go_there = is_gone ? "" : shell_line({"cd", directory}) + " && ";
  const auto start = start_line_of(config, arguments);
  const auto add = shell_line(
      {std::filesystem::path{arguments.front()}.replace_filename("troupe"), "member", "add", config.id.name});
  const auto& tls = config.tls;
  const auto identity =
      tls ? " " + shell_line({"--certificate", tls->certificate, "--key", tls->key, "--ca", tls->ca}) : "";
  auto clear = move_aside(config.data_dir);
  // While that file exists, the flag would leave the new cluster open.
  if (!config.admin_token_file.empty()) clear += " && " + move_aside(config.admin_token_file);
  return {go_there + clear + " && { " + start + " & }", [=](const std::string& address) {
            return go_there + "{ " + start + " --join & " + add + " --endpoints " + shell_word(address) +
                   identity + "; }";
          }};
}

} // namespace troupe
