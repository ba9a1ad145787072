#include "actors/search/embedder_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "actors/search/background_embedding.hpp"
#include "actors/search/write_embedding.hpp"

#include <chrono>
#include <utility>

namespace troupe {

/// Holds the jobs of the embedder, and sends their messages.
class embedder_parts final : embedder_outbox {
public:
  embedder_parts(embedder_pointer self, embedder_options with, caf::strong_actor_ptr raft,
                 storage_actor storage, embed_worker_actor background)
      : options(std::move(with)), values{options, *this, std::move(background)}, self_(self),
        raft_(std::move(raft)), storage_(std::move(storage)) {}

  const embedder_options options;
  background_embedding values;
  write_embedding writes{options, *this};

private:
  void propose(request write) override { propose(std::move(write), answer_sink_actor{self_}); }
  void propose(request write, const answer_sink_actor& caller) override {
    request_batch batch;
    batch.requests.push_back(std::move(write));
    self_->send(caf::actor_cast<raft_actor>(raft_), std::move(batch), caller);
  }
  void send(const answer_sink_actor& caller, answer one) override {
    answer_batch batch;
    batch.answers.push_back(std::move(one));
    self_->send(caller, std::move(batch));
  }
  void send_later(std::int64_t delay_ms, tick due) override {
    self_->delayed_send(self_, std::chrono::milliseconds(delay_ms), due);
  }
  void ask(pending_request asked, caf::duration timeout, std::function<void(pending_values&)> answered,
           failure_handler failed) override {
    self_->request(storage_, timeout, std::move(asked)).then(std::move(answered), std::move(failed));
  }
  void ask(const embed_worker_actor& worker, embed_texts asked, caf::duration timeout,
           std::function<void(embedded_texts&)> answered, failure_handler failed) override {
    self_->request(worker, timeout, std::move(asked)).then(std::move(answered), std::move(failed));
  }
  std::string describe(const caf::error& why) const override { return self_->system().render(why); }

  embedder_pointer self_;
  caf::strong_actor_ptr raft_;
  storage_actor storage_;
};

embedder_actor::behavior_type embedder_behavior(embedder_pointer self, embedder_options options,
                                                caf::strong_actor_ptr raft, storage_actor storage,
                                                embed_worker_actor foreground,
                                                embed_worker_actor background) {
  if (foreground) options.write_workers.push_back({options.model, std::move(foreground)});
  self->state.parts = std::make_shared<embedder_parts>(self, std::move(options), std::move(raft),
                                                       std::move(storage), std::move(background));
  auto& parts = *self->state.parts;
  return {
      [&parts](const answer_batch& batch) {
        for (const auto& a : batch.answers)
          parts.values.answered(a);
      },
      [&parts](embed_writes& batch, const answer_sink_actor& sink) {
        parts.writes.embed_and_write(batch, sink);
      },
      [&parts](const leadership& l) { parts.values.set_leadership(l); },
      [&parts](const tick& t) {
        parts.writes.time_passed(t.steady_ms);
        parts.values.time_passed(t.steady_ms);
      },
  };
}

} // namespace troupe
