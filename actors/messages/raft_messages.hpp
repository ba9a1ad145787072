#pragma once

// The Raft actor: replicates commands with the consensus core (raft/fsm.hpp) and answers the requests of this
// node's callers. Local only.

#include "actors/messages/embedder_messages.hpp"
#include "actors/messages/indexer_messages.hpp"
#include "actors/messages/log_reader_messages.hpp"
#include "actors/messages/peer_link_messages.hpp"
#include "actors/messages/snapshotter_messages.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/messages/uploader_messages.hpp"
#include "actors/messages/wal_writer_messages.hpp"
#include "actors/messages/watch_hub_messages.hpp"
#include "messages/local_message.hpp"
#include "messages/requests.hpp"
#include "messages/tick.hpp"

#include <caf/typed_actor.hpp>

#include <string>
#include <vector>

namespace troupe {

/// The cluster has formed, now or in an earlier run.
struct cluster_formed {
  membership members;
  bool joined = false; ///< this node was added to it: its log begins empty, and the leader fills it
  member self = {};    ///< this node, with its present addresses
};

/// There is no cluster yet: how far the nodes of the cluster file have met.
struct cluster_forming {
  std::vector<member_status> nodes; ///< all of them; without a last contact: missing
  std::string missing;              ///< the names and addresses of those; empty: none
  std::string problem;              ///< what else prevents a cluster; one sentence, or empty
  /// Not empty: this node has given up forming a cluster and waits to be added to one. Says what to do.
  std::string waits = {};

  friend bool operator==(const cluster_forming&, const cluster_forming&) = default;
};

/// Which version of trouped a node runs.
struct build_info {
  feature_level known_level = feature_level_newest;
  std::string version;                       ///< for people
  feature_level floor = feature_level_floor; ///< Only that of this node is known.
};

/// The link to a node of this cluster is up, and the node's identity was checked; or the link is down.
struct peer_state {
  node_id peer;
  peer_link_actor link;
  bool up = false;
  member identity = {};       ///< when up: the id, folder and addresses that the node states
  build_info build = {};      ///< when up
  incarnation_t process = {}; ///< when up: what is known of an earlier process does not hold for this one
};

/// A node that waits to be added to the cluster is connected, or no longer is.
struct joiner_state {
  member node;
  bool connected = false;
};

/// Messages from another node of this cluster whose identity was checked.
struct peer_input {
  node_id from;
  storage_id storage; ///< of its folder: its votes count only if the newest membership names this folder
  std::vector<peer_message> messages;
  incarnation_t process = {}; ///< that sent them: a response of an earlier process does not count
};

/// The node is about to stop (clean_stop.hpp). Answered with ready_to_stop.
struct prepare_stop {
  supervisor_actor supervisor;
};

/// Process the output of the consensus core. The Raft actor sends this to itself, so that the events that are
/// already in its mailbox share one output.
struct process_ready {};

/// The actors that search and embed on this node. Sent when they have been spawned, and again when one was
/// replaced.
struct search_parts {
  indexer_actor indexer;
  embedder_actor embedder;
  std::vector<embedder_actor> named_embedders = {};
};

using raft_actor = caf::typed_actor<
    // from gateways, the client endpoint and the embedder; answers go to the sink
    caf::reacts_to<request_batch, answer_sink_actor>,
    // from the supervisor
    caf::reacts_to<search_parts>, caf::reacts_to<watch_hub_ready>, caf::reacts_to<prepare_stop>,
    caf::reacts_to<uploader_ready>, caf::reacts_to<end_backup>,
    // from the indexer
    caf::reacts_to<search_report>, caf::reacts_to<index_congestion>,
    // from the peer identity actor, once
    caf::reacts_to<cluster_formed>,
    // from the peer identity actor
    caf::reacts_to<cluster_forming>, caf::reacts_to<peer_state>, caf::reacts_to<joiner_state>,
    // from the links
    caf::reacts_to<peer_input>,
    // from the WAL writer
    caf::reacts_to<persisted_notice>, caf::reacts_to<log_reset_done>, caf::reacts_to<log_health>,
    // from the log reader
    caf::reacts_to<entries_loaded>, caf::reacts_to<log_damaged>,
    // from the storage actor
    caf::reacts_to<applied_notice>, caf::reacts_to<state_hashed>,
    // from the uploader
    caf::reacts_to<upload_progress>,
    // from the snapshotter
    caf::reacts_to<snapshot_report>, caf::reacts_to<snapshot_piece>, caf::reacts_to<chunk_stored>,
    caf::reacts_to<snapshot_received>, caf::reacts_to<snapshot_damaged>,
    // from itself
    caf::reacts_to<process_ready>,
    // from the ticker
    caf::reacts_to<tick>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::cluster_formed)
TROUPE_LOCAL_MESSAGE(troupe::cluster_forming)
TROUPE_LOCAL_MESSAGE(troupe::peer_state)
TROUPE_LOCAL_MESSAGE(troupe::joiner_state)
TROUPE_LOCAL_MESSAGE(troupe::peer_input)
TROUPE_LOCAL_MESSAGE(troupe::search_parts)
TROUPE_LOCAL_MESSAGE(troupe::prepare_stop)
TROUPE_LOCAL_MESSAGE(troupe::process_ready)
