#pragma once

// A whole node under the deterministic scheduler, with its own disk that can lose power, and links to other
// such nodes.

#include "actors/cluster/link_manager_actor.hpp"
#include "actors/cluster/peer_identity_actor.hpp"
#include "actors/raft/raft_actor.hpp"
#include "actors/search/embed_worker_actor.hpp"
#include "actors/search/embedder_actor.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/storage/log_reader_actor.hpp"
#include "actors/storage/snapshotter_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "actors/storage/wal_writer_actor.hpp"
#include "node/open_data.hpp"
#include "tests/actors/actor_samples.hpp"
#include "tests/actors/actor_stage.hpp"
#include "tests/actors/fake_model.hpp"
#include "tests/support/fault_file.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace troupe::test {

/// The network between the nodes. Messages in a direction that is cut are lost without an error.
struct wiring {
  std::map<std::string, raft_actor> rafts;
  std::map<std::string, peer_identity_actor> peer_identities;
  std::map<std::string, storage_id> storages;
  std::map<std::string, incarnation_t> processes;
  std::map<std::string, feature_level> known_levels;
  std::set<std::pair<std::string, std::string>> cut;
  /// Each first node has admitted the second, and so takes its consensus messages.
  std::set<std::pair<std::string, std::string>> admitted;
  /// How many more pieces of snapshots pass; all after them are lost.
  std::size_t pieces_left = SIZE_MAX;

  bool passes(const std::string& from, const std::string& to) const {
    return rafts.contains(to) && !cut.contains({from, to});
  }
};

inline std::string address_of(const std::string& name) {
  return name + ":7000";
}

struct wire_state {
  std::string name;
};

/// Stands for peer_link, middleman and the other node's peer_link.
inline peer_link_actor::behavior_type wire(peer_link_actor::stateful_pointer<wire_state> self,
                                           std::shared_ptr<wiring> w, std::string from, std::string to) {
  self->state.name = "peer_link to " + to;
  return {
      [](const link_hello&, const caf::strong_actor_ptr&) -> caf::result<link_hello, caf::strong_actor_ptr> {
        return caf::make_error(caf::sec::invalid_argument);
      },
      [](const link_frame&) {},
      [](const link_ack&) {},
      [=](const link_send& out) {
        if (!w->passes(from, to) || !w->admitted.contains({to, from})) return;
        auto messages =
            decode_peer_messages(encode_peer_messages(out.messages, out.level), w->known_levels[to]);
        ASSERT_TRUE(messages) << messages.error().detail;
        std::erase_if(*messages, [&](auto& m) {
          auto* r = std::get_if<raft::message>(&m);
          bool piece = r && std::holds_alternative<raft::install_snapshot>(*r);
          return piece && std::exchange(w->pieces_left, std::max<std::size_t>(w->pieces_left, 1) - 1) == 0;
        });
        self->send(w->rafts[to],
                   peer_input{node_id{from}, w->storages[from], std::move(*messages), w->processes[from]});
      },
      [=](const link_send_handshake& out) {
        if (w->passes(from, to))
          self->send(w->peer_identities[to], handshake_received{address_of(from), out.message});
      },
      [=](const link_identity& checked) {
        if (checked.peer)
          w->admitted.insert({from, to});
        else
          w->admitted.erase({from, to});
      },
      [](const tick&) {},
  };
}

class test_node {
public:
  test_node(stage& s, std::shared_ptr<wiring> w, std::string name, std::vector<std::string> names,
            std::uint64_t seed = 1)
      : disk(seed), supervisor(s), caller(s), s_(s), wiring_(std::move(w)), name_(std::move(name)),
        names_(std::move(names)), seed_(seed) {
    options.self = node_id{name_};
    http = name_ + ":8000";
    options.snapshots.keep_entries = 2;
    options.snapshots.heard_ticks_max = 40;
  }
  ~test_node() { kill(); }
  test_node(const test_node&) = delete;

  /// Returns false when the folder is refused; `refused` then holds the reason.
  bool start() {
    supervisor.clear();
    open_data_options o;
    o.folder = folder_path();
    o.self = node_id{name_};
    o.fresh_storage = storage_id{1, seed_ * 100 + folders_};
    o.segment_bytes = 16u << 10;
    o.reserve_bytes = reserve_bytes;
    o.known_level = options.build.known_level;
    auto opened = open_data(disk, o);
    if (auto* cannot = std::get_if<cannot_start>(&opened)) {
      refused = *cannot;
      return false;
    }
    spawn_all(std::get<opened_data>(opened));
    return true;
  }
  bool runs() const { return !actors_.empty(); }
  bool has(const caf::abstract_actor* actor) const {
    return std::any_of(actors_.begin(), actors_.end(), [&](auto& a) { return a.id() == actor->id(); });
  }

  /// Ends every actor at once, as kill -9 does. fault_file_system::crash() decides what the disk keeps.
  void kill() {
    wiring_->rafts.erase(name_);
    wiring_->peer_identities.erase(name_);
    for (auto& a : actors_)
      caf::anon_send_exit(a, caf::exit_reason::kill);
    actors_.clear();
    manager_ = nullptr;
    raft = nullptr;
    peer_identity_ = nullptr;
    indexer_ = nullptr;
    embedder_ = nullptr;
    peers_ = {};
    s_.run();
    folder_.reset();
  }

  void link(const std::string& to, bool up) {
    if (!runs()) return;
    // The link manager creates the link to an unknown node when its hello arrives.
    link_hello hello{peer_protocol_version, address_of(to), address_of(name_), 1, 1};
    if (up) supervisor.tell(manager_, hello, supervisor.pointer());
    s_.run();
    supervisor.tell(peer_identity_, link_state{address_of(to), up, 0, wiring_->processes[to]});
    s_.run();
  }
  /// One period of the ticker.
  void time_is(std::int64_t ms) {
    if (!runs()) return;
    supervisor.tell(raft, at_ms(ms));
    supervisor.tell(peers_.storage, at_ms(ms));
    if (indexer_) {
      supervisor.tell(indexer_, at_ms(ms));
      supervisor.tell(embedder_, at_ms(ms));
    }
    if (ms % 250 == 0) {
      supervisor.tell(peers_.wal, at_ms(ms));
      supervisor.tell(peer_identity_, at_ms(ms));
      supervisor.tell(manager_, at_ms(ms));
    }
  }

  /// Returns the id of the request, for answer_to().
  std::uint64_t ask(request r) {
    r.id = ++last_request_;
    request_batch batch;
    batch.requests.push_back(std::move(r));
    auto id = last_request_;
    caller.tell(raft, std::move(batch), caller.as<answer_sink_actor>());
    return id;
  }
  std::optional<answer> answer_to(std::uint64_t id) const {
    std::optional<answer> out;
    for (auto& b : caller.all<answer_batch>())
      for (auto& a : b.answers)
        if (a.id == id) {
          EXPECT_FALSE(out) << "answered twice";
          out = a;
        }
    return out;
  }
  cluster_status status() {
    auto id = ask({0, 1'000, status_request{}});
    s_.run();
    auto a = answer_to(id);
    return a ? std::get<cluster_status>(a->body) : cluster_status{};
  }
  bool leads() { return runs() && status().role == node_role::leader; }

  const std::string& name() const { return name_; }
  /// The first reason why an actor wanted the node to stop. It runs on until the test kills it.
  std::optional<fatal_failure> told_to_stop() const {
    auto all = supervisor.all<fatal_failure>();
    return all.empty() ? std::nullopt : std::optional{all.front()};
  }
  /// The node finds an empty folder at its next start. Precondition: it does not run.
  void replace_disk() { ++folders_; }

  /// What this node's index holds (search/engine/engine.hpp, digest). Precondition: it searches, and its
  /// index has begun.
  std::string index_digest() const {
    using indexer_base = indexer_actor::stateful_base<indexer_state>;
    auto* self = static_cast<indexer_base*>(caf::actor_cast<caf::abstract_actor*>(indexer_));
    return self->state.index()->digest();
  }

  fault_file_system disk;
  probe supervisor;
  probe caller;
  raft_options options;
  /// The model in this node's cluster file. Set: the node searches and embeds.
  std::optional<embedding_model> model;
  std::uint64_t reserve_bytes = 0; ///< of the disk; 0: none is held back
  std::size_t step_bytes = 1024;   ///< small, so that the index is updated in many portions
  std::optional<cannot_start> refused;
  bool join = false; ///< with an empty folder: waits to be added
  std::string http;  ///< the HTTP address that it states from its next start on
  raft_actor raft;

private:
  std::string folder_path() const { return folders_ ? "/data" + std::to_string(folders_) : "/data"; }
  template <class F, class... Ts>
  auto spawn(F f, Ts&&... xs) {
    auto handle = s_.system.spawn(f, std::forward<Ts>(xs)...);
    actors_.push_back(caf::actor_cast<caf::actor>(handle));
    return handle;
  }
  void spawn_all(opened_data& data) {
    auto boss = supervisor.as<supervisor_actor>();
    options.incarnation = incarnation_t{seed_ * 1'000 + ++lives_};
    options.seed = options.incarnation.value;
    options.join = join;
    storage_options so;
    so.incarnation = options.incarnation;
    so.supervisor = boss;
    auto facts = facts_of(*data.state);
    peers_.storage = spawn(storage_behavior, data.state, so);
    auto reader =
        std::make_shared<storage::log_reader>(disk, data.log->map(), storage::wal_options{}.record_bytes_max);
    peers_.log = spawn(log_reader_behavior, reader, boss);
    peers_.wal =
        spawn(wal_writer_behavior, std::make_shared<std::unique_ptr<storage::wal>>(std::move(data.log)),
              data.last_term, boss);
    peers_.snapshotter =
        spawn(snapshotter_behavior, static_cast<file_system*>(&disk), data.folder.snapshot_folder(),
              data.newest_snapshot, peers_.storage, boss, options.memory);
    auto snapshot_bytes = data.newest_snapshot ? data.newest_snapshot->bytes : 0;
    raft = spawn(raft_behavior, options, peers_,
                 raft_start{std::move(data.recovered), facts, data.identity.level, snapshot_bytes});
    peer_identity_options fo;
    fo.files = &disk;
    fo.data_folder = folder_path();
    fo.identity = data.identity;
    fo.record = data.record;
    fo.self = {node_id{name_}, data.identity.storage, address_of(name_), http, true};
    fo.join = join;
    fo.build = options.build;
    link_manager_options ko;
    for (auto& other : names_) {
      fo.addresses.push_back(address_of(other));
      if (other != name_) ko.addresses.insert(address_of(other));
    }
    ko.make = [this](const std::string& address) {
      return spawn(wire, wiring_, name_, address.substr(0, address.find(':')));
    };
    fo.fresh_cluster = cluster_id{9, seed_};
    peer_identity_ = spawn(peer_identity_behavior, fo, raft, boss);
    manager_ = spawn(link_manager_behavior, ko, peer_identity_);
    if (model) spawn_search();
    wiring_->rafts[name_] = raft;
    wiring_->processes[name_] = options.incarnation;
    wiring_->known_levels[name_] = options.build.known_level;
    std::erase_if(wiring_->admitted, [this](const auto& one) { return one.first == name_; });
    wiring_->peer_identities[name_] = peer_identity_;
    wiring_->storages[name_] = data.identity.storage;
    folder_.emplace(std::move(data.folder));
    s_.run();
  }

  void spawn_search() {
    embed_worker_options wo;
    wo.make = [dimension = model->dimension] { return fake_model::make(dimension); };
    embed_worker_actor front;
    embed_worker_actor back;
    if (model->nodes_make_vectors())
      front = spawn(embed_worker_behavior, wo), back = spawn(embed_worker_behavior, wo);
    embedder_options eo;
    eo.model = *model;
    eo.batch_values = 3;
    auto raft_pointer = caf::actor_cast<caf::strong_actor_ptr>(raft);
    embedder_ = spawn(embedder_behavior, eo, raft_pointer, peers_.storage, front, back);
    indexer_options io;
    io.model = *model;
    io.pull_changes = 16;
    io.step_bytes = step_bytes;
    io.seed = options.incarnation.value;
    indexer_ = spawn(indexer_behavior, io, peers_.storage, front, raft_pointer);
    supervisor.tell(raft, search_parts{indexer_, embedder_});
  }

  stage& s_;
  std::shared_ptr<wiring> wiring_;
  std::string name_;
  std::vector<std::string> names_;
  std::uint64_t seed_;
  std::uint64_t lives_ = 0;
  std::uint64_t folders_ = 0;
  std::uint64_t last_request_ = 0;
  raft_workers peers_;
  peer_identity_actor peer_identity_;
  indexer_actor indexer_;
  embedder_actor embedder_;
  link_manager_actor manager_;
  std::vector<caf::actor> actors_;
  std::optional<storage::data_folder> folder_;
};

} // namespace troupe::test
