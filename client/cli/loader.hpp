#pragma once

// Writes any number of keys in bulks within the limits of a transaction.

#include "client/cli/commands.hpp"
#include "command/bulk.hpp"
#include "net/json/writer.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace troupe::client {

void report_refused_vectors(const cli_options& o, std::uint64_t count);
/// Lines of a dump that lack the vector which their value had.
void report_superseded_vectors(const cli_options& o, std::uint64_t count);

class bulk_loader {
public:
  static constexpr std::size_t warnings_max = 11;

  /// `only_absent`: a bulk whose key exists already fails with failure_kind::conflict, and writes nothing.
  bulk_loader(client& store, bool only_absent) : store_(store), only_absent_(only_absent) {}

  /// Adds the operations on one key: a put, perhaps with its vectors, or a delete. They are applied in the
  /// order of the calls. Writes the items before this one if the bulk would become too large; if that fails,
  /// this item is not added.
  result<void> add(std::vector<operation> item);
  /// As add(), for a put that is left out if its key exists then. Needs feature level 10.
  result<void> add_if_missing(std::vector<operation> item);
  /// Writes what was added and not written yet. After a failure the bulk was not applied, or, for
  /// failure_kind::outcome_unknown, may have been.
  result<void> flush();

  std::uint64_t written() const { return written_; }      ///< items
  std::uint64_t left_out() const { return left_out_; }    ///< items of add_if_missing() whose keys existed
  std::uint64_t waiting() const { return bulk_.items(); } ///< items that are added and not written
  std::uint64_t refused_vectors() const { return refused_vectors_; }
  /// The first of those about values that search will not find.
  const std::vector<std::string>& warnings() const { return warnings_; }

private:
  client& store_;
  bool only_absent_;
  bulk_builder bulk_;
  std::uint64_t written_ = 0;
  std::uint64_t left_out_ = 0;
  std::uint64_t refused_vectors_ = 0;
  std::vector<std::string> warnings_;
};

/// Refuses to load into a range that has keys. `source`: such as "the backup".
result<void> check_empty(client& to, const std::string& prefix, const std::string& source);
/// Asks whether an item is within the limits of the cluster, and changes nothing. A refusal begins with
/// `place`.
result<void> check_fits(client& to, std::vector<operation> item, const std::string& place);

/// Prefers the leader: through a follower every byte would cross the network once more.
client_options options_for_loading(const cli_options& o);
/// Reports `why`. If items were written before it, the exit codes for "nothing was changed" do not fit.
exit_code loading_stopped(const cli_options& o, const bulk_loader& loader, const failure& why,
                          const std::string& hint);
/// What is shown beside the count of items.
struct load_summary {
  std::string lines;
  net::json_members members = [](net::json_writer&) {};
};
exit_code show_written(const cli_options& o, const bulk_loader& loader, const load_summary& summary = {});
/// For a dry run.
exit_code show_checked(const cli_options& o, std::uint64_t items, const load_summary& summary);

} // namespace troupe::client
