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

/// What all commands have. Each group of commands declares its other arguments beside its code.
struct cli_options {
  std::vector<std::string> endpoints;
  client_options client;
  bool json_output = false;
};

/// Checks it as in a cluster file.
result<node_id> node_of(const std::string& name);

/// The cluster status as the leader reports it, or that of the connected node when the leader cannot be
/// reached.
result<cluster_status> status_of_leader(const cli_options& o);
/// The same, beginning at the node of `first`. The feature level and its hold are at least as new as there,
/// so they include a change that this node has acknowledged.
result<cluster_status> status_of_leader(const cli_options& o, client& first);
/// With `wait_ms` as the timeout. Fails within --timeout if there is no leader, which `what` needs.
result<client_options> options_for_long_request(const cli_options& o, std::uint64_t wait_ms,
                                                const std::string& what);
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
