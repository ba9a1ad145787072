#pragma once

// The messages of PostgreSQL's logical replication with pgoutput, protocol version 1. See "Streaming
// Replication Protocol" and "Logical Replication Message Formats" in its manual. In this version a
// transaction is sent only after its commit, whole, and in the order of the commits. Pure.

#include "client/follow/connection.hpp"

#include <cstdint>
#include <set>
#include <variant>

namespace troupe::follow {

/// A place in the write-ahead log, as its distance in bytes from 0/0.
using log_position = std::uint64_t;
using relation_id = std::uint32_t;

namespace stream {

/// The server has sent all transactions that committed before `sent`.
struct keepalive {
  log_position sent = 0;
  bool wants_reply = false;
};
struct begin {
  std::uint32_t transaction = 0;
  std::int64_t committed_unix_ms = 0;
};
struct commit {
  log_position end = 0;
};
/// Precedes the first change of a table, and the first after its definition has changed.
struct relation {
  struct column {
    std::string name;
    bool is_identity = false; ///< It belongs to the replica identity.
  };
  relation_id id = 0;
  std::vector<column> columns;
};
struct field {
  enum class kind : std::uint8_t { null, unchanged, text }; ///< A large value that stays is not sent.
  kind is = kind::null;
  std::string_view text;
};
/// An insert, an update or a delete. It points into the message.
struct row_change {
  relation_id table = 0;
  /// The old row, if it is deleted or its identity has changed, and then the new one, if there is one.
  std::vector<std::vector<field>> rows;
};
struct truncate {};
/// The origin of a transaction, or the name of a type.
struct remark {};

using message = std::variant<keepalive, begin, commit, relation, row_change, truncate, remark>;

} // namespace stream

/// Reads one message of the stream. Fails for one that is unknown or cut short.
result<stream::message> read_message(std::string_view bytes);

/// Returns a standby status update. The slot advances to `stored`. With `wants_reply`, a keepalive follows.
std::string status_update(log_position received, log_position stored, std::int64_t unix_ms, bool wants_reply);

/// Returns whether transactions that have committed are all visible in a snapshot, which is the text of
/// pg_current_snapshot(). Precondition: they and the snapshot are less than 2^31 transactions apart.
bool are_visible(const std::set<std::uint32_t>& transactions, std::string_view snapshot);

} // namespace troupe::follow
