#include "actors/search/indexer_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "actors/search/indexer_driver.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// Less than a second, so that each of the ticker's ticks brings a report.
constexpr std::int64_t report_period_ms = 900;

} // namespace

search_status indexer_driver::status() const {
  search_status s;
  s.text_on = options_.text.has_value();
  s.vectors_on = options_.vectors && embedding_.model.provider != embedding_provider::none;
  if (!memory_.is_short()) {
    s.ready = ready_;
    s.indexed_revision = progress().indexed;
    s.vector_revision = progress().vectors;
  }
  s.pending = unembedded_;
  s.failed = given_up_;
  s.model = embedding_.model.name;
  if (embedding_.model.provider == embedding_provider::client)
    s.client_dimension = embedding_.model.dimension;
  s.by_direction = embedding_.model.metric == vector_metric::cosine;
  if (engine_) {
    auto size = engine_->size();
    s.documents = size.documents;
    s.vectors = size.vectors;
  }
  return s;
}

void indexer_driver::report() {
  next_report_ms_ = now_ms_ + report_period_ms;
  auto s = status();
  const auto size = engine_ ? engine_->size() : search::engine::sizes{};
  publish_size(size);
  options_.report(s, size);
  self_->send(caf::actor_cast<raft_actor>(raft_), search_report{std::move(s)});
}

/// Saves the vector graph when there is no other work: searches wait while this thread writes the file.
void indexer_driver::save_if_due() {
  bool due = options_.files && ready_ && now_ms_ >= next_save_ms_ && unsaved_ >= options_.save_after_changes;
  if (!due || engine_->unlinked() != 0 || pending_searches_.size() != 0 || runner_.busy() ||
      !graph_settings(embedding_.model))
    return;
  next_save_ms_ = now_ms_ + options_.save_period_ms;
  adopting_ = false;
  engine_->drop_unadopted();
  const auto size = engine_->size();
  auto saved = make_room_for(options_.vector_file,
                             size.vector_bytes + size.vectors * embedding_.model.dimension * sizeof(float));
  if (saved) saved = engine_->save_vectors(*options_.files, options_.vector_file);
  has_vector_file_ = true; // an earlier one may have stayed
  // An error is not fatal: the graph can be rebuilt from the key space.
  if (!saved) return spdlog::warn("indexer: the vector graph was not saved: {}", saved.error().detail);
  unsaved_ = 0;
}

void indexer_driver::on_tick(const tick& t) {
  now_ms_ = std::max(now_ms_, t.steady_ms);
  if (!started_) start();
  if (rests_until_ms_ && now_ms_ >= *rests_until_ms_) pull_changes();
  answer_overdue();
  want_tick();
  kept_results_.expire(now_ms_);
  bool report_due = now_ms_ >= next_report_ms_;
  if ((report_due && !rests_until_ms_) || pending_searches_.size() != 0) ask_position();
  if (!report_due) return;
  tend_memory();
  report();
  save_if_due();
  tend_saved_text();
}

void indexer_driver::want_tick() {
  if (options_.own_tick_ms == 0 || pending_searches_.size() == 0 || time() < own_tick_due_ms_) return;
  own_tick_due_ms_ = time() + options_.own_tick_ms;
  self_->delayed_send(self_, std::chrono::milliseconds(options_.own_tick_ms), tick{own_tick_due_ms_});
}

indexer_actor::behavior_type indexer_behavior(indexer_pointer self, indexer_options options,
                                              storage_actor storage, embed_worker_actor worker,
                                              caf::strong_actor_ptr raft) {
  options.on_thread();
  self->state.driver = std::make_shared<indexer_driver>(self, std::move(options), std::move(storage),
                                                        std::move(worker), std::move(raft));
  auto* d = self->state.driver.get();
  self->set_exit_handler([d](caf::scheduled_actor* actor, caf::exit_msg& message) {
    if (message.reason == caf::exit_reason::user_shutdown) d->stop();
    caf::scheduled_actor::default_exit_handler(actor, message);
  });
  d->start();
  return {
      [=](search_batch& batch) {
        d->accept(batch);
        d->want_tick();
      },
      [=](merge_index) { d->merge(); },
      [=](const tick& t) { d->on_tick(t); },
  };
}

} // namespace troupe
