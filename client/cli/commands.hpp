#pragma once

// The commands of the `troupe` command line. Results are printed on standard output, everything else on
// standard error.

#include "client/client.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::client {

/// Exit codes, documented in docs/reference/cli.md.
enum class exit_code : int {
  ok = 0,
  no = 1,          ///< not found, a condition did not hold, or the cluster is not healthy
  invalid = 2,     ///< wrong use or wrong input; nothing was changed
  unavailable = 3, ///< no answer; certainly nothing was changed
  unknown = 4,     ///< a write that may or may not have been applied
  denied = 5,      ///< the token is not valid, or its user may not do this; nothing was changed
  no_reader = 141, ///< the reader of a pipe ended before the output did: as for programs that SIGPIPE ends
};

struct cli_options {
  std::vector<std::string> endpoints;
  client_options client;
  bool json_output = false;

  std::vector<std::string> words; ///< words of the command whose help is wanted; empty: of the program
  std::string key;
  std::string node; ///< empty: any
  std::string peer; ///< peer address that the node must have; empty: any
  bool as_learner = false;
  std::optional<bool> hold_level;   ///< nullopt: only show the level
  std::uint64_t wait_ms = 600'000;  ///< how long to wait for a new member to catch up
  std::optional<std::string> value; ///< nullopt or "-": standard input
  std::string file;                 ///< empty: not given; "-": standard input
  std::string encoding;             ///< of the file; empty: not given
  std::int64_t by = 1;              ///< for an increment
  bool value_is_json = false;
  bool value_is_bytes = false;
  bool if_absent = false;
  std::optional<std::uint64_t> if_revision;
  std::optional<std::uint64_t> revision;
  bool stale = false;
  bool embed = false;
  bool keep_vector = false;
  bool vectors = false;               ///< print them with the values
  std::string ttl;                    ///< of a key: milliseconds, or "keep"; empty: not given
  std::optional<std::uint64_t> lease; ///< of a key; the number of a lease to grant
  std::uint64_t lease_ttl_ms = 0;
  std::vector<std::uint64_t> leases;
  bool remaining = false; ///< show the time that leases have left
  std::string prefix;
  std::optional<std::uint64_t> limit;
  bool keys_only = false;
  bool force = false;              ///< overwrite the file of a backup
  bool replace = false;            ///< overwrite keys that exist
  bool missing_only = false;       ///< leave keys that exist as they are
  std::vector<std::string> source; ///< endpoints of the cluster to import from; empty: none
  std::string source_token;        ///< for that cluster

  bool reverse = false;
  range_to_delete range;

  // Options of a search; the server's defaults apply to those that are not given.
  std::optional<std::string> query;
  std::optional<std::string> mode;
  std::optional<std::string> syntax;
  std::optional<std::string> sort;
  std::optional<std::string> min_similarity; ///< a number, or auto
  std::optional<std::string> near;
  std::optional<std::string> box;
  std::vector<std::string> boosts;
  std::optional<std::string> collation;
  std::vector<std::string> facet_queries;
  bool exact = false; ///< do not correct typing mistakes
  std::optional<std::string> filter;
  std::optional<std::string> cursor;
  std::vector<std::string> fields;
  std::vector<std::string> facets;
  std::optional<std::uint64_t> offset;
  std::optional<std::uint64_t> min_revision;
  bool explain = false;
  bool paged = false;
  bool wait_vectors = false;
  std::optional<std::string> search_collection;
  std::optional<std::string> distinct;
  std::vector<std::string> select;
  std::optional<std::uint64_t> fill;
  bool relevant = false;
  bool as_you_type = false;
  bool html = false;
  std::optional<std::string> searches_file; ///< with the body of POST /v1/searches

  // Options of a watch.
  std::optional<std::uint64_t> from;
  bool previous = false;
  std::vector<std::string> exec; ///< a command with its arguments; empty: print the changes
};

exit_code run_put(const cli_options& o);
exit_code run_get(const cli_options& o);
exit_code run_del(const cli_options& o);
exit_code run_incr(const cli_options& o);
exit_code run_touch(const cli_options& o);
exit_code run_lease_grant(const cli_options& o);
exit_code run_lease_renew(const cli_options& o);
exit_code run_lease_revoke(const cli_options& o);
exit_code run_lease_list(const cli_options& o);
exit_code run_lease_keep_alive(const cli_options& o);
exit_code run_watch(const cli_options& o);
exit_code run_bulk(const cli_options& o);
exit_code run_txn(const cli_options& o);
exit_code run_scan(const cli_options& o);
exit_code run_count(const cli_options& o);
exit_code run_search(const cli_options& o);
exit_code run_embeddings_retry(const cli_options& o);
exit_code run_status(const cli_options& o);
exit_code run_snapshot(const cli_options& o);
exit_code run_backup(const cli_options& o);
exit_code run_import_cluster(const cli_options& o);
exit_code run_transfer(const cli_options& o);
exit_code run_upgrade(const cli_options& o);
exit_code run_member_add(const cli_options& o);
exit_code run_member_replace(const cli_options& o);
exit_code run_member_promote(const cli_options& o);
exit_code run_member_remove(const cli_options& o);
exit_code run_member_list(const cli_options& o);

/// The end of a key that --ttl and --lease name; `otherwise` without both.
key_end end_of(const cli_options& o, key_end otherwise = {});

/// The node id given by --node or an argument, checked as in a cluster file.
result<node_id> node_of(const cli_options& o);

/// The cluster status as the leader reports it, or that of the connected node when the leader cannot be
/// reached.
result<cluster_status> status_of_leader(const cli_options& o);
/// What the first 16 endpoints say within two seconds, in their order.
std::vector<result<cluster_status>> status_of_each(const cli_options& o);

/// Prints the result of a read. A terminal gets control characters as escapes, a file or pipe gets every byte
/// as it is. Returns exit_code::no_reader when a pipe has no reader any more, and exit_code::invalid, with a
/// message, when standard output cannot be written for another reason.
exit_code show(const cli_options& o, std::string_view text, exit_code code = exit_code::ok);
/// The same for text that contains control sequences on purpose, and no control characters of values.
exit_code show_as_is(const cli_options& o, std::string_view text, exit_code code = exit_code::ok);
/// Prints the result of a change. Returns exit_code::unknown when standard output cannot be written: the
/// change has been made, but the caller has not seen the result.
exit_code show_change(const cli_options& o, std::string_view text, exit_code code = exit_code::ok);
/// Prints an error on standard error: a stable name and one sentence.
void report(const cli_options& o, std::string_view name, std::string_view detail);
/// Prints each warning of a write on standard error.
void warn(const cli_options& o, const std::vector<std::string>& warnings);
/// Prints a failure on standard error and returns its exit code.
exit_code say(const cli_options& o, const failure& why);

} // namespace troupe::client
