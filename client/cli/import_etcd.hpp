#pragma once

// troupe import --etcd: reads all keys of a running etcd, checks them, and then writes them.

#include "client/cli/loader.hpp"
#include "client/import/etcd_reader.hpp"

namespace CLI {
class App;
class Option;
} // namespace CLI

namespace troupe::client {

struct etcd_flags {
  importer::etcd_options reading; ///< without password, prefix and timeout
  std::string password_file;
  bool continue_revisions = false;
};

/// Returns the option --etcd, which the others need.
CLI::Option* add_etcd_options(CLI::App& command, etcd_flags& flags);
exit_code run_import_etcd(const load_arguments& o, const etcd_flags& flags, bool dry_run);

} // namespace troupe::client
