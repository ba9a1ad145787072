#pragma once

// The replication slot and the publication of a follower, which have the same name. The publication lists no
// columns, because such a list can make the updates of a table fail.

#include "client/follow/source.hpp"

namespace troupe::follow {

/// Returns that name. It always begins with "troupe_", so that no slot of another program is ever dropped.
std::string slot_name(const options& given, const std::string& database);

/// Refuses a server that cannot be followed, or that would wait for the follower as for a synchronous
/// standby. Otherwise returns a text that changes when the server restarts, and so may have lost commits that
/// were visible, or have been restored.
result<std::string> check_server(connection& db);

/// Adds to the refusal of a source how an earlier follower's slot and publication, if there are any, burden
/// the database meanwhile.
failure with_remains(connection& db, const options& given, failure why);

/// Opens the second connection. If the role lacks the privilege, the failure says how to grant it.
result<connection> open_replication(const options& given, connection& db);

/// Both connections must outlive it.
class slot {
public:
  slot(connection& db, connection& replication, std::string name)
      : db_(db), replication_(replication), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  /// Returns the position up to which its changes were confirmed, or nothing if it is missing or has lost
  /// them. Fails while another follower uses it.
  result<std::optional<log_position>> confirmed();
  /// Makes the publication have exactly the tables of the source. Returns a text that changes with the
  /// publication, so whenever the slot may have missed some of their changes on this timeline.
  result<std::string> publish(const source& from);
  /// Returns that text, which is empty unless the publication is as it has to be.
  result<std::string> version_of_publication(const source& from);
  /// Drops the slot if it exists, and creates it. On return, all commits that it will not report are visible.
  /// That takes until the transactions that are writing have ended.
  result<log_position> renew();
  /// Starts the stream. Precondition: `from` is not before the confirmed position.
  result<void> start(log_position from);
  /// Drops the slot and the publication. Returns whether there was any of them.
  result<bool> remove();

private:
  /// Returns its row of pg_replication_slots, if it has one. Fails if it is in use.
  result<std::optional<text_row>> find();
  /// Adds to the refusal of the statements that create the publication how to get past it.
  failure with_privilege_to(const std::string& statements, failure why);

  connection& db_;
  connection& replication_;
  std::string name_;
};

} // namespace troupe::follow
