#pragma once

// Builds the configuration of a node from start line, environment and cluster file. A flag overrides a
// variable, a variable the file, and the file the default. The variable of --data-dir is TROUPE_DATA_DIR, and
// so on. Four have former names, which begin with DB_ and count only if the file lists no nodes and the value
// can be parsed: other programs use such names too.
//
// All errors are reported, not only the first one. error::detail has one line for each:
//   cluster.toml:12: raft.heartbeat: "50" has no unit; write a time such as "150ms", "2s" or "5m"
//   TROUPE_PORT: "eighty" is not a port; a port is a number from 1 to 65535
// The code is invalid_argument, or that of the file reader's error.

#include "base/result.hpp"
#include "config/config.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::config {

/// The flags of `trouped` as the user typed them; load_node checks them. peer_host, peer_port, node_id and
/// peers describe nodes and are refused together with a file that lists nodes.
struct start_arguments {
  std::optional<std::string> config;    ///< --config FILE
  std::optional<std::string> node;      ///< --node ID: which [[node]] of FILE this process is
  std::optional<std::string> host;      ///< --host HOST of the HTTP interface
  std::optional<std::string> port;      ///< --port PORT of the HTTP interface
  std::optional<std::string> peer_host; ///< --peer-host HOST
  std::optional<std::string> peer_port; ///< --peer-port PORT; the default is the HTTP port - 1000
  std::optional<std::string> node_id;   ///< --node-id ID
  std::optional<std::string> peers;     ///< --peers URL,URL: the HTTP addresses of the other nodes
  std::optional<std::string> data_dir;  ///< --data-dir DIR
  std::optional<std::string> log_level; ///< --log-level LEVEL
  bool join = false;                    ///< --join: with an empty folder, wait to be added to a cluster
  std::optional<std::string> admin_token_file = {};         ///< --admin-token-file FILE
  std::optional<std::string> initial_admin_token_file = {}; ///< --initial-admin-token-file FILE
  bool form_or_join = false;                                ///< --form-or-join
  std::vector<std::string> variable_names = {};             ///< of the whole environment
  bool in_image = false;                                    ///< node/container.hpp
  std::optional<std::string> image_data_dir =
      {};                    ///< the default of a single node with the default id and port
  bool read_replica = false; ///< --read-replica
};

/// Returns the value of an environment variable, or nothing if it is not set.
using environment = std::function<std::optional<std::string>(const std::string& name)>;
/// Returns the text of a file; read_file() of config/read_file.hpp reads the disk.
using file_reader = std::function<result<std::string>(const std::string& path)>;

/// Parses and checks the text of a cluster file. `file` is its name for messages.
result<cluster_config> parse_cluster(std::string_view text, std::string_view file);

/// The configuration of this process. Reads the environment variables and the file of --config.
result<node_config> load_node(const start_arguments& flags, const environment& env, const file_reader& read,
                              const available_memory& memory);

/// The output of `trouped --check-config`: the node, its members, and each setting in the form of the cluster
/// file, with the default where it differs.
std::string describe(const node_config& config);

} // namespace troupe::config
