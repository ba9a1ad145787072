#pragma once

// How commands declare their options. Each group of commands does so beside its code.

#include "client/cli/commands.hpp"
#include "program/command_line.hpp"

#include <functional>
#include <map>
#include <memory>

namespace troupe::client {

using cli_action = std::function<exit_code(const cli_options&)>;
/// What to run for each command.
using cli_actions = std::map<CLI::App*, cli_action>;

/// Runs a command whose arguments extend cli_options.
template <class Arguments>
cli_action run_with(const std::shared_ptr<Arguments>& given, exit_code (*run)(const Arguments&)) {
  return [given, run](const cli_options& common) {
    static_cast<cli_options&>(*given) = common;
    return run(*given);
  };
}

/// Options that have to be converted before they fit into cli_options.
struct raw_options {
  /// One node only: further ports of this machine may belong to another cluster, which a client would use as
  /// soon as the first node is slow.
  std::string endpoints = "127.0.0.1:7000";
  std::uint64_t timeout_ms = 10'000;
  tls_files tls;
  std::string token_file;
  std::string output = "text";
  bool json = false; ///< for commands that print text by default
};

inline const CLI::Validator natural_number{read_natural_number, ""};
inline const CLI::Validator whole_number{read_whole_number, ""};
inline const CLI::Validator time_with_unit{read_time, ""};
inline const CLI::Validator time_or_keep{read_ttl, ""};
inline const CLI::Validator not_empty{refuse_empty, ""};

CLI::App* add_command(CLI::App& app, const char* name, const char* what);
std::vector<std::string> split_at_commas(const std::string& text);

/// Returns the first argument after the global options and their values, which is the command, or else `end`.
template <class Iterator>
Iterator find_command(const CLI::App& app, Iterator word, Iterator end) {
  for (; word < end && std::string_view{*word}.starts_with('-'); ++word)
    if (const auto* global = app.get_option_no_throw(*word); global && global->get_items_expected_max() > 0)
      if (++word == end) break; // past its value
  return word;
}

// Options that several commands have.
/// Also sets the default.
void add_wait(CLI::App& command, std::uint64_t& wait_ms, const char* what);

struct expiry_arguments {
  std::string ttl; ///< milliseconds, or "keep"; empty: not given
  std::optional<std::uint64_t> lease;
};
void add_end(CLI::App& command, expiry_arguments& o, const char* otherwise, bool takes_never = false);
/// The end of a key that --ttl and --lease name; `otherwise` without both.
key_end end_of(const expiry_arguments& o, key_end otherwise = {});

// The groups of commands.
void add_key_commands(CLI::App& app, raw_options& raw, cli_actions& actions);
void add_lease_commands(CLI::App& app, cli_actions& actions);
void add_lock_command(CLI::App& app, std::vector<std::string> command, cli_actions& actions);
void add_batch_commands(CLI::App& app, cli_actions& actions);
void add_scan_commands(CLI::App& app, raw_options& raw, cli_actions& actions);
void add_watch_command(CLI::App& app, std::vector<std::string> exec, cli_actions& actions);
void add_search_command(CLI::App& app, raw_options& raw, cli_actions& actions);
void add_collection_commands(CLI::App& app, cli_actions& actions);
void add_status_commands(CLI::App& app, raw_options& raw, cli_actions& actions);
void add_backup_command(CLI::App& app, cli_actions& actions);
void add_backups_commands(CLI::App& app, cli_actions& actions);
void add_restore_command(CLI::App& app, cli_actions& actions);
void add_import_command(CLI::App& app, cli_actions& actions);
void add_follow_command(CLI::App& app, cli_actions& actions);
void add_health_command(CLI::App& app, cli_actions& actions);
void add_verify_command(CLI::App& app, cli_actions& actions);
void add_maintenance_commands(CLI::App& app, cli_actions& actions);
void add_member_commands(CLI::App& app, cli_actions& actions);
void add_access_commands(CLI::App& app, cli_actions& actions);
void add_signing_key_commands(CLI::App& app, cli_actions& actions);
void add_mcp_command(CLI::App& app, raw_options& raw, cli_actions& actions);

} // namespace troupe::client
