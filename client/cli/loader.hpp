#pragma once

// Writes any number of keys in bulks within the limits of a transaction.

#include "client/cli/commands.hpp"
#include "formats/import/bulk_writer.hpp"
#include "formats/json/writer.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::client {

/// What restores and imports have in common.
struct load_arguments : cli_options {
  std::string file; ///< empty: not given; "-": standard input
  std::string prefix;
  bool replace = false;      ///< overwrite keys that exist
  bool missing_only = false; ///< leave keys that exist as they are
  bool expose_keys = false;  ///< load keys that access control has protected into a cluster without it
  bool drop_vector = false;  ///< Vectors of clients may be lost: stored ones, and those that no key takes.
};

/// Returns the exit code of a write that has lost so many vectors. The checks before it miss that only if a
/// model changes meanwhile, or if the user may not read the keys.
exit_code report_refused_vectors(const cli_options& o, std::uint64_t count, bool was_expected);
/// Lines of a dump that lack the vector which their value had.
void report_superseded_vectors(const cli_options& o, std::uint64_t count);

using bulk_loader = importer::bulk_writer<result<void>>;
/// `only_absent`: a bulk whose key exists already fails with failure_kind::conflict, and writes nothing.
bulk_loader make_loader(client& store, bool only_absent);

/// Refuses to load into a range that has keys. `source`: such as "the backup".
result<void> check_empty(client& to, const std::string& prefix, const std::string& source);
using item_visitor = std::function<void(std::vector<operation>)>;
/// For `--replace` without `--drop-vector`: refuses to overwrite a value for which a client has stored a
/// vector. `list_items` gives each item to its argument.
result<void> check_stored_vectors(const load_arguments& o, client& to,
                                  const std::function<result<void>(const item_visitor&)>& list_items);
/// Asks whether an item is within the limits of the cluster, and changes nothing. A refusal begins with
/// `place`.
result<void> check_fits(client& to, std::vector<operation> item, const std::string& place);

/// Prefers the leader: through a follower every byte would cross the network once more.
client_options options_for_loading(const cli_options& o);
/// Reports `why`. If items were written before it, the exit codes for "nothing was changed" do not fit.
exit_code loading_stopped(const cli_options& o, const bulk_loader& loader, const failure& why,
                          const std::string& hint, std::uint64_t deleted = 0);
/// What is shown beside the count of items.
struct load_summary {
  std::string lines;
  net::json_members members = [](net::json_writer&) {};
};
exit_code show_written(const cli_options& o, const bulk_loader& loader, bool expects_drops,
                       const load_summary& summary = {});
/// For a dry run.
exit_code show_checked(const cli_options& o, std::uint64_t items, const load_summary& summary);

} // namespace troupe::client
