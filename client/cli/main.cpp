// troupe, the command line client. docs/reference/cli.md describes it.

#include "base/bundle.hpp"
#include "base/process.hpp"
#include "base/value_pool.hpp"
#include "client/cli/access.hpp"
#include "client/cli/help.hpp"
#include "client/cli/login.hpp"
#include "client/cli/offline.hpp"
#include "client/cli/options.hpp"
#include "client/cli/usage.hpp"

#include <algorithm>
#include <csignal>
#include <exception>
#include <string_view>

namespace {

using namespace troupe::client;

void add_global(CLI::App& app, raw_options& raw) {
  app.add_option("--endpoints", raw.endpoints, "peer or client ports of nodes, tried in this order")
      ->type_name("HOST:PORT,...")
      ->envname("TROUPE_ENDPOINTS")
      ->capture_default_str();
  app.add_option("--timeout", raw.timeout_ms, "timeout of each request, such as 500ms or 10s")
      ->transform(time_with_unit)
      ->type_name("TIME")
      ->default_str("10s");
  auto* certificate = app.add_option("--certificate", raw.tls.certificate, "PEM file: TLS certificate")
                          ->check(not_empty)
                          ->type_name("FILE")
                          ->envname("TROUPE_CERTIFICATE");
  auto* key = app.add_option("--key", raw.tls.key, "PEM file: private key of the certificate")
                  ->check(not_empty)
                  ->type_name("FILE")
                  ->envname("TROUPE_KEY");
  auto* ca = app.add_option("--ca", raw.tls.authority, "PEM file: CA certificate of the cluster")
                 ->check(not_empty)
                 ->type_name("FILE")
                 ->envname("TROUPE_CA");
  certificate->needs(key)->needs(ca);
  key->needs(certificate)->needs(ca);
  ca->needs(certificate)->needs(key);
  app.add_option("--token-file", raw.token_file,
                 "authenticate with the token in this file; or set TROUPE_TOKEN")
      ->check(not_empty)
      ->type_name("FILE");
  app.add_option("--output", raw.output, "output format; json prints one document per line, also for errors")
      ->check(CLI::IsMember({"text", "json"}))
      ->type_name("FORM")
      ->default_str("text");
}

/// Cuts off what follows --exec of a watch or -- of a lock, because its options are not ours.
std::vector<std::string> take_command(const CLI::App& app, int& argc, char** argv) {
  const auto end = argv + argc;
  const auto name = find_command(app, argv + 1, end);
  if (name == end || (*name != std::string_view{"watch"} && *name != std::string_view{"lock"})) return {};
  const std::string_view mark = *name == std::string_view{"lock"} ? "--" : "--exec";
  const auto exec =
      std::find_if(name, end, [&](std::string_view word) { return word == mark || word == "--"; });
  if (end - exec < 2 || *exec != mark) return {};
  argc = static_cast<int>(exec - argv);
  return {exec + 1, end};
}

void add_recover_command(CLI::App& app, cli_actions& actions) {
  // Only for the list of commands: run_offline() has already run it, unless "--" precedes it.
  actions[add_command(app, "recover", "rebuild a cluster that has permanently lost its quorum")] =
      [](const cli_options& given) {
        return say(given, {failure_kind::invalid, "recover must be the first argument"});
      };
}

void add_help_command(CLI::App& app, cli_actions& actions) {
  const auto words = std::make_shared<std::vector<std::string>>();
  auto* help = add_command(app, "help", "show the options and examples of a command");
  help->add_option("COMMAND", *words, "such as put, or member add");
  actions[help] = [&app, words](const cli_options& given) {
    auto text = help_for(app, *words);
    return text ? show(given, *text) : say(given, text.error());
  };
}

/// In the order in which the help lists them.
cli_actions add_commands(CLI::App& app, raw_options& raw, std::vector<std::string> exec) {
  cli_actions actions;
  add_key_commands(app, raw, actions);
  add_lease_commands(app, actions);
  add_batch_commands(app, actions);
  add_scan_commands(app, raw, actions);
  add_watch_command(app, exec, actions);
  add_search_command(app, raw, actions);
  add_collection_commands(app, actions);
  add_import_command(app, actions);
  add_follow_command(app, actions);
  add_backup_command(app, actions);
  add_backups_commands(app, actions);
  add_restore_command(app, actions);
  add_recover_command(app, actions);
  add_status_commands(app, raw, actions);
  add_health_command(app, actions);
  add_verify_command(app, actions);
  add_maintenance_commands(app, actions);
  add_member_commands(app, actions);
  add_access_commands(app, actions);
  add_signing_key_commands(app, actions);
  add_login_commands(app, actions);
  add_lock_command(app, std::move(exec), actions);
  add_mcp_command(app, raw, actions);
  add_help_command(app, actions);
  complete_help(app);
  return actions;
}

} // namespace

int main(int argc, char** argv) {
  // Nobody knows how far a write has come.
  std::set_terminate([] { troupe::end_by_exception("troupe", static_cast<int>(exit_code::unknown)); });
  troupe::let_signals_end_process_1();
  troupe::occupy_standard_descriptors();
  troupe::keep_to_bundled_libraries();
  cli_options o;
  raw_options raw;
  CLI::App app{"The command-line client of troupe, a replicated key-value store with search.", "troupe"};
  app.set_version_flag("--version", TROUPE_VERSION);
  app.require_subcommand(1);
  add_global(app, raw);
  if (const auto failed = run_offline(app, argc, argv)) return static_cast<int>(*failed);
  // Ignore SIGPIPE: when the reader ends early, the write fails.
  std::signal(SIGPIPE, SIG_IGN);
  const std::vector<std::string> typed{argv, argv + argc};
  const auto actions = add_commands(app, raw, take_command(app, argc, argv));
  try {
    parse_command_line(app, argc, argv);
  } catch (const CLI::ParseError& e) {
    if (e.get_exit_code() == 0) return app.exit(e); // prints the help or the version
    o.json_output = asks_for_json(argc, argv);
    return static_cast<int>(say(o, {failure_kind::invalid, explain(app, e, {argv, argv + argc},
                                                                   {typed.begin() + argc, typed.end()})}));
  }
  o.endpoints = split_at_commas(raw.endpoints);
  o.client.timeout = std::chrono::milliseconds(raw.timeout_ms);
  if (!raw.tls.certificate.empty()) o.client.tls = raw.tls;
  o.client.in_order = true;
  // Connecting to the leader does not pay off for a single request.
  o.client.prefer_leader = false;
  o.json_output = raw.json || raw.output == "json";
  const auto token = read_token(raw.token_file);
  if (!token) return static_cast<int>(say(o, token.error()));
  o.client.token = *token;
  auto* chosen = app.get_subcommands().front();
  // The first makes a saved token, and the second talks to other ports.
  if (token->empty() && chosen->get_name() != "login" && chosen->get_name() != "mcp")
    o.client.token = saved_token(o);
  if (auto nested = chosen->get_subcommands(); !nested.empty()) chosen = nested.front();
  try {
    return static_cast<int>(actions.at(chosen)(o));
  } catch (const troupe::unreadable_value&) {
    throw; // only a handler unwinds the stack, which removes the temporary files
  }
}
