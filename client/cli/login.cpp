#include "client/cli/login.hpp"

#include "base/ascii.hpp"
#include "client/cli/access.hpp"
#include "client/cli/password_login.hpp"
#include "formats/json/writer.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <termios.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>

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

struct login_arguments : cli_options {
  std::string user; ///< Without it, the login is by a token.
  std::string url;
};

/// Reads a line without showing it. Returns nothing if standard input is no terminal.
std::optional<std::string> ask_hidden(const char* prompt) {
  termios shown{};
  if (::tcgetattr(STDIN_FILENO, &shown) != 0) return std::nullopt;
  auto hidden = shown;
  // Ctrl-C ends the line instead of the program, so that the echo is turned on again first.
  hidden.c_lflag = (hidden.c_lflag & ~tcflag_t{ECHO | ISIG}) | ECHONL;
  hidden.c_cc[VEOL] = shown.c_cc[VINTR];
  ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden);
  std::fputs(prompt, stderr);
  std::string line;
  auto next = std::getchar();
  for (; next != EOF && next != '\n' && next != shown.c_cc[VINTR]; next = std::getchar())
    line += static_cast<char>(next);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &shown);
  if (next == shown.c_cc[VINTR]) {
    std::raise(SIGINT);
    line.clear();
  }
  return line;
}

result<std::string> ask_for_token() {
  const auto typed = ask_hidden("Token: ");
  auto token = typed ? std::string{ascii::trimmed(*typed)} : read_token("-");
  if (token && !token->empty()) return token;
  return failure{failure_kind::invalid, (token ? "no token was entered" : token.error().detail) +
                                            "; with a password, use troupe login --user NAME"};
}

/// `refusal` is the answer of the first endpoint to a request without a token.
result<std::string> log_in_by_password(const login_arguments& o, const failure& refusal) {
  const auto url = o.url.empty() ? http_url_of(o, o.endpoints.front(), refusal) : o.url;
  if (!url) return url.error();
  const auto typed = ask_hidden("Password: ");
  const auto password = typed ? *typed : read_password_file("-");
  if (!password) return password.error();
  return token_for_password(o, *url, o.user, *password);
}

exit_code run_login(const login_arguments& o) {
  if (!o.user.empty() && !o.client.token.empty())
    return say(o, {failure_kind::invalid,
                   "--user logs in with a password; leave out --token-file, and unset TROUPE_TOKEN"});
  auto options = o.client;
  options.token.clear();
  std::vector<failure> refusals;
  for (const auto& endpoint : o.endpoints) {
    const auto without = client{{endpoint}, options}.access({true});
    // There a token would only take permissions away.
    if (without)
      return say(o,
                 {failure_kind::invalid, endpoint + " needs no token; name client ports with --endpoints"});
    if (without.error().kind != failure_kind::unauthenticated)
      return say(o, {without.error().kind, "login needs each of --endpoints, and " + endpoint +
                                               " has failed: " + without.error().detail});
    refusals.push_back(without.error());
  }
  const auto token = !o.user.empty()          ? log_in_by_password(o, refusals.front())
                     : o.client.token.empty() ? ask_for_token()
                                              : o.client.token;
  if (!token && token.error().kind == failure_kind::unauthenticated) {
    report(o, to_string(token.error().kind), token.error().detail); // say() would advise this very command.
    return exit_code::denied;
  }
  if (!token) return say(o, token.error());
  options.token = *token;
  for (const auto& endpoint : o.endpoints)
    if (const auto with = client{{endpoint}, options}.access({true}); !with) return say(o, with.error());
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
  const auto given = std::make_shared<login_arguments>();
  auto* login =
      add_command(app, "login",
                  "save a token for the client ports in --endpoints\n"
                  "Without --user, the token comes from --token-file, TROUPE_TOKEN or standard input.");
  auto* user = login
                   ->add_option("--user", given->user,
                                "read this user's password from standard input, and get a token for 12 hours")
                   ->check(not_empty)
                   ->type_name("NAME");
  login
      ->add_option("--url", given->url,
                   "HTTP port that checks the password; by default that of the first endpoint's node")
      ->check(not_empty)
      ->type_name("URL")
      ->needs(user);
  actions[login] = run_with(given, run_login);
  actions[add_command(app, "logout", "forget the token that is saved for --endpoints")] =
      [](const cli_options& o) { return save_token(o, {}); };
}

} // namespace troupe::client
