#pragma once

// The settings of a node, as plain values with their defaults. config/schema.cpp has the names and ranges of
// the cluster file, and docs/reference/configuration.md explains every key. Times are in milliseconds, sizes
// in bytes.

#include "base/connection_guard.hpp"
#include "base/ids.hpp"
#include "command/embedding.hpp"
#include "command/search.hpp"
#include "config/address.hpp"
#include "config/backup_settings.hpp"
#include "config/limit_settings.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::config {

/// The longest time for which followers promise a leader to elect no other: a constant of the protocol
/// (raft/lease.hpp, which node/actor_options.cpp compares with this).
inline constexpr milliseconds lease_promise_max{1'000};

/// [raft]: the times of the consensus core and its memory limits. The other three times are whole multiples
/// of tick.
struct raft_settings {
  milliseconds tick{50};                  ///< period of the core's clock
  milliseconds heartbeat{100};            ///< longest time without a message from the leader to a follower
  milliseconds election_timeout_min{400}; ///< a follower without a leader starts an election after a
  milliseconds election_timeout_max{800}; ///< random time between these two
  /// A leader with a lease answers reads without a round (docs/reference/guarantees.md).
  bool read_lease = false;
  double read_lease_drift = 0.01;              ///< the largest relative difference in speed of two clocks
  std::uint64_t append_bytes = 1u << 20;       ///< of entries in one append message; one entry always fits
  std::uint64_t inflight_messages = 64;        ///< unanswered append messages to one follower
  std::uint64_t inflight_bytes = 16u << 20;    ///< the same in bytes; one message is always allowed
  std::uint64_t uncommitted_bytes = 64u << 20; ///< proposed and not committed; more is refused as overload
  std::uint64_t unapplied_bytes = 32u << 20;   ///< committed and handed to storage, not applied yet
  std::uint64_t tail_bytes = 16u << 20;        ///< newest entries kept in memory for followers
  std::uint64_t snapshot_chunk_bytes = 512u << 10; ///< of a snapshot in one message to a follower

  friend bool operator==(const raft_settings&, const raft_settings&) = default;
};

/// The value of a size that the file gives as "auto".
inline constexpr std::uint64_t automatic_size = UINT64_MAX;

/// [storage]: the log, snapshots and history. Syncing cannot be turned off: acknowledged writes are synced.
struct storage_settings {
  std::uint64_t segment_bytes = 64u << 20;          ///< of one log file, preallocated
  std::uint64_t snapshot_log_bytes = 256u << 20;    ///< no snapshot is due before the log is this long ...
  std::uint64_t snapshot_log_entries = 1'000'000;   ///< ... or has this many entries
  std::uint64_t snapshot_keep_entries = 10'000;     ///< entries kept behind a snapshot, for slow followers
  milliseconds history_keep_time{5 * 60 * 1000};    ///< old revisions stay readable this long ...
  std::uint64_t history_keep_revisions = 1'000'000; ///< ... and no more of them than this ...
  std::uint64_t history_keep_bytes = 0;             ///< ... or of their bytes; 0: see config/memory.hpp
  std::uint64_t reserve_bytes = 64u << 20;          ///< disk space kept for when the disk is full
  milliseconds verify_every = std::chrono::days{1}; ///< the leader compares the replicas; 0: never
  bool values_on_disk = false;
  std::uint64_t value_cache_bytes = 0; ///< 0: a share of the memory limit

  friend bool operator==(const storage_settings&, const storage_settings&) = default;
};

/// [tls], [client_tls], [http.tls] and [etcd.tls]: PEM files for one port. In a node_config, "{node}" in a
/// path is already replaced by the node's id.
struct tls_settings {
  std::string certificate;
  std::string key;
  /// The other side must have a certificate of this authority. In [http.tls] and [etcd.tls] it is
  /// `client_ca`, and may be empty: clients need none.
  std::string ca;

  friend bool operator==(const tls_settings&, const tls_settings&) = default;
};

/// [http]: settings of the gateways of all nodes.
struct http_settings {
  static constexpr std::size_t hosts_max = 64;
  static constexpr std::size_t origins_max = 256;

  /// Host names that requests may use beside IP addresses, names without a dot and the members' own
  /// addresses: "db.example.com", or "db.example.com:8443" with a port other than that of http or https.
  /// Hosts are as normalise_host returns them.
  std::vector<std::string> hosts;
  std::optional<tls_settings> tls; ///< absent: plain HTTP
  /// Origins whose pages may call the nodes, as parse_origin returns them. "*": all, with access control on.
  std::vector<std::string> cors_origins = {};

  friend bool operator==(const http_settings&, const http_settings&) = default;
};

/// [etcd]: settings of etcd's protocol, and of its gRPC ports.
struct etcd_settings {
  std::optional<tls_settings> tls; ///< absent: no encryption
  bool certificate_users = false;  ///< the common name of a client's certificate is its user
  bool allow_auth_disable = false;
  /// These two have etcd's defaults, and hold for its JSON on the HTTP port too.
  std::uint64_t request_bytes = 1536u << 10; ///< of one message
  std::uint64_t txn_operations = 128;        ///< in each list of a transaction

  friend bool operator==(const etcd_settings&, const etcd_settings&) = default;
};

/// [search]: settings of this node's indexes. Each node has its own indexes, so nodes may differ.
struct search_settings {
  bool text = true;                      ///< keep the inverted index
  bool vectors = true;                   ///< keep the vector index, if the cluster has an embedding model
  std::vector<std::string> prefixes;     ///< of the keys that are indexed; empty: all keys
  std::uint64_t value_bytes = 16u << 20; ///< longer values are not indexed
  bool text_values = true;               ///< index values of media type text
  bool json_values = true;               ///< index the strings in JSON values, and their fields for filters
  std::string synonyms_key;              ///< whose value is the list of synonyms; empty: none
  std::string language = "english";      ///< of the stemmer (Snowball), or "none"
  bool stop_words = false;               ///< leave out the most common words; English only
  bool fold_accents = true;              ///< accents do not matter, where the language has it so
  double k1 = 1.2;                       ///< BM25: term frequency saturation
  double b = 0.75;                       ///< BM25: length normalisation
  std::uint64_t hnsw_m = 16;             ///< M of HNSW: links of a vector in the graph
  std::uint64_t hnsw_ef_construction = 200; ///< efConstruction of HNSW: candidates when a vector is linked
  std::uint64_t hnsw_ef = 64;               ///< ef of HNSW: candidates of a search
  search_syntax default_syntax = search_syntax::plain; ///< of HTTP searches that name none
  std::uint64_t threads = 0;                           ///< 0: as many as the node may use cores

  friend bool operator==(const search_settings&, const search_settings&) = default;
};

/// "none", "builtin", "client", "http"
std::string_view to_string(embedding_provider provider);
/// "cosine", "inner_product", "l2"
std::string_view to_string(vector_metric metric);
/// "plain", "query"
std::string_view to_string(search_syntax syntax);

/// A table of members that are added to the requests to an endpoint, in both notations.
struct request_members {
  static constexpr std::size_t bytes_max = 4'096;
  static constexpr std::size_t depth_max = 8;
  std::string json = "{}";
  std::string toml = "{}";

  bool empty() const { return json == "{}"; }
  friend bool operator==(const request_members&, const request_members&) = default;
};

/// [embedding]: the cluster's embedding model. If the files of the nodes differ, the leader's counts.
struct embedding_settings {
  embedding_provider provider = embedding_provider::none;
  std::string name;                             ///< client and http: of the model, with its version
  std::uint32_t dimension = 0;                  ///< client and http: floats in a vector; 0: not given
  vector_metric metric = vector_metric::cosine; ///< client and http
  std::string url;                              ///< http: address of the endpoint
  std::string api_key_file;                     ///< http: holds the bearer token; empty: none is sent
  milliseconds timeout{10'000};                 ///< http: of one attempt
  std::uint64_t retries = 3;                    ///< http: attempts after the first one
  bool replace = false; ///< may drop vectors of clients for another model, and all vectors for provider none
  std::uint64_t passage_bytes = 2'000; ///< http: longer texts are split into passages
  /// http, builtin: put in front of each query. None: the prompt that the files of a built-in model name.
  std::optional<std::string> query_prefix;
  std::optional<std::string> document_prefix; ///< likewise, in front of each passage of a value
  bool send_dimensions = false;           ///< http: requests have `dimension` as their member "dimensions"
  std::uint64_t batch_values = 32;        ///< http: the most values in a batch, and passages in a request
  std::uint64_t concurrent_requests = 32; ///< http: for queries, and as many for writes with embed=sync
  std::string api_key_header; ///< http: the header that has the bare key; empty: Authorization, as a bearer
  std::string proxy;          ///< http: its URL; empty: none
  std::string ca_file;        ///< http: the authorities to trust, as PEM; empty: those of the system
  std::string model_dir = {}; ///< builtin: a BERT model in the Hugging Face layout; empty: the installed one
  bool bundled = false;       ///< no setting: nothing names a model, and model_dir is the archive's
  std::uint64_t threads = 0;  ///< builtin; 0: as many as the node may use cores
  request_members query_members = {};    ///< http
  request_members document_members = {}; ///< http

  friend bool operator==(const embedding_settings&, const embedding_settings&) = default;
};

inline constexpr std::size_t embedding_models_max = 16;

/// The table of a model as the file writes it: "embedding.models.ALIAS", or "embedding" for the empty alias.
std::string model_section(const std::string& alias);
/// Makes a message about "[embedding]" name the table of this model.
std::string for_model(const std::string& alias, std::string detail);

enum class log_level { trace, debug, info, warn, error };

/// "trace", "debug", "info", "warn", "error"
std::string_view to_string(log_level level);

/// [log]: the log of the process.
struct log_settings {
  log_level level = log_level::info;
  std::string file;               ///< empty: standard error
  milliseconds slow_request{500}; ///< HTTP requests that take as long are logged; 0: none is

  friend bool operator==(const log_settings&, const log_settings&) = default;
};

/// [read_replicas]: those of the leader apply.
struct read_replica_settings {
  bool allow = false;
  milliseconds remove_after = std::chrono::minutes{10};

  friend bool operator==(const read_replica_settings&, const read_replica_settings&) = default;
};

/// [mcp]: POST /mcp on the HTTP port.
struct mcp_settings {
  bool enabled = true;
  bool allow_writes = false;

  friend bool operator==(const mcp_settings&, const mcp_settings&) = default;
};

/// [access]: what the ports allow to clients on other machines.
struct access_settings {
  bool trusted_network = false;
  bool allow_plaintext_credentials = false;

  friend bool operator==(const access_settings&, const access_settings&) = default;
};

/// The settings that a cluster file can have for all nodes.
struct settings {
  raft_settings raft;
  storage_settings storage;
  limit_settings limits;
  http_settings gateway; ///< [http]; node_config::http is an address
  search_settings search;
  embedding_settings embedding;
  log_settings log;
  std::optional<tls_settings> tls;        ///< absent: no encryption, and all peer addresses are loopback
  std::optional<tls_settings> client_tls; ///< likewise, of the client ports
  etcd_settings etcd_port = {};           ///< [etcd]; node_config::etcd is an address
  backup_settings backup = {};
  read_replica_settings read_replicas = {};
  std::map<std::string, embedding_settings> embedding_models = {}; ///< [embedding.models.ALIAS]
  mcp_settings mcp = {};
  access_settings access = {};

  /// `embedding`, with the empty alias, and `embedding_models`.
  std::map<std::string, embedding_settings> all_models() const;
  /// Returns the guard of a port for HTTP or etcd's protocol that has these TLS settings.
  connection_guard guard_of(const std::optional<tls_settings>& of_port) const;

  friend bool operator==(const settings&, const settings&) = default;
};

/// One [[node]] of the cluster file.
struct node_entry {
  node_id id;
  address peer;         ///< for the other nodes and CAF clients
  address http;         ///< may be a wildcard host
  std::string data_dir; ///< relative to the working directory of the process

  friend bool operator==(const node_entry&, const node_entry&) = default;
};

/// A valid cluster file. `nodes` is empty if the file has only settings.
struct cluster_config : settings {
  static constexpr std::size_t nodes_max = 15;

  std::string name = "troupe";
  std::vector<node_entry> nodes; ///< in the order of the file
};

/// Another node of the cluster as the configuration describes it.
struct member {
  std::optional<node_id> id; ///< unknown until the cluster forms when only addresses were given
  address peer;
  address http;
  std::optional<address> etcd = {}; ///< absent: it has no such port, or the file does not say

  friend bool operator==(const member&, const member&) = default;
};

/// The memory available to this process, as program/machine_memory.hpp finds it.
struct available_memory {
  std::uint64_t bytes = 0;       ///< 0: not known
  bool by_control_group = false; ///< the limit of a container or service; else the machine's memory

  friend bool operator==(const available_memory&, const available_memory&) = default;
};

/// The complete configuration of one node. Settings that depend on the memory have their values.
struct node_config : settings {
  std::string cluster_name = "troupe";
  node_id id;
  address peer; ///< for the other nodes and CAF clients: listening address, and its name in the cluster
  address http; ///< listening address for HTTP; may have a wildcard host
  std::optional<address> client; ///< listening address for C++ clients with a token; absent: none
  std::string admin_token_file;  ///< empty: not given
  std::string data_dir;          ///< relative to the working directory of the process
  bool join = false;         ///< with an empty folder, wait to be added to a cluster instead of founding one
  bool form_or_join = false; ///< likewise, but only after this node has met a cluster that exists
  /// All nodes including this one, sorted by peer address, so that every node of a cluster has the same list.
  std::vector<member> members;
  available_memory memory;
  std::string source;               ///< the cluster file's name, empty without one
  std::vector<std::string> notices; ///< warnings about valid settings, for the log
  /// What environment variables have decided: "HTTP port from TROUPE_PORT".
  std::vector<std::string> variables;
  std::string initial_admin_token_file;   ///< empty: not given; never together with admin_token_file
  std::optional<address> etcd = {};       ///< listening address for etcd's clients (gRPC); absent: none
  std::optional<address> monitoring = {}; ///< listening address for probes and /metrics; absent: none
  bool has_default_host = false;          ///< nothing names the host of `http`, and it is 127.0.0.1
  /// The default quota of a node without a memory limit; none: the file sets a quota.
  std::optional<std::uint64_t> base_quota_bytes = {};
  bool is_read_replica = false; ///< implies `join`
  /// A new store gets an administrator, because nobody could use it otherwise: it is a single node in a
  /// container, without a configuration file, a token file or a trusted network.
  bool makes_administrator = false;

  /// The peer addresses of `members`, in the same order; nodes compare them when the cluster forms.
  std::vector<address> peer_addresses() const;
  /// The members other than this node, in the same order.
  std::vector<member> others() const;
};

} // namespace troupe::config
