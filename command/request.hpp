#pragma once

// Requests of gateways and clients to a node, and its answers. Both travel in batches and are matched by
// request ids that the client chooses.

#include "base/compiled_variant.hpp"
#include "base/entry.hpp"
#include "command/backup_status.hpp"
#include "command/command.hpp"
#include "command/node_report.hpp"
#include "command/outcome.hpp"
#include "command/query.hpp"
#include "command/replicas.hpp"
#include "command/search.hpp"
#include "command/watch.hpp"

#include <memory>

namespace troupe {

struct write_warnings; // command/write_warnings.hpp

/// Which vectors of a write have to fit. Otherwise a value is stored without its vector, and the result says
/// so. `of_clients`: those of all keys that take vectors from clients.
enum class checked_vectors : std::uint8_t { none, of_clients, all };

/// A write: an encoded command (command/codec.hpp). These bytes go into the log, unless `embed` adds vectors.
struct write_request {
  blob command;
  /// The asked node embeds the values before it proposes the write, so that semantic searches find them as
  /// soon as the write is answered.
  bool embed = false;
  /// What the asked node has found out about the values; null: nothing. Never encoded.
  std::shared_ptr<const write_warnings> warnings = {};
  checked_vectors checks = checked_vectors::none; ///< never encoded

  friend bool operator==(const write_request&, const write_request&) = default;
};

struct read_request {
  query body;
  consistency mode = consistency::linearizable;
  /// False: a revision that does not exist yet is answered at once, with query_outcome::future.
  bool wait_for_revision = true;

  friend bool operator==(const read_request&, const read_request&) = default;
};

/// Asks a node for its cluster_status.
struct status_request {
  friend bool operator==(const status_request&, const status_request&) = default;
};

/// Asks a node to write a snapshot of its state now and to compact its log.
struct snapshot_now_request {
  friend bool operator==(const snapshot_now_request&, const snapshot_now_request&) = default;
};

/// Asks for a leadership transfer to another voter. Any node may be asked.
struct transfer_request {
  node_id target; ///< empty: the voter with the longest log

  friend bool operator==(const transfer_request&, const transfer_request&) = default;
};

/// add: the node that waits with this id becomes a learner; for a member, its current addresses replace the
/// old ones. replace: the member with this id is removed, and the node that waits with this id is added in
/// its place.
enum class member_action : std::uint8_t { add = 0, promote = 1, remove = 2, replace = 3 };

constexpr std::string_view to_string(member_action action) {
  switch (action) {
  case member_action::add: return "add";
  case member_action::promote: return "promote";
  case member_action::remove: return "remove";
  case member_action::replace: return "replace";
  }
  return "unknown action";
}

/// Changes the members. Any node may be asked. Without effect if the members are as requested already.
struct member_request {
  member_action action = member_action::add;
  node_id id;
  std::string peer_address; ///< the waiting node must have this address; empty: any address

  friend bool operator==(const member_request&, const member_request&) = default;
};

/// Asks for a part of a snapshot file, which the caller stores as a backup. Answered at once by backup_part.
/// The first request has only the transfer's number, and learns what the snapshot has to cover.
struct backup_request {
  std::uint64_t transfer = 0; ///< chosen at random by the caller, for all requests that concern one file
  index_t covers;             ///< the last log entry that the snapshot has to contain; 0: not known yet
  std::uint64_t offset = 0;   ///< of the part in the file

  friend bool operator==(const backup_request&, const backup_request&) = default;
};

/// Renews leases: each gets its full length again, counted from the arrival of the request at the leader.
/// Answered with a query_result, whose `leases` are those that exist and were renewed.
struct renew_leases_request {
  std::vector<lease_id> ids; ///< at most limits::leases_at_once_max

  friend bool operator==(const renew_leases_request&, const renew_leases_request&) = default;
};

/// What a protocol within the node may add to a request. Never encoded.
struct local_options {
  /// A transaction that only reads is a stale read. Neither a watch nor a denial needs a leader.
  bool without_leader = false;
  /// With a range_query: asks for query_result::compacted_writes if this revision is compacted.
  revision_t resumes_from = {};
  /// For the pages of one range_query: while this object exists, the revision of the first page stays
  /// readable for the others.
  std::shared_ptr<const void> pages_of = {};
  /// Leases that the caller names but may not use do not count as absent: a read shows them, and a renewal is
  /// forbidden.
  bool sees_foreign_leases = false;

  friend bool operator==(const local_options&, const local_options&) = default;
};

struct request {
  std::uint64_t id = 0;              ///< chosen by the client, unique among its open requests
  std::uint32_t timeout_ms = 10'000; ///< counted from its arrival; the node then answers with a refusal
  compiled_variant<write_request, read_request, status_request, snapshot_now_request, search_request,
                   transfer_request, member_request, backup_request, renew_leases_request, watch_request,
                   access_request, collections_request, verify_request, key_hash_request, restore_notice,
                   flush_request>
      body;
  credentials from = {};
  local_options local = {};

  friend bool operator==(const request&, const request&) = default;
};

/// The reason why a request has no result.
enum class refusal_kind : std::uint8_t {
  no_leader = 0,        ///< certainly not applied
  overloaded = 1,       ///< certainly not applied; a limit on what is in flight was reached
  outcome_unknown = 2,  ///< a write that may or may not have been, or may yet be, applied
  timed_out = 3,        ///< a read that got no answer in time
  stopping = 4,         ///< certainly not applied; the node is shutting down or restarting a part
  invalid = 5,          ///< certainly not applied; the request itself is wrong
  disk_full = 6,        ///< certainly not applied; the node refuses writes until there is space
  not_possible = 7,     ///< certainly not done; the state of the cluster does not allow it
  memory_full = 8,      ///< certainly not applied; the memory alarm is on and the write may grow the state
  not_ready = 9,        ///< certainly not applied; this node cannot serve it now, but another may
  unauthenticated = 10, ///< certainly not applied; the request has no valid token
  forbidden = 11,       ///< certainly not applied; the roles of the user do not allow it
};

struct refusal {
  refusal_kind kind = refusal_kind::no_leader;
  std::uint32_t retry_after_ms = 0; ///< a hint; 0: none
  std::string detail;               ///< one sentence for the user
  bool blames_body = false;         ///< of an invalid HTTP request, and not its parameters. Never encoded
  /// It is forbidden by the connection_guard, whatever the user may do. Never encoded.
  bool blames_connection = false;

  friend bool operator==(const refusal&, const refusal&) = default;
};

/// command/access_advice.hpp has the texts for `detail`.
inline refusal refusal_by_guard(std::string_view detail) {
  return {.kind = refusal_kind::forbidden, .detail = std::string{detail}, .blames_connection = true};
}

enum class node_role : std::uint8_t { forming = 0, follower = 1, candidate = 2, leader = 3, learner = 4 };

enum class leader_state : std::uint8_t {
  known,
  awaited, ///< there is none, perhaps only during an election
  missing, ///< there has been none for longer than an election takes
};

struct member_status {
  node_id id;
  std::string peer_address;
  std::string http_address;
  node_role role = node_role::follower; ///< as this node sees it
  index_t match; ///< last entry known to be durable there; 0 if the asked node is not the leader
  /// Since its last message; -1: there was none, 0: the asked node itself, and nodes that are connected while
  /// the cluster forms.
  std::int64_t last_contact_ms = -1;
  bool voter = true;      ///< false: a learner, which counts for no majority
  bool keeps_up = false;  ///< for a leader: reachable and at most one election time-out behind the log's end
  bool disk_full = false; ///< as it last told the asked node
  std::string version = {};      ///< of its trouped; empty: not connected to the asked node
  feature_level known_level = 0; ///< the newest feature level that this version knows; 0: not connected
  /// Its disk lost acknowledged entries, as the asked node found as leader; it does not count for majorities.
  bool lost_log = false;
  std::optional<node_usage> usage = {}; ///< none: it has not reported in the last seconds
  /// As it last told the asked node. replica_state::agrees: no comparison has found a difference.
  replica_state replica = replica_state::agrees;
  std::optional<std::string> etcd_url = {}; ///< as in its last node_report; none: unknown. Never encoded
  bool read_replica = false;                ///< a learner on which the cluster does not depend

  friend bool operator==(const member_status&, const member_status&) = default;
};

struct cluster_status {
  cluster_id cluster; ///< none while forming
  node_id self;
  node_role role = node_role::forming;
  node_id leader; ///< empty: none known
  term_t term;
  index_t commit;
  index_t applied;
  index_t last;     ///< last log entry
  index_t first;    ///< first log entry that is kept
  index_t snapshot; ///< index of the newest snapshot
  revision_t revision;
  revision_t compacted;
  std::uint64_t keys = 0;
  std::uint64_t log_bytes = 0;
  std::uint64_t memory_bytes = 0; ///< logical bytes of the asked node (storage/state/state_machine.hpp)
  std::uint64_t memory_quota = 0; ///< of the asked node
  bool memory_alarm = false;      ///< the cluster refuses writes that may grow the state
  bool disk_full = false;         ///< of the asked node
  std::string version;            ///< of the asked node
  feature_level level = feature_level_first; ///< the current one
  bool level_held = false;                   ///< hold_feature_level is on
  /// While the cluster forms: the nodes of the cluster file. One whose id is not known yet has its address as
  /// id.
  std::vector<member_status> members;
  std::vector<member_status> waiting; ///< nodes that wait to be added and have reached the asked node
  search_status search;               ///< of the asked node
  std::string recovered; ///< how `troupe recover` or `restore` made its data folder; empty: they did not
  /// What the leader reported in the last seconds, if that is another node.
  std::optional<leader_view> by_leader = {};
  std::optional<backup_status> backup = {}; ///< none: there is no continuous backup
  std::int64_t compared_unix_ms = 0;        ///< the last comparison of the replicas; 0: none is known
  std::string address_problem = {}; ///< why other machines cannot reach the asked node; empty: they may
  std::uint64_t sealed_bytes = 0;   ///< the part of memory_bytes that nobody can read. Never encoded
  std::string model_problem = {}; ///< which voters name another model than the one in force. From level 31 on

  friend bool operator==(const cluster_status&, const cluster_status&) = default;
};

struct snapshot_result {
  index_t index;
  term_t term;
  std::uint64_t bytes = 0;

  friend bool operator==(const snapshot_result&, const snapshot_result&) = default;
};

/// The leader after a leadership transfer.
struct transfer_result {
  node_id leader;
  term_t term;

  friend bool operator==(const transfer_result&, const transfer_result&) = default;
};

/// The members after a committed change.
struct member_result {
  bool changed = false; ///< false: the members were as requested already
  index_t index;        ///< of the log entry with these members
  std::uint32_t voters = 0;
  std::uint32_t learners = 0;

  friend bool operator==(const member_result&, const member_result&) = default;
};

struct backup_part {
  /// For a request without `covers`: every write that was acknowledged before the request has at most this
  /// index. Otherwise as in the request.
  index_t covers;
  std::uint64_t file_bytes = 0; ///< 0: the node is still writing the snapshot; ask again
  std::string bytes;            ///< of the file, from the requested offset on

  friend bool operator==(const backup_part&, const backup_part&) = default;
};

struct answer {
  std::uint64_t id = 0;
  compiled_variant<command_result, query_result, cluster_status, snapshot_result, refusal, search_result,
                   transfer_result, member_result, backup_part, watch_result, access_listing,
                   collection_listing, comparison, key_hash>
      body;

  friend bool operator==(const answer&, const answer&) = default;
};

} // namespace troupe
