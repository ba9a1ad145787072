// trouped: one node of a troupe.

#include "base/bundle.hpp"
#include "base/file.hpp"
#include "base/process.hpp"
#include "base/utc_text.hpp"
#include "config/load.hpp"
#include "config/units.hpp"
#include "node/builtin_model.hpp"
#include "node/certificate_watch.hpp"
#include "node/container.hpp"
#include "node/initial_token.hpp"
#include "node/node.hpp"
#include "node/text_file.hpp"
#include "program/command_line.hpp"
#include "program/machine_memory.hpp"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <iostream>

namespace {

std::optional<std::string> from_environment(const std::string& name) {
  auto* value = std::getenv(name.c_str());
  return value ? std::optional<std::string>{value} : std::nullopt;
}

/// A node that catches up has its old values, the leader's snapshot and the new values.
void fit_quota_to_disk(troupe::config::node_config& config) {
  if (!config.storage.values_on_disk || !config.base_quota_bytes) return;
  std::error_code failed;
  auto existing = std::filesystem::absolute(config.data_dir, failed);
  while (existing.has_relative_path() && !std::filesystem::exists(existing, failed))
    existing = existing.parent_path();
  auto& quota = config.limits.memory_quota_bytes;
  if (const auto disk = troupe::real_file_system().capacity(existing))
    quota = std::max(quota, *disk / 4 / troupe::config::MiB * troupe::config::MiB);
  else
    config.notices.push_back("the quota does not follow the disk: " + disk.error().detail);
}

/// Prints what was understood, after a look at the files that the configuration names.
troupe::exit_code check(const troupe::config::node_config& config) {
  const auto certificates = troupe::read_certificates(config);
  if (!certificates) {
    std::fprintf(stderr, "trouped: %s\n", certificates.error().detail.c_str());
    return troupe::exit_code::refused;
  }
  if (const auto token = troupe::read_initial_token(config); !token) {
    std::fprintf(stderr, "trouped: %s\n", token.error().detail.c_str());
    return troupe::exit_code::refused;
  }
  if (const auto archive = troupe::open_backup_target(config); !archive) {
    std::fprintf(stderr, "trouped: %s\n", archive.error().detail.c_str());
    return troupe::exit_code::refused;
  }
  std::string models;
  for (const auto& [alias, model] : config.all_models()) {
    if (model.model_dir.empty()) continue;
    const auto opened = troupe::open_builtin_model(model);
    if (!opened) {
      std::fprintf(stderr, "trouped: %s\n", troupe::config::for_model(alias, opened.error().detail).c_str());
      return troupe::exit_code::refused;
    }
    const auto section = troupe::config::model_section(alias);
    models += "# [" + section + "]: the model is " + opened->summary + "\n";
    for (const auto& warning : opened->warnings)
      std::fprintf(stderr, "trouped: warning: [%s] model_dir: %s\n", section.c_str(), warning.c_str());
  }
  std::cout << troupe::config::describe(config) << models;
  for (auto& one : *certificates)
    std::cout << "# " << troupe::net::table_of(one->port()) << ": the certificate is valid until "
              << troupe::utc_text(one->expires()) << "\n";
  return troupe::exit_code::clean;
}

constexpr const char* help_footer = R"(Examples:
  # Run a single node on this machine, with the console on port 8000
  $ trouped
  # Run node n1 of the cluster that a configuration file describes
  $ trouped --config examples/cluster.toml --node n1
  # Check that file without starting the node
  $ trouped --config examples/cluster.toml --node n1 --check-config

Exit codes:
  0  stopped by a signal
  2  refused: configuration, data directory, port, permission, full disk or identity; fix it first
  3  the disk failed, or its data is damaged; do not restart automatically
  4  internal failure; restart the node
  5  an address of this machine does not exist yet; restart the node)";

} // namespace

int main(int argc, char** argv) {
  using troupe::exit_code;
  troupe::prepare_signals();
  std::set_terminate([] { troupe::end_by_exception("trouped", static_cast<int>(exit_code::internal)); });
  troupe::occupy_standard_descriptors();
  troupe::keep_to_bundled_libraries();
  troupe::config::start_arguments flags;
  bool check_only = false;
  CLI::App app{"Runs one node of troupe, a replicated key-value store with search.", "trouped"};
  app.footer(help_footer);
  app.set_version_flag("--version", TROUPE_VERSION);
  app.add_option("--config", flags.config, "configuration file (TOML)")->type_name("FILE");
  app.add_option("--node", flags.node, "id of the [[node]] of the configuration file to run")
      ->type_name("ID");
  app.add_option("--host", flags.host, "address of the HTTP interface")->type_name("HOST");
  app.add_option("--port", flags.port, "port of the HTTP interface")->type_name("PORT");
  app.add_option("--peer-host", flags.peer_host, "address of the peer port")->type_name("HOST");
  app.add_option("--peer-port", flags.peer_port, "peer port; by default the HTTP port minus 1000")
      ->type_name("PORT");
  app.add_option("--node-id", flags.node_id, "id of this node, without a configuration file")
      ->type_name("ID");
  app.add_option("--peers", flags.peers, "HTTP URLs of the other nodes, separated by commas")
      ->type_name("URL,...");
  app.add_option("--data-dir", flags.data_dir, "directory for the log and the snapshots")->type_name("DIR");
  app.add_option("--log-level", flags.log_level, "trace, debug, info, warn or error")->type_name("LEVEL");
  app.add_flag("--join", flags.join,
               "with an empty data directory: wait to be added to the cluster of the other nodes");
  app.add_flag(
      "--form-or-join", flags.form_or_join,
      "with an empty data directory: form a cluster with the other nodes, or, if they have one, wait for "
      "troupe member replace or add instead of exiting");
  app.add_flag("--read-replica", flags.read_replica, "join the cluster of the other nodes as a read replica");
  app.add_option(
         "--admin-token-file", flags.admin_token_file,
         "turn access control on; unless this file exists, reset the user admin and write its token there")
      ->type_name("FILE");
  app.add_option(
         "--initial-admin-token-file", flags.initial_admin_token_file,
         "unless the cluster has an administrator: turn access control on, with the token in this file "
         "for the user admin, valid for 30 days; until then serve only the probes")
      ->type_name("FILE");
  app.add_flag("--check-config", check_only,
               "check the configuration, print the effective settings, and exit");
  try {
    troupe::client::parse_command_line(app, argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : static_cast<int>(exit_code::refused);
  }
  for (char** variable = environ; *variable; ++variable)
    flags.variable_names.emplace_back(*variable, std::strcspn(*variable, "="));
  troupe::note_image(flags);
  auto config =
      troupe::config::load_node(flags, from_environment, troupe::read_text_file, troupe::memory_of_process());
  if (!config) {
    std::fprintf(stderr, "trouped: %s\n", config.error().detail.c_str());
    return static_cast<int>(exit_code::refused);
  }
  if (auto chosen = troupe::choose_installed_model(*config, flags.config.has_value()); !chosen) {
    std::fprintf(stderr, "trouped: %s\n", chosen.error().detail.c_str());
    return static_cast<int>(exit_code::refused);
  }
  fit_quota_to_disk(*config);
  troupe::notice_other_stores(*config);
  if (check_only) return static_cast<int>(check(*config));
  return static_cast<int>(troupe::run_node(*config, {argv, argv + argc}));
}
