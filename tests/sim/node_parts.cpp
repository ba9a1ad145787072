// The actors of a node, and the taps through which the observer reads the messages between them.

#include "actors/backup/uploader_actor.hpp"
#include "actors/search/embed_worker_actor.hpp"
#include "actors/side_worker_actor.hpp"
#include "actors/storage/log_reader_actor.hpp"
#include "actors/storage/snapshotter_actor.hpp"
#include "actors/storage/wal_writer_actor.hpp"
#include "tests/actors/fake_model.hpp"
#include "tests/sim/sim_node.hpp"

#include <algorithm>
#include <utility>

namespace troupe::simulation {

namespace {

/// Stands for this node's peer_link. A hello means that the network has connected it, and an acknowledgement
/// that the connection is gone; the real actor detects both by itself.
peer_link_actor::behavior_type wire(peer_link_actor::pointer self, network* wires, unsigned from, unsigned to,
                                    std::uint64_t generation, std::string address,
                                    peer_identity_actor peer_identity) {
  self->attach_functor([=] { wires->closed(from, to, generation); });
  return {
      [=](const link_hello& hello,
          const caf::strong_actor_ptr&) -> caf::result<link_hello, caf::strong_actor_ptr> {
        self->send(peer_identity,
                   link_state{address, true, hello.connection, incarnation_t{hello.incarnation}});
        return {hello, caf::actor_cast<caf::strong_actor_ptr>(self)};
      },
      [](const link_frame&) {},
      [=](const link_ack&) {
        self->send(peer_identity, link_state{address, false});
      },
      [=](const link_send& out) { wires->send(from, to, generation, out); },
      [=](const link_send_handshake& out) { wires->send_handshake(from, to, generation, out); },
      [=](const link_identity& who) { wires->identified(from, to, generation, who); },
      [](const tick&) {},
  };
}

template <class T>
const T* as(const caf::type_erased_tuple& message) {
  return message.size() > 0 && message.match_element<T>(0) ? &message.get_as<T>(0) : nullptr;
}

} // namespace

std::vector<child_spec> node::children(const std::shared_ptr<opened_data>& data) {
  std::vector<child_spec> out;
  add_cores(out, data);
  add_links(out);
  if (plan_.model) add_search(out);
  for (const auto kind : {storage::watch_kind::plain, storage::watch_kind::filtered})
    add_watch_hub(out, kind);
  if (archives()) add_uploader(out, *data);
  out.push_back({"client_endpoint", [this](const supervisor_actor&) {
                   parts_->endpoint =
                       spawn(part::endpoint, client_endpoint_behavior, plan_.endpoint, parts_->raft);
                   caf::anon_send(parts_->endpoint, links_ready{{}, parts_->manager});
                   return caf::actor_cast<caf::actor>(parts_->endpoint);
                 }});
  return out;
}

void node::add_cores(std::vector<child_spec>& out, const std::shared_ptr<opened_data>& data) {
  auto incarnation = incarnation_t{(number_ + 1) * 1'000 + generation_};
  auto p = parts_;
  auto facts = facts_of(*data->state);
  out.push_back({"storage", [=, this](const supervisor_actor& boss) {
                   auto o = plan_.storage;
                   o.incarnation = incarnation;
                   o.supervisor = boss;
                   o.values = data->values;
                   if (plan_.has_side_worker) o.side_worker = spawn(part::storage, side_worker_behavior);
                   if (o.values)
                     o.readers.push_back(
                         {spawn(part::log_reader, value_reader_behavior, std::make_shared<node_memory>())});
                   p->storage = p->workers.storage =
                       spawn(part::storage, storage_behavior, std::exchange(data->state, nullptr), o);
                   return caf::actor_cast<caf::actor>(p->storage);
                 }});
  out.push_back({"log_reader", [=, this](const supervisor_actor& boss) {
                   auto reader = std::make_shared<storage::log_reader>(
                       disk, data->log->map(), storage::wal_options{}.record_bytes_max);
                   p->workers.log = spawn(part::log_reader, log_reader_behavior, reader, boss);
                   return caf::actor_cast<caf::actor>(p->workers.log);
                 }});
  out.push_back({"wal_writer", [=, this](const supervisor_actor& boss) {
                   auto log = std::make_shared<std::unique_ptr<storage::wal>>(std::move(data->log));
                   p->wal = p->workers.wal =
                       spawn(part::wal_writer, wal_writer_behavior, log, data->last_term, boss);
                   return caf::actor_cast<caf::actor>(p->wal);
                 }});
  out.push_back({"snapshotter", [=, this](const supervisor_actor& boss) {
                   p->workers.snapshotter =
                       spawn(part::snapshotter, snapshotter_behavior, static_cast<file_system*>(&disk),
                             folder_->snapshot_folder(), data->newest_snapshot, p->storage, boss, p->memory);
                   return caf::actor_cast<caf::actor>(p->workers.snapshotter);
                 }});
  out.push_back({"raft", [=, this](const supervisor_actor&) {
                   auto o = plan_.raft;
                   o.self = id_;
                   o.memory = p->memory;
                   o.incarnation = incarnation;
                   o.seed = around_.random.next();
                   o.lease_clock_us = [this] { return local_ms() * 1'000; };
                   auto snapshot_bytes = data->newest_snapshot ? data->newest_snapshot->bytes : 0;
                   raft_start start{std::move(data->recovered), facts, data->identity.level, snapshot_bytes};
                   start.snapshot_is_sparse = data->newest_snapshot && data->newest_snapshot->is_sparse;
                   start.replica = data->replica;
                   p->raft = spawn(part::raft, raft_behavior, o, watched(p->workers), std::move(start));
                   return caf::actor_cast<caf::actor>(p->raft);
                 }});
  out.push_back({"peer_identity", [=, this](const supervisor_actor& boss) {
                   peer_identity_options o;
                   o.files = &disk;
                   o.data_folder = folder();
                   o.join = joins_;
                   o.identity = data->identity;
                   o.record = data->record;
                   o.rebuilt = !data->recoveries.empty();
                   o.self = {id_, data->identity.storage, address_of(name()), name() + ":8000", true};
                   o.addresses = known_addresses();
                   o.fresh_cluster = cluster_id{9, number_ + 1};
                   o.build = plan_.raft.build;
                   p->peer_identity = spawn(part::peer_identity, peer_identity_behavior, o, p->raft, boss);
                   return caf::actor_cast<caf::actor>(p->peer_identity);
                 }});
}

/// The actors that raft sends work to, each behind a tap that shows the messages to the observer.
raft_workers node::watched(const raft_workers& real) {
  auto& stage = around_.actors;
  raft_workers out;
  auto raft = [this] { return parts_ ? caf::actor_cast<caf::actor>(parts_->raft) : caf::actor{}; };
  auto answers = stage.tap_later(raft, [this](const caf::type_erased_tuple& m) {
    if (auto* notice = as<persisted_notice>(m)) around_.check.durable(name(), *notice);
    if (auto* done = as<log_reset_done>(m)) around_.check.durable(name(), *done);
    if (auto* c = as<log_health>(m); c && c->disk_full != disk_full_) {
      disk_full_ = c->disk_full;
      around_.reached(disk_full_ ? "log refuses writes: the disk is full"
                                 : "log goes on: the disk has space");
    }
  });
  auto to_wal = [this](const caf::type_erased_tuple& m) {
    if (auto* batch = as<raft::persist_batch>(m)) {
      around_.check.persisting(name(), *batch);
      if (batch->truncate_from) around_.reached("suffix truncated");
    } else if (auto* reset = as<log_reset>(m)) {
      around_.check.resetting(name(), *reset);
      around_.reached("snapshot installed");
      around_.archive.snapshot_installed(reset->meta.index);
      if (receiving_again_) around_.reached("snapshot installed across a change of leader");
      receiving_in_ = {};
    } else if (as<log_compaction>(m)) {
      around_.reached("log compacted behind a snapshot");
    } else if (as<seal_segment>(m)) {
      around_.reached("bit rot found while running");
    }
  };
  out.wal = stage.tap(real.wal, to_wal, answers);
  out.storage = stage.tap(real.storage, [this](const caf::type_erased_tuple& m) {
    if (auto* batch = as<apply_batch>(m)) {
      around_.check.applying(name(), batch->entries);
      if (archives()) around_.archive.committed(batch->entries);
      handed_ = batch->entries.back().index;
      if (auto wrong = around_.keys.committed(batch->entries, around_.time.now()))
        around_.check.violated(*wrong);
    }
    if (auto* reads = as<query_batch>(m); reads && reads->index)
      around_.reached(leads()             ? "linearizable read at the leader"
                      : is_read_replica() ? "linearizable read at a read replica"
                                          : "linearizable read at a follower");
    if (auto* reads = as<query_batch>(m);
        reads && !reads->index && machine() && machine()->applied() < commit_at_start_)
      around_.check.violated("a stale read: " + name() + " answers before it has replayed its log");
  });
  out.log = stage.tap(real.log, [this](const caf::type_erased_tuple& m) {
    if (auto* load = as<raft::load_request>(m))
      around_.reached(load->follower ? "entries read from disk for a follower"
                                     : "entries read from disk to be applied");
  });
  out.snapshotter = stage.tap(real.snapshotter, [this](const caf::type_erased_tuple& m) {
    auto* chunk = as<raft::incoming_chunk>(m);
    if (!chunk) return;
    if (chunk->offset != 0) return around_.reached("snapshot chunk after the first");
    // The next leader begins again.
    auto term = status().term;
    receiving_again_ = receiving_in_ && receiving_in_ != term;
    receiving_in_ = term;
  });
  return out;
}

std::vector<std::string> node::known_addresses() const {
  std::vector<std::string> out;
  for (auto& other : plan_.founders)
    if (other != id_.name) out.push_back(address_of(other));
  out.push_back(address_of(name()));
  std::sort(out.begin(), out.end());
  return out;
}

void node::add_links(std::vector<child_spec>& out) {
  out.push_back(
      {"links", [this](const supervisor_actor&) {
         link_manager_options o;
         for (auto& address : known_addresses())
           if (address != address_of(name())) o.addresses.insert(address);
         o.make = [this, p = parts_.get()](const std::string& address) {
           auto other =
               std::find(plan_.names.begin(), plan_.names.end(), address.substr(0, address.find(':')));
           if (other == plan_.names.end() || *other == name()) return peer_link_actor{};
           auto to = static_cast<unsigned>(other - plan_.names.begin());
           auto link =
               spawn(part::link, wire, &around_.wires, number_, to, generation_, address, p->peer_identity);
           p->links[address] = link;
           return link;
         };
         parts_->manager = spawn(part::link, link_manager_behavior, std::move(o), parts_->peer_identity);
         return caf::actor_cast<caf::actor>(parts_->manager);
       }});
}

void node::add_search(std::vector<child_spec>& out) {
  auto p = parts_;
  auto worker = [&](const char* title, embed_worker_actor parts::*which) {
    out.push_back({title,
                   [=, this](const supervisor_actor&) {
                     embed_worker_options o;
                     o.make = [dimension = plan_.model->dimension] {
                       return test::fake_model::make(dimension);
                     };
                     p.get()->*which = spawn(part::worker, embed_worker_behavior, o);
                     return caf::actor_cast<caf::actor>(p.get()->*which);
                   },
                   restarts_of_parts,
                   [p] {
                     caf::anon_send_exit(p->embedder, caf::exit_reason::kill);
                     caf::anon_send_exit(p->indexer, caf::exit_reason::kill);
                   }});
  };
  worker("embed_worker queries", &parts::queries);
  worker("embed_worker values", &parts::values);
  auto announce = [p] { caf::anon_send(p->raft, search_parts{p->indexer, p->embedder}); };
  auto raft = [p] { return caf::actor_cast<caf::strong_actor_ptr>(p->raft); };
  out.push_back({"embedder",
                 [=, this](const supervisor_actor&) {
                   embedder_options o;
                   o.model = *plan_.model;
                   o.batch_values = 3;
                   p->embedder =
                       spawn(part::embedder, embedder_behavior, o, raft(), p->storage, p->queries, p->values);
                   return caf::actor_cast<caf::actor>(p->embedder);
                 },
                 restarts_of_parts,
                 [=, this] {
                   around_.reached("embedder started again");
                   announce();
                 }});
  out.push_back({"indexer",
                 [=, this](const supervisor_actor&) {
                   auto o = plan_.indexer;
                   o.model = *plan_.model;
                   o.seed = generation_ * 100 + number_;
                   // The other nodes hand all searches to workers.
                   if (number_ % 2 == 1) o.turns.light = 50'000;
                   p->indexer = spawn(part::indexer, indexer_behavior, o, p->storage, p->queries, raft());
                   announce();
                   return caf::actor_cast<caf::actor>(p->indexer);
                 },
                 restarts_of_parts,
                 [=, this] {
                   around_.reached("indexer started again");
                   announce();
                 }});
}

void node::add_uploader(std::vector<child_spec>& out, const opened_data& data) {
  out.push_back(
      {"uploader", [this, log = data.log->map()](const supervisor_actor&) {
         auto core = std::make_shared<backup::uploader>(
             around_.archive.open((number_ + 1) * 1'000 + generation_),
             backup::upload_options{archive_observer::every_ms, archive_observer::keep_ms},
             std::make_shared<storage::log_reader>(disk, log, storage::wal_options{}.record_bytes_max), disk,
             folder_->snapshot_folder(), parts_->memory->values);
         const auto uploader = spawn(part::uploader, uploader_behavior, std::move(core));
         caf::anon_send(parts_->raft, uploader_ready{uploader});
         return caf::actor_cast<caf::actor>(uploader);
       }});
}

void node::add_watch_hub(std::vector<child_spec>& out, storage::watch_kind kind) {
  auto p = parts_;
  out.push_back({kind == storage::watch_kind::plain ? "watch_hub" : "filter_hub",
                 [=, this](const supervisor_actor&) {
                   watch_hub_options o;
                   o.pull_bytes = 2 * 1024;
                   o.limits.recent_bytes_max = 16 * 1024;
                   o.limits.step_bytes = 2 * 1024;
                   o.kind = kind;
                   auto& hub = p->watches.at(number_of(kind));
                   hub = spawn(part::watch_hub, watch_hub_behavior, o, p->storage);
                   caf::anon_send(p->raft, watch_hub_ready{hub, kind});
                   return caf::actor_cast<caf::actor>(hub);
                 },
                 restarts_of_parts, [this] { around_.reached("watch hub started again"); }});
}

} // namespace troupe::simulation
