#include "actors/raft/raft_actor.hpp"

#include "actors/raft/raft_driver.hpp"
#include "base/one_of.hpp"

#include <utility>

namespace troupe {

namespace {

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
  watch_hub_actor watches;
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
                   verify_snapshot_part, record_divergence>
                T>
  void deliver(T&& m) {
    self_->send(peers_.snapshotter, std::move(m));
  }
  template <one_of<backup::upload_order, stop_uploading> T>
  void deliver(T&& m) {
    self_->send(uploader, std::forward<T>(m));
  }
  void deliver(search_batch&& m) { self_->send(search.indexer, std::move(m)); }
  void deliver(watch_batch&& m) { self_->send(watches, std::move(m)); }
  void deliver(leadership&& m) { self_->send(search.embedder, m); }
  void deliver(embedded_write&& m) { self_->send(search.embedder, embed_writes{{m.request}}, m.caller); }
  template <one_of<members_known, log_lost> T>
  void deliver(T&& m) {
    self_->send(peer_identity, std::move(m));
  }
  void deliver(ready_to_stop&& m) { self_->send(supervisor, m); }
  void deliver(process_ready&& m) { self_->send(self_, m); }

  void deliver(facts_request&& m) {
    self_->request(peers_.storage, caf::infinite, m).then([this](const storage_facts& now) {
      driver->memory.facts_received(now);
      driver->finish_turn();
    });
  }
  void deliver(leases_request&& m) {
    self_->request(peers_.storage, caf::infinite, m).then([this](const all_leases& known) {
      driver->expiry.leases_known(known.leases);
      driver->finish_turn();
    });
  }
  void deliver(log_started&& m) {
    self_->request(peer_identity, caf::infinite, m).then([this](log_started) {
      driver->start.first_entry_recorded();
      driver->finish_turn();
    });
  }
  void deliver(level_in_force&& m) {
    self_->request(peer_identity, caf::infinite, m).then([this](const level_in_force& now) {
      driver->upgrade.recorded(now.level);
      driver->finish_turn();
    });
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
  // finish_turn() follows every event that can lead to an answer or give the core something to do.
  // CAF tries the handlers in turn, so the frequent ones come first.
  return {
      [=](request_batch& batch, const answer_sink_actor& caller) {
        d->accept_requests(batch, caller);
        d->finish_turn();
      },
      [=](peer_input& in) {
        d->received(in);
        d->finish_turn();
      },
      [=](const persisted_notice& p) {
        d->persisted(p);
        d->finish_turn();
      },
      [=](applied_notice& notice) {
        d->applied(notice);
        d->finish_turn();
      },
      [=](process_ready) {
        d->process_ready();
        d->stop.advance();
      },
      [=](const tick& t) {
        d->time_passed(t.steady_ms);
        d->finish_turn();
      },
      [=](const search_parts& parts) {
        out->search = parts;
        d->search.set_available(static_cast<bool>(parts.indexer), static_cast<bool>(parts.embedder));
        d->finish_turn();
      },
      [=](const watch_hub_ready& hub) { out->watches = hub.hub; },
      [=](const uploader_ready& ready) {
        out->uploader = ready.uploader;
        d->backups.uploader_started();
      },
      [=](const upload_progress& progress) { d->backups.uploader_reported(progress); },
      [=](const state_hashed& own) {
        d->replicas.hashed(own);
        d->finish_turn();
      },
      [=](const prepare_stop& p) {
        out->supervisor = p.supervisor;
        d->committed.stopping();
        d->stop.begin();
        d->finish_turn();
      },
      [=](const search_report& r) { d->search.reported(r.status); },
      [=](const cluster_formed& f) {
        out->peer_identity = caf::actor_cast<peer_identity_actor>(self->current_sender());
        d->start.formed(f);
        d->finish_turn();
      },
      [=](cluster_forming& f) { d->ctx.forming = std::move(f); },
      [=](const peer_state& p) {
        d->peer_changed(p);
        d->finish_turn();
      },
      [=](const joiner_state& j) {
        d->ctx.peers.joiner_changed(j);
        d->members.advance();
        d->finish_turn();
      },
      [=](const log_reset_done& r) {
        d->snapshots.log_was_reset(r);
        d->finish_turn();
      },
      [=](const log_health& now) {
        d->disk.log_changed(now);
        d->finish_turn();
      },
      [=](entries_loaded& l) {
        if (l.found)
          d->ctx.core->loaded(l.request, std::move(l.entries));
        else
          d->ctx.core->load_failed(l.request);
        d->finish_turn();
      },
      [=](const snapshot_report& r) {
        d->snapshots.reported(r);
        d->finish_turn();
      },
      [=](snapshot_damaged) { d->snapshots.replace_newest(); },
      [=](const log_damaged& found) { d->snapshots.replace_log(found); },
      [=](snapshot_piece& p) {
        // Without a snapshot that may be sent, do not answer the core, which repeats the request.
        if (p.ok && d->ctx.replica != replica_state::quarantined)
          d->ctx.core->snapshot_chunk(p.request, p.meta, p.total_size, std::move(p.bytes), p.done);
        d->finish_turn();
      },
      [=](const chunk_stored& c) {
        if (c.ok)
          d->ctx.core->chunk_stored(c.meta, c.end);
        else
          d->ctx.core->snapshot_rejected(c.meta);
        d->finish_turn();
      },
      [=](const snapshot_received& r) {
        d->snapshots.received(r);
        d->memory.state_replaced();
        d->finish_turn();
      },
  };
}

} // namespace troupe
