#include "actors/search/indexer_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "actors/search/search_dispatcher.hpp"
#include "actors/unreadable_value.hpp"

namespace troupe {

namespace {

/// Less than a second, so that each of the ticker's ticks brings a report.
constexpr std::int64_t report_period_ms = 900;

} // namespace

class indexer_parts {
public:
  indexer_parts(indexer_pointer self, indexer_options options, storage_actor storage,
                embed_worker_actor worker, caf::strong_actor_ptr raft)
      : context(self, std::move(options)), saved(context),
        follower(context, saved, storage, [this] { on_advance(); }),
        dispatcher(context, follower, std::move(storage), std::move(worker)), raft_(std::move(raft)) {
    context.on_congestion = [this](key_ranges keys) {
      context.self()->send(caf::actor_cast<raft_actor>(raft_), index_congestion{std::move(keys)});
    };
  }

  void on_tick(const tick& t) {
    context.note_time(t.steady_ms);
    dispatcher.on_tick();
    follower.on_tick(dispatcher.searches_wait());
    if (context.now_ms() < next_report_ms_) return;
    follower.tend();
    dispatcher.trim_caches();
    report();
    context.worker().when_idle([this] {
      if (context.progress.ready) saved.tend(dispatcher.searches_wait());
    });
  }

  indexer_context context;
  saved_indexes saved;
  index_follower follower;
  search_dispatcher dispatcher;

private:
  void on_advance() {
    if (reported_ != std::pair{context.progress.ready, follower.embedding().id}) report();
    dispatcher.run_ready();
  }

  void report() {
    next_report_ms_ = context.now_ms() + report_period_ms;
    reported_ = {context.progress.ready, follower.embedding().id};
    context.worker().when_idle([this] { send_report(); });
  }

  void send_report() {
    const auto size = context.size();
    auto status = follower.status();
    status.documents = size.documents;
    status.vectors = size.vectors;
    status.vectors_waiting = size.vectors_waiting;
    follower.publish(size);
    context.options().report(status, size);
    context.self()->send(caf::actor_cast<raft_actor>(raft_), search_report{std::move(status)});
  }

  caf::strong_actor_ptr raft_;
  std::int64_t next_report_ms_ = 0;
  std::pair<bool, model_id> reported_; ///< whether it was ready, and with which model
};

const search::catalog* indexer_state::index() const {
  return parts ? &parts->context.index() : nullptr;
}

indexer_actor::behavior_type indexer_behavior(indexer_pointer self, indexer_options options,
                                              storage_actor storage, embed_worker_actor worker,
                                              caf::strong_actor_ptr raft) {
  options.on_thread();
  stop_at_unreadable_value(*self, options.supervisor);
  self->state.parts = std::make_shared<indexer_parts>(self, std::move(options), std::move(storage),
                                                      std::move(worker), std::move(raft));
  auto* p = self->state.parts.get();
  self->set_exit_handler([p](caf::scheduled_actor* actor, caf::exit_msg& message) {
    if (message.reason != caf::exit_reason::user_shutdown)
      return caf::scheduled_actor::default_exit_handler(actor, message);
    p->context.gate().close();
    p->context.run_gate();
    p->context.worker().when_idle(
        [p, actor] { p->saved.stop([actor] { actor->quit(caf::exit_reason::user_shutdown); }); });
  });
  p->follower.start();
  return {
      [=](search_batch& batch) { p->dispatcher.accept(batch); },
      [=](merge_index) { p->context.take_steps(); },
      [=](turn_request& asked) {
        p->context.gate().next_turn(
            asked.reader, [answer = std::move(asked.answer)](bool goes_on) { answer->set_value(goes_on); },
            std::move(asked.parts));
        p->context.run_gate();
      },
      [=](const tick& t) { p->on_tick(t); },
  };
}

} // namespace troupe
