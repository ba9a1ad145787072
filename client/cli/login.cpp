#include "client/cli/login.hpp"

#include "client/cli/access.hpp"
#include "formats/json/writer.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <termios.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>

namespace troupe::client {

namespace {

/// By login_name().
using saved_tokens = std::map<std::string, std::string>;

/// A token that was saved over TLS never travels without.
std::string login_name(const cli_options& o, const std::string& endpoint) {
  return (o.client.tls ? "tls://" : "") + endpoint;
}

/// Empty: there is no home directory.
std::filesystem::path tokens_path() {
  if (const char* config = std::getenv("XDG_CONFIG_HOME"); config && *config == '/')
    return std::filesystem::path{config} / "troupe/tokens";
  const char* home = std::getenv("HOME");
  return home && *home == '/' ? std::filesystem::path{home} / ".config/troupe/tokens" : "";
}

/// Each line has an endpoint, a tab and a token.
saved_tokens read_saved_tokens() {
  saved_tokens all;
  std::ifstream file{tokens_path()};
  for (std::string line; std::getline(file, line);)
    if (const auto tab = line.find('\t'); tab != std::string::npos)
      all[line.substr(0, tab)] = line.substr(tab + 1);
  return all;
}

/// Saves the token for the endpoints; an empty one removes theirs.
exit_code save_token(const cli_options& o, const std::string& token) {
  const auto path = tokens_path();
  if (path.empty()) return say(o, {failure_kind::invalid, "neither HOME nor XDG_CONFIG_HOME is set"});
  std::error_code shown_by_mkstemp;
  std::filesystem::create_directories(path.parent_path(), shown_by_mkstemp);
  // Against another login, until this program ends.
  const int directory = ::open(path.parent_path().c_str(), O_RDONLY | O_CLOEXEC);
  if (directory >= 0 && ::flock(directory, LOCK_EX) != 0)
    report(o, "not-locked", path.parent_path().string() + ": " + std::strerror(errno));
  auto all = read_saved_tokens();
  std::size_t removed = 0;
  for (const auto& endpoint : o.endpoints) {
    removed += all.erase(endpoint) + all.erase("tls://" + endpoint);
    if (!token.empty()) all[login_name(o, endpoint)] = token;
  }
  if (token.empty() && removed == 0)
    return say(o, {failure_kind::conflict, "no token is saved for these endpoints"});
  std::string text;
  for (const auto& [name, secret] : all)
    text.append(name).append("\t").append(secret).append("\n");
  auto temporary = path.string() + ".XXXXXX";
  const int file = ::mkstemp(temporary.data()); // only its owner can read it
  errno = file < 0 ? errno : ENOSPC;            // which a short write does not set
  const bool saved = file >= 0 && ::write(file, text.data(), text.size()) == std::ssize(text) &&
                     ::fsync(file) == 0 && ::rename(temporary.c_str(), path.c_str()) == 0;
  const std::string cause = std::strerror(errno);
  ::close(file);
  ::unlink(temporary.c_str());
  if (!saved) return say(o, {failure_kind::invalid, "cannot write " + path.string() + ": " + cause});
  const auto json = net::json_object([&](auto& out) { out.add("file", path.string()); });
  const auto* done = token.empty() ? "removed from " : "saved in ";
  return show_change(o, (o.json_output ? json : done + path.string()) + '\n');
}

result<std::string> ask_for_token() {
  termios shown{};
  if (::tcgetattr(STDIN_FILENO, &shown) != 0) return read_token("-");
  auto hidden = shown;
  hidden.c_lflag = (hidden.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden);
  std::fputs("Token: ", stderr);
  std::string line;
  std::cin >> line;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &shown);
  if (line.empty()) return failure{failure_kind::invalid, "no token was entered"};
  return line;
}

exit_code run_login(const cli_options& o) {
  auto options = o.client;
  const auto token = options.token.empty() ? ask_for_token() : options.token;
  if (!token) return say(o, token.error());
  for (const auto& endpoint : o.endpoints) {
    options.token.clear();
    const auto without = client{{endpoint}, options}.access({true});
    // There a token would only take permissions away.
    if (without)
      return say(o,
                 {failure_kind::invalid, endpoint + " needs no token; name client ports with --endpoints"});
    if (without.error().kind != failure_kind::unauthenticated) return say(o, without.error());
    options.token = *token;
    if (const auto with = client{{endpoint}, options}.access({true}); !with) return say(o, with.error());
  }
  return save_token(o, *token);
}

} // namespace

std::string saved_token(const cli_options& o) {
  auto all = read_saved_tokens();
  const auto token = all[login_name(o, o.endpoints.front())];
  const auto has_it = [&](auto& endpoint) { return all[login_name(o, endpoint)] == token; };
  return std::ranges::all_of(o.endpoints, has_it) ? token : "";
}

void add_login_commands(CLI::App& app, cli_actions& actions) {
  actions[add_command(app, "login",
                      "save a token for the client ports in --endpoints\n"
                      "The token comes from --token-file, TROUPE_TOKEN or standard input.")] = run_login;
  actions[add_command(app, "logout", "forget the token that is saved for --endpoints")] =
      [](const cli_options& o) { return save_token(o, {}); };
}

} // namespace troupe::client
