#pragma once

// One node of a history: its disk, its clock, and the actors that the supervisor starts, composed as in
// node/actor_specs.cpp, with links that end at the simulated network.

#include "actors/client_endpoint_actor.hpp"
#include "actors/cluster/link_manager_actor.hpp"
#include "actors/cluster/peer_identity_actor.hpp"
#include "actors/raft/raft_actor.hpp"
#include "actors/search/embedder_actor.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "actors/supervisor_actor.hpp"
#include "actors/watch/watch_hub_actor.hpp"
#include "node/open_data.hpp"
#include "node/recover.hpp"
#include "search/engine/catalog.hpp"
#include "tests/sim/surroundings.hpp"
#include "tests/support/fault_file.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::simulation {

/// How often the supervisor restarts the indexer and similar actors, as in node/actor_specs.cpp.
inline constexpr unsigned restarts_of_parts = 3;

/// The peer address of a node.
inline std::string address_of(const std::string& name) {
  return name + ":7000";
}

/// The feature level that the earlier version knows, and the floor of both versions. It is so low that every
/// apply rule that changed since is mixed.
inline constexpr feature_level version_before = levels::eviction;

struct node_plan {
  std::string name;
  std::vector<std::string> names;    ///< of all nodes of the history
  std::vector<std::string> founders; ///< the nodes that form the cluster
  bool is_read_replica = false;
  std::uint64_t reserve_bytes = 0;
  raft_options raft; ///< without self, incarnation and seed
  storage_options storage;
  bool has_side_worker = false;
  indexer_options indexer; ///< without model and seed
  client_endpoint_options endpoint;
  std::optional<embedding_model> model; ///< none: the node does not search
  std::uint64_t segment_bytes = 16u << 10;
  std::int64_t clock_permille = 1'000; ///< speed of its clock
  std::int64_t sync_ms_max = 2;        ///< how long a sync takes at most
};

class node {
public:
  node(surroundings& around, node_plan plan) : node(around, std::move(plan), around.random.next()) {}
  ~node();
  node(const node&) = delete;

  /// The name of its address. Equal to its id, except for a copied folder.
  const std::string& name() const { return plan_.name; }
  const node_id& id() const { return id_; }
  unsigned number() const { return number_; }
  bool runs() const { return running_; }
  bool paused() const { return around_.actors.is_paused(number_); }
  bool answers() const { return runs() && !paused(); }
  std::uint64_t generation() const { return generation_; }

  /// False: the node refuses to start; refused() has the reason.
  bool start();
  const std::optional<cannot_start>& refused() const { return refused_; }
  /// Ends every actor at once; `mode` decides what the disk keeps.
  void kill(crash_mode mode);
  /// Like SIGTERM: the node ends after a while.
  void stop();
  void pause(bool paused) { around_.actors.pause(number_, paused); }
  /// From now on every turn of its actors takes up to this long.
  void slow_down(std::int64_t ms) { slow_ms_ = ms; }
  /// Returned once: how the node ended by itself.
  struct ending {
    exit_code code;
    std::string why;
  };
  std::optional<ending> take_ending() { return std::exchange(ending_, std::nullopt); }

  /// Takes effect at the next start.
  void configure(const raft::settings& core) { plan_.raft.core = core; }

  /// Gives the node an empty disk; at its next start it waits to be added. Precondition: it does not run.
  void replace_disk();
  /// Gives the node a copy of the present disk of `original`, so that it has the same identity. Precondition:
  /// it does not run.
  void copy_disk(node& original);
  /// Gives the node an empty disk with a folder restored from this snapshot file; it begins a cluster of its
  /// own. Precondition: it does not run.
  result<recovered_folder> restore(const std::string& file, const std::string& content);
  bool is_read_replica() const { return plan_.is_read_replica; }
  bool joins() const { return joins_; }
  std::string folder() const { return folders_ == 0 ? "/data" : "/data" + std::to_string(folders_); }

  /// From its next start on the node runs a version that knows feature levels up to this one.
  void install(feature_level known) { plan_.raft.build.known_level = known; }
  feature_level knows() const { return plan_.raft.build.known_level; }

  void step_clock(std::int64_t ms) { ahead_ms_ += ms; }
  std::int64_t clock_permille() const { return plan_.clock_permille; }
  /// Kills an actor that the supervisor restarts. False: the node has none, or it has been restarted as often
  /// as the supervisor allows.
  bool kill_part(part what);

  // Requests from outside. Precondition: the node runs.
  void ask(const caf::actor& from, request_batch batch);
  void ask_endpoint(const caf::actor& from, std::string payload);

  // Inspection. Precondition: the node runs.
  cluster_status status() const;
  bool leads() const;
  /// Null: the node does not run, or is about to end.
  const storage::state_machine* machine() const;
  /// Null: the node has no index yet.
  const search::catalog* index() const;

  /// The bytes of a complete snapshot, from a file of either kind.
  result<std::string> backup_of(const std::string& snapshot);

  fault_file_system disk;
  dice value_dice; ///< decides where the values are, and when they are evicted
  /// Its disk has a fault that may make the node stop or refuse to start.
  bool disk_damaged = false;
  /// Its removal was requested: the node may end because of that.
  bool removal_asked = false;

private:
  node(surroundings& around, node_plan plan, std::uint64_t disk_seed);

  struct parts {
    std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
    raft_workers workers;  ///< as raft sees them: behind taps
    storage_actor storage; ///< the actor itself
    wal_writer_actor wal;
    raft_actor raft;
    peer_identity_actor peer_identity;
    indexer_actor indexer;
    std::array<watch_hub_actor, storage::watch_kinds> watches;
    embedder_actor embedder;
    embed_worker_actor queries;
    embed_worker_actor values;
    client_endpoint_actor endpoint;
    link_manager_actor manager;
    std::map<std::string, peer_link_actor> links; ///< by peer address, the newest
  };

  std::vector<child_spec> children(const std::shared_ptr<opened_data>& data);
  void add_cores(std::vector<child_spec>& out, const std::shared_ptr<opened_data>& data);
  void add_search(std::vector<child_spec>& out);
  void add_watch_hub(std::vector<child_spec>& out, storage::watch_kind kind);
  void add_uploader(std::vector<child_spec>& out, const opened_data& data);
  bool archives() const { return !plan_.raft.backup.target.empty(); }
  raft_workers watched(const raft_workers& real);
  void add_links(std::vector<child_spec>& out);
  std::vector<std::string> known_addresses() const;
  void link_changed(unsigned peer, bool up, std::uint64_t connection, std::uint64_t generation);
  template <class F, class... Ts>
  auto spawn(part what, F f, Ts&&... xs) {
    auto handle = around_.actors.spawn(number_, what, f, std::forward<Ts>(xs)...);
    owned_.push_back(caf::actor_cast<caf::actor>(handle));
    return handle;
  }
  void turn_ended(stage::player& p);
  void watch_raft();
  void watch_state();
  void watch_stop();
  void check_known_commit(const raft::recovered* found);
  void tick();
  void schedule_tick();
  std::int64_t local_ms() const;

  friend class cluster;

  surroundings& around_;
  node_plan plan_;
  node_id id_;
  unsigned number_;
  bool running_ = false;
  std::uint64_t generation_ = 0;
  std::optional<cannot_start> refused_;
  std::optional<ending> ending_;
  caf::actor supervisor_;
  std::vector<caf::actor> owned_;
  std::shared_ptr<parts> parts_;
  std::optional<storage::data_folder> folder_;

  std::int64_t ahead_ms_ = 0; ///< the sum of its clock's jumps
  std::uint64_t folders_ = 0;
  std::uint64_t replica_starts_ = 0;
  bool joins_ = false; ///< waits to be added, because its folder is empty
  std::uint64_t ticks_ = 0;
  std::int64_t slow_ms_ = 0;
  unsigned parts_killed_ = 0;
  std::uint64_t syncs_seen_ = 0;
  index_t applied_seen_;
  index_t commit_at_start_;      ///< what it knew from its disk
  index_t handed_;               ///< the last entry that was sent to be applied
  index_t applied_at_stop_;      ///< 0 unless the last process stopped with a working disk
  term_t receiving_in_;          ///< the term of the leader whose snapshot is arriving; 0: none is
  bool receiving_again_ = false; ///< another leader had begun to send a snapshot
  term_t led_term_;
  index_t commit_seen_;
  bool disk_full_ = false;
};

} // namespace troupe::simulation
