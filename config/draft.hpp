#pragma once

// A configuration while it is being read: the settings so far, their source locations and the problems found.
// Used inside config/ only.

#include "base/result.hpp"
#include "config/config.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::config {

/// Where a value was given: "cluster.toml:12: raft.heartbeat", "TROUPE_PORT" or "--port".
struct source_location {
  std::string label;
  std::uint32_t line = 0; ///< of the file, for sorting; 0: not in a file
};

/// Collects error messages: those about flags and variables first, then those about the file by line.
class problem_list {
public:
  /// Problems that are kept; more are only counted.
  static constexpr std::size_t shown_max = 50;

  void add(const source_location& where, std::string_view what);
  /// Whether there is a problem at this location.
  bool blames(const source_location& where) const;
  bool empty() const { return problems_.empty(); }
  /// All problems, one in each line. Precondition: not empty.
  error to_error() const;

private:
  struct problem {
    source_location where;
    std::string what;
  };
  std::vector<problem> problems_;
  std::size_t dropped_ = 0;
};

/// A node of the draft. A field is absent if it was missing or invalid, for which there is a problem.
struct draft_node {
  std::optional<node_id> id; ///< also absent for a peer that was given by its address alone
  std::optional<address> peer;
  std::optional<address> http;
  std::optional<address> client;       ///< also absent for a node without a client port
  std::optional<address> etcd;         ///< likewise
  std::optional<address> monitoring;   ///< likewise
  std::optional<std::string> data_dir; ///< also absent for a peer that was given by its address alone
  source_location source;              ///< of the node as a whole
  source_location id_source;
  source_location peer_source;
  source_location http_source;
  source_location client_source;
  source_location etcd_source;
  source_location monitoring_source;
  source_location data_dir_source;
};

struct draft {
  std::string file; ///< its name; empty without one
  std::string cluster_name = "troupe";
  settings shared;
  std::vector<draft_node> nodes;
  bool lists_nodes = false; ///< the file has a [[node]], valid or not
  /// The locations of settings by name ("raft.heartbeat"). A name that is not here has its default.
  std::map<std::string, source_location, std::less<>> set_at;
  problem_list problems;
  std::vector<std::string> notices;   ///< warnings that are no problems
  std::vector<std::string> variables; ///< node_config::variables

  /// The location of a setting for a message; only its name if it was not set.
  source_location where(std::string_view key) const;
};

/// Reads the text of a cluster file into the draft. False, with a problem, if the text is not TOML.
bool read_toml(std::string_view text, std::string_view file, draft& into);

/// Checks settings and nodes against each other.
void cross_check(draft& all);

/// 1 to 64 letters, digits, '.', '_', '-', the first one a letter or a digit: safe in a file name and a
/// certificate.
result<std::string> parse_name(std::string_view text);
/// A path that a file system can hold: not empty, at most 4096 bytes, no control characters.
result<std::string> parse_path(std::string_view text);
result<log_level> parse_log_level(std::string_view text);
/// A language that has a Snowball stemmer, or "none".
result<std::string> parse_language(std::string_view text);
result<embedding_provider> parse_provider(std::string_view text);
result<vector_metric> parse_metric(std::string_view text);
/// 1 to limits::model_name_bytes_max printable bytes.
result<std::string> parse_model_name(std::string_view text);
/// "http://host:port/path" or https; no user name or fragment in it.
result<std::string> parse_endpoint(std::string_view text);
/// "http://host:port", or https, socks5 or socks5h; it may have a user name and a password.
result<std::string> parse_proxy(std::string_view text);
/// The name of an HTTP header field that a request does not have anyway: 1 to 64 letters, digits, '-', '_'.
result<std::string> parse_header_name(std::string_view text);
/// What a model wants in front of its input: at most limits::model_prefix_bytes_max bytes.
result<std::optional<std::string>> parse_text_prefix(std::string_view text);
result<search_syntax> parse_syntax(std::string_view text);
result<bool> parse_values_on_disk(std::string_view text);
/// "host" or "host:port", as http_settings::hosts has them.
result<std::string> parse_http_host(std::string_view text);
/// A key prefix: 1 to limits::key_bytes_max bytes.
result<std::string> parse_prefix(std::string_view text);
inline constexpr std::size_t prefixes_max = 1'000;
/// A key, or empty: none.
result<std::string> parse_optional_key(std::string_view text);

} // namespace troupe::config
