#include "actors/storage/snapshotter_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "actors/storage/snapshot_checking.hpp"
#include "actors/storage/snapshot_receiving.hpp"
#include "actors/storage/snapshot_sending.hpp"
#include "actors/storage/snapshot_writing.hpp"
#include "actors/storage/value_upkeep.hpp"
#include "base/one_of.hpp"
#include "storage/folder/divergence_file.hpp"
#include "storage/log/segment.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

/// Holds the jobs of the snapshotter, and sends their messages.
class snapshotter_parts final : snapshotter_outbox {
public:
  snapshotter_parts(snapshotter_pointer self, file_system& files, std::string directory,
                    std::optional<storage::snapshot_info> newest, storage_actor storage,
                    supervisor_actor supervisor, std::shared_ptr<node_memory> memory)
      : ctx{files, std::move(directory), std::move(memory), *this}, kept{ctx, open, std::move(newest)},
        self_(self), storage_(std::move(storage)), supervisor_(std::move(supervisor)) {}

  /// Takes the sender of the current message for the Raft actor, which starts later than this one.
  snapshotter_parts& asked_by_raft() {
    raft_ = self_->current_sender();
    return *this;
  }

  snapshotter_context ctx;
  open_snapshots open;
  kept_snapshots kept;
  snapshot_writing writing{ctx, kept};
  snapshot_sending sending{ctx, kept, open};
  snapshot_receiving receiving{ctx, kept};
  snapshot_checking checking{ctx, kept, open};
  value_upkeep values{ctx};

private:
  void send(snapshotter_output message) override {
    std::visit([this](auto& one) { this->route(std::move(one)); }, message);
  }
  void send(const answer_sink_actor& caller, answer one) override {
    answer_batch batch;
    batch.answers.push_back(std::move(one));
    self_->send(caller, std::move(batch));
  }

  template <
      one_of<snapshot_report, snapshot_piece, chunk_stored, snapshot_received, snapshot_damaged> Message>
  void route(Message m) {
    self_->send(caf::actor_cast<raft_actor>(raft_), std::move(m));
  }
  void route(fatal_failure m) { self_->send(supervisor_, std::move(m)); }
  void route(close_read_view m) { self_->send(storage_, m); }
  void route(open_read_view_request m) {
    self_->request(storage_, storage_timeout, m)
        .then([this](const read_view_opened& opened) { writing.view_opened(opened); },
              [this](caf::error& e) { writing.storage_failed(self_->system().render(e)); });
  }
  void route(read_view_pull m) {
    self_->request(storage_, storage_timeout, m)
        .then([this](read_view_chunk& chunk) { writing.chunk_arrived(chunk); },
              [this](caf::error& e) { writing.storage_failed(self_->system().render(e)); });
  }
  void route(state_release m) {
    self_->request(storage_, storage_timeout, std::move(m))
        .then([this](state_released) { receiving.state_was_released(); },
              [this](caf::error& e) {
                ctx.fail_stop({errc::io_error, "storage did not respond: " + self_->system().render(e)});
              });
  }
  void route(state_install m) {
    self_->request(storage_, storage_timeout, std::move(m))
        .then([this](const storage_facts& facts) { receiving.state_was_installed(facts); },
              [this](caf::error& e) {
                ctx.fail_stop({errc::io_error, "storage did not install: " + self_->system().render(e)});
              });
  }

  snapshotter_pointer self_;
  storage_actor storage_;
  supervisor_actor supervisor_;
  caf::strong_actor_ptr raft_;
};

namespace {

void verify_some(snapshotter_parts& parts, std::size_t bytes) {
  if (parts.ctx.memory->values) {
    parts.sending.close_unused();
    parts.values.verify_next(bytes);
  }
  parts.checking.verify_next(bytes);
}

void record(const snapshotter_context& ctx, replica_state state) {
  const auto done = storage::write_divergence(ctx.files, storage::folder_above(ctx.directory), state);
  if (done) return;
  if (is_disk_in_doubt(done.error())) return ctx.fail_stop(done.error());
  spdlog::error("verify: a restart will forget the result: {}", done.error().detail);
}

} // namespace

snapshotter_actor::behavior_type snapshotter_behavior(snapshotter_pointer self, file_system* files,
                                                      std::string folder,
                                                      std::optional<storage::snapshot_info> newest,
                                                      storage_actor storage, supervisor_actor supervisor,
                                                      std::shared_ptr<node_memory> memory) {
  self->state.parts =
      std::make_shared<snapshotter_parts>(self, *files, std::move(folder), std::move(newest),
                                          std::move(storage), std::move(supervisor), std::move(memory));
  auto& parts = *self->state.parts;
  return {
      [&parts](const snapshot_trigger& t) { parts.asked_by_raft().writing.begin(t); },
      [&parts](const raft::snapshot_request& r) { parts.asked_by_raft().sending.send_piece(r); },
      [&parts](const raft::incoming_chunk& chunk) { parts.asked_by_raft().receiving.store(chunk); },
      [&parts](const backup_read& r) { parts.asked_by_raft().sending.read_backup(r); },
      [&parts](const verify_snapshot_part& part) { verify_some(parts.asked_by_raft(), part.bytes); },
      [&parts](const tend_values& now) { parts.asked_by_raft().values.tend(now.disk_full); },
      [&parts](const close_silent& now) { parts.open.backups.close_silent(now.now_ms); },
      [&parts](const record_divergence& now) { record(parts.ctx, now.state); },
  };
}

} // namespace troupe
