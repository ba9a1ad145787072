#pragma once

// The specifications of a node's actors: how to start each, in which order, on which thread, and how often it
// may be restarted.

#include "actors/client_endpoint_actor.hpp"
#include "actors/cluster/link_manager_actor.hpp"
#include "actors/cluster/peer_identity_actor.hpp"
#include "actors/cluster/peer_link_actor.hpp"
#include "actors/cluster/start_advice.hpp"
#include "actors/raft/raft_actor.hpp"
#include "actors/storage/value_reader_actor.hpp"
#include "actors/supervisor_actor.hpp"
#include "backup/object_format.hpp"
#include "config/config.hpp"
#include "net/frontend/event_loop.hpp"
#include "net/http/gateway.hpp"
#include "net/peers/middleman.hpp"
#include "node/admin_token.hpp"
#include "node/backup_metrics.hpp"
#include "node/liveness.hpp"
#include "node/memory_metrics.hpp"
#include "node/node_metrics.hpp"
#include "node/open_data.hpp"
#include "node/search_metrics.hpp"
#include "node/search_setup.hpp"

#include <caf/actor_system.hpp>

#include <array>
#include <atomic>
#include <memory>
#include <random>
#include <vector>

namespace prometheus {
class Registry;
}

namespace troupe {

struct model_actors {
  embed_worker_actor queries; ///< this and the next two: null unless the nodes run the model
  embed_worker_actor writes;
  embed_worker_actor background;
  embedder_actor embedder;
};

/// State shared by the start functions: the handles of the actors spawned so far, and the arguments for
/// spawning. Exists until the node has ended; used by the main thread before the supervisor starts and by the
/// supervisor afterwards.
struct node_parts {
  caf::actor_system* system = nullptr;
  const config::node_config* config = nullptr;
  opened_data data;
  incarnation_t incarnation;
  cluster_id fresh_cluster;
  std::mt19937_64 random;
  net::middleman_options middleman;
  std::shared_ptr<net::event_loop> loop;
  std::shared_ptr<net::http_gateway> gateway; ///< a part of `loop`
  std::shared_ptr<node_metrics> metrics;
  search_setup search;
  std::shared_ptr<search_metrics> searches;
  caf::actor_system* client_system = nullptr; ///< null: the node has no client port
  net::middleman_options client_middleman;
  std::optional<admin_token> new_admin; ///< for --admin-token-file
  std::optional<first_token> initial_token;
  std::shared_ptr<known_cluster> cluster;
  std::shared_ptr<node_memory> memory;
  std::shared_ptr<memory_metrics> memory_gauges;
  std::shared_ptr<backup_metrics> backup_gauges;
  std::optional<backup::archive_access> archive;             ///< none: there is no continuous backup
  std::shared_ptr<std::atomic<std::int64_t>> uploads_end_ms; ///< steady time; cancels requests to the archive
  std::shared_ptr<liveness> alive;
  std::shared_ptr<turn_times> turns;
  std::string address_problem; ///< as in cluster_status
  restart_commands restart = {};

  std::vector<value_reader> readers = {};
  raft_workers workers = {};
  raft_actor raft = {};
  dialer_actor dialer = {};
  peer_identity_actor peer_identity = {};
  link_manager_actor links = {};
  std::vector<model_actors> models = {}; ///< for each of search_setup::models
  indexer_actor indexer = {};
  std::array<watch_hub_actor, storage::watch_kinds> watches = {};
  side_worker_actor storage_worker = {}; ///< null if storage has a thread of its own
  side_worker_actor endpoint_worker = {};
  client_endpoint_actor endpoint = {};
  caf::actor ticker = {};
};

/// Specifications in dependency order: the supervisor starts the actors in this order and stops them in
/// reverse.
std::vector<child_spec> actor_specs(const std::shared_ptr<node_parts>& parts);

/// Limits that gateways and the client endpoint check before a command is proposed.
command_bounds bounds_of(const config::node_config& config);

} // namespace troupe
