#pragma once

// How commands declare their options. Each group of commands does so beside its code.

#include "client/cli/commands.hpp"
#include "program/command_line.hpp"

#include <functional>
#include <map>

namespace troupe::client {

using cli_action = std::function<exit_code(const cli_options&)>;
/// What to run for each command.
using cli_actions = std::map<CLI::App*, cli_action>;

/// Options that have to be converted before they fit into cli_options.
struct raw_options {
  /// One node only: further ports of this machine may belong to another cluster, which a client would use as
  /// soon as the first node is slow.
  std::string endpoints = "127.0.0.1:7000";
  std::uint64_t timeout_ms = 10'000;
  tls_files tls;
  std::string token_file;
  std::string source_token_file;
  std::string output = "text";
  bool json = false;  ///< for commands that print text by default
  std::string source; ///< empty: not given
};

inline const CLI::Validator natural_number{read_natural_number, ""};
inline const CLI::Validator whole_number{read_whole_number, ""};
inline const CLI::Validator time_with_unit{read_time, ""};
inline const CLI::Validator time_or_keep{read_ttl, ""};
inline const CLI::Validator not_empty{refuse_empty, ""};

CLI::App* add_command(CLI::App& app, const char* name, const char* what);

// Options that several commands have.
void add_read_options(CLI::App& command, cli_options& o);
void add_embed(CLI::App& command, cli_options& o);
void add_wait(CLI::App& command, cli_options& o, const char* what);
void add_end(CLI::App& command, cli_options& o, const char* otherwise);

// The groups of commands.
void add_key_commands(CLI::App& app, cli_options& o, raw_options& raw, cli_actions& actions);
void add_lease_commands(CLI::App& app, cli_options& o, cli_actions& actions);
void add_batch_commands(CLI::App& app, cli_options& o, cli_actions& actions);
void add_scan_commands(CLI::App& app, cli_options& o, raw_options& raw, cli_actions& actions);
void add_watch_command(CLI::App& app, cli_options& o, cli_actions& actions);
void add_search_command(CLI::App& app, cli_options& o, raw_options& raw, cli_actions& actions);
void add_collection_commands(CLI::App& app, cli_actions& actions);
void add_status_commands(CLI::App& app, raw_options& raw, cli_actions& actions);
void add_backup_command(CLI::App& app, cli_options& o, cli_actions& actions);
void add_backups_commands(CLI::App& app, cli_actions& actions);
void add_restore_command(CLI::App& app, cli_options& o, cli_actions& actions);
void add_import_command(CLI::App& app, cli_options& o, raw_options& raw, cli_actions& actions);
void add_verify_command(CLI::App& app, cli_options& o, cli_actions& actions);
void add_maintenance_commands(CLI::App& app, cli_options& o, cli_actions& actions);
void add_member_commands(CLI::App& app, cli_options& o, cli_actions& actions);
void add_access_commands(CLI::App& app, cli_actions& actions);

} // namespace troupe::client
