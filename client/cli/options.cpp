#include "client/cli/options.hpp"

namespace troupe::client {

CLI::App* add_command(CLI::App& app, const char* name, const char* what) {
  auto* command = app.add_subcommand(name, what);
  command->fallthrough();
  return command;
}

void add_read_options(CLI::App& command, cli_options& o) {
  command.add_option("--revision", o.revision, "read as of this revision")
      ->check(CLI::PositiveNumber)
      ->transform(natural_number);
  command.add_flag("--stale", o.stale, "read the node's local copy: faster, but possibly stale");
}

void add_embed(CLI::App& command, cli_options& o) {
  command.add_flag("--embed", o.embed, "return only once semantic search can find the written values");
}

void add_wait(CLI::App& command, cli_options& o, const char* what) {
  command.add_option("--wait", o.wait_ms, what)
      ->transform(time_with_unit)
      ->type_name("TIME")
      ->default_str("10m");
}

void add_end(CLI::App& command, cli_options& o, const char* otherwise) {
  auto* ttl = command.add_option("--ttl", o.ttl, otherwise)->transform(time_or_keep)->type_name("TIME");
  command.add_option("--lease", o.lease, "attach the key to this lease, so that they expire together")
      ->transform(natural_number)
      ->type_name("ID")
      ->excludes(ttl);
}

} // namespace troupe::client
