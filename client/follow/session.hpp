#pragma once

// Follows a source for as long as its connections, its lock and its definition last. Decision 40 says why no
// change is lost.

#include "client/follow/changed_rows.hpp"
#include "client/follow/comparison.hpp"
#include "client/follow/slot.hpp"

namespace troupe::follow {

/// A source that can be followed, with both connections to its server.
struct checked_source {
  connection db;
  connection replication;
  source from;
  std::string server_run; ///< from check_server()
  std::string system;     ///< identifies the server, together with its standbys and the copies of its files
  std::string timeline;

  /// Changes nothing.
  static result<checked_source> open(const options& given);
};

/// All arguments must outlive it.
class session {
public:
  session(const options& given, const observer& user, checked_source& source, target& to);

  /// Returns why it has ended. Precondition: the target is open.
  failure run();

private:
  using clock = std::chrono::steady_clock;

  /// Takes the collection, makes sure of publication and slot, and starts the stream.
  result<void> start();
  /// Refuses to take over a collection whose records would be lost.
  result<void> check_foreign_records(const std::string& owner);
  /// Receives changes, applies them, and stores the position.
  result<void> step();
  /// Reads from the stream until a batch is due, or until it is time for other duties.
  result<void> receive();
  result<log_position> end_of_log();
  result<void> apply(const changed_rows& changes);
  result<void> wait_until_visible(const std::set<std::uint32_t>& transactions);
  /// Returns the keys of the rows that the changes concern, or nothing if comparing all of them is better.
  result<std::optional<std::set<text_row>>> keys_in(const changed_rows& changes);
  /// Returns false if a record may have to be deleted whose key is spelt otherwise.
  result<bool> write_rows(const std::set<text_row>& keys);
  result<void> compare_all(const comparison::guard& allows);
  /// Is for changes that may concern any row.
  result<void> compare_for_stream();
  comparison new_comparison();
  /// Fails if the source or its publication has been redefined.
  result<void> check_definition();
  result<void> store_position(std::int64_t lag_ms);
  /// Tells the server how far the follower is. Unless `at_once`, it does so only now and then.
  void report_status(bool at_once);

  const options& given_;
  const observer& user_;
  checked_source& source_;
  target& to_;
  source_rows rows_;
  slot slot_;
  position position_; ///< to be stored next
  std::string publication_;
  std::optional<change_collector> collector_; ///< none before the stream has started
  log_position confirmed_ = 0;                ///< of the slot
  /// If set, the records have to be compared once the stream has come so far, and no position is stored
  /// before.
  std::optional<log_position> comparison_due_;
  std::optional<failure> stream_failure_; ///< of a status update
  clock::time_point last_status_;
  clock::time_point last_stored_;
  clock::time_point last_received_ = clock::now();
  clock::time_point last_checked_ = clock::now();
};

} // namespace troupe::follow
