#include "actors/raft/raft_actor.hpp"

#include "actors/raft/raft_driver.hpp"
#include "base/one_of.hpp"

#include <array>
#include <utility>

namespace troupe {

namespace {

/// The handler of a message that can lead to an answer or give the core something to do.
template <class Message>
auto turn_for(raft_driver* driver) {
  return [driver](Message m) {
    driver->handle(m);
    driver->finish_turn();
  };
}

/// Sends each message of the driver to the actor that its type determines.
class caf_outbox final : public raft_outbox {
public:
  caf_outbox(raft_pointer self, raft_workers peers) : self_(self), peers_(std::move(peers)) {}

  void send(node_message message) override {
    std::visit([this](auto& body) { deliver(std::move(body)); }, message);
  }
  void send(const connected_peer& to, link_send messages) override {
    self_->send(to.link, std::move(messages));
  }
  void send(const answer_sink_actor& caller, answer_batch answers) override {
    self_->send(caller, std::move(answers));
  }

  raft_driver* driver = nullptr; ///< receives the responses
  search_parts search;
  std::array<watch_hub_actor, storage::watch_kinds> watches;
  uploader_actor uploader;
  peer_identity_actor peer_identity; ///< null until the cluster has formed
  supervisor_actor supervisor;

private:
  template <
      one_of<raft::persist_batch, log_compaction, log_reset, release_log_reserve, log_committed, seal_segment>
          T>
  void deliver(T&& m) {
    self_->send(peers_.wal, std::move(m));
  }
  template <one_of<raft::load_request, verify_log_part> T>
  void deliver(T&& m) {
    self_->send(peers_.log, std::forward<T>(m));
  }
  template <one_of<apply_batch, query_batch, hash_state, hash_keys> T>
  void deliver(T&& m) {
    self_->send(peers_.storage, std::move(m));
  }
  template <one_of<snapshot_trigger, raft::snapshot_request, raft::incoming_chunk, backup_read, close_silent,
                   verify_snapshot_part, record_divergence, tend_values>
                T>
  void deliver(T&& m) {
    self_->send(peers_.snapshotter, std::move(m));
  }
  template <one_of<backup::upload_order, stop_uploading> T>
  void deliver(T&& m) {
    self_->send(uploader, std::forward<T>(m));
  }
  void deliver(search_batch&& m) { self_->send(search.indexer, std::move(m)); }
  /// Each hub gets the watches of its kind, and both get a batch without any.
  void deliver(watch_batch&& m) {
    auto all = std::exchange(m.watches, {});
    std::array batches{m, m};
    for (auto& w : all)
      batches.at(number_of(kind_of(w))).watches.push_back(std::move(w));
    for (std::size_t kind = 0; kind < batches.size(); ++kind)
      if (all.empty() || !batches.at(kind).watches.empty())
        self_->send(watches.at(kind), std::move(batches.at(kind)));
  }
  void deliver(leadership&& m) {
    self_->send(search.embedder, m);
    for (const auto& one : search.named_embedders)
      self_->send(one, m);
  }
  void deliver(embedded_write&& m) { self_->send(search.embedder, embed_writes{{m.request}}, m.caller); }
  template <one_of<members_known, log_lost> T>
  void deliver(T&& m) {
    self_->send(peer_identity, std::move(m));
  }
  void deliver(ready_to_stop&& m) { self_->send(supervisor, m); }
  void deliver(process_ready&& m) { self_->send(self_, m); }

  void deliver(facts_request&& m) {
    self_->request(peers_.storage, caf::infinite, m).then(turn_for<const storage_facts&>(driver));
  }
  void deliver(leases_request&& m) {
    self_->request(peers_.storage, caf::infinite, m).then(turn_for<const all_leases&>(driver));
  }
  void deliver(work_request&& m) {
    self_->request(peers_.storage, caf::infinite, std::move(m)).then(turn_for<const work_estimates&>(driver));
  }
  void deliver(log_started&& m) {
    self_->request(peer_identity, caf::infinite, m).then(turn_for<log_started>(driver));
  }
  void deliver(level_in_force&& m) {
    self_->request(peer_identity, caf::infinite, m).then(turn_for<const level_in_force&>(driver));
  }

  raft_pointer self_;
  raft_workers peers_;
};

} // namespace

raft_actor::behavior_type raft_behavior(raft_pointer self, raft_options options, raft_workers peers,
                                        raft_start start) {
  auto outbox = std::make_shared<caf_outbox>(self, std::move(peers));
  self->state.out = outbox;
  self->state.driver = std::make_shared<raft_driver>(std::move(options), *outbox, std::move(start));
  auto* out = outbox.get();
  auto* d = self->state.driver.get();
  out->driver = d;
  // CAF tries the handlers in turn, so the frequent ones come first.
  return {
      [=](request_batch& batch, const answer_sink_actor& caller) {
        d->accept_requests(batch, caller);
        d->finish_turn();
      },
      turn_for<peer_input&>(d),
      turn_for<const persisted_notice&>(d),
      turn_for<applied_notice&>(d),
      [=](process_ready) { d->process_ready(); },
      turn_for<const tick&>(d),
      [=](const search_parts& parts) {
        out->search = parts;
        d->handle(parts);
        d->finish_turn();
      },
      [=](const watch_hub_ready& hub) { out->watches.at(number_of(hub.kind)) = hub.hub; },
      turn_for<index_congestion&>(d),
      [=](const uploader_ready& ready) {
        out->uploader = ready.uploader;
        d->handle(ready);
      },
      [=](end_backup end) { d->handle(end); },
      [=](const upload_progress& progress) { d->handle(progress); },
      turn_for<const state_hashed&>(d),
      [=](const prepare_stop& p) {
        out->supervisor = p.supervisor;
        d->handle(p);
        d->finish_turn();
      },
      [=](const search_report& r) { d->handle(r); },
      [=](const cluster_formed& f) {
        out->peer_identity = caf::actor_cast<peer_identity_actor>(self->current_sender());
        d->handle(f);
        d->finish_turn();
      },
      [=](cluster_forming& f) { d->handle(f); },
      turn_for<const peer_state&>(d),
      turn_for<const joiner_state&>(d),
      turn_for<const log_reset_done&>(d),
      turn_for<const log_health&>(d),
      turn_for<entries_loaded&>(d),
      turn_for<const snapshot_report&>(d),
      [=](snapshot_damaged found) { d->handle(found); },
      [=](const log_damaged& found) { d->handle(found); },
      turn_for<snapshot_piece&>(d),
      turn_for<const chunk_stored&>(d),
      turn_for<const snapshot_received&>(d),
  };
}

} // namespace troupe
