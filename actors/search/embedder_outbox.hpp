#pragma once

#include "actors/messages/embedder_messages.hpp"
#include "actors/messages/storage_messages.hpp"

#include <caf/duration.hpp>

#include <functional>
#include <string>

namespace troupe {

/// Sends the messages of the embedder's jobs, in the order of the calls. The embedder implements it. After an
/// ask(), one of its two functions is called on the embedder's thread, in a later turn, unless the actor
/// ends.
class embedder_outbox {
public:
  using failure_handler = std::function<void(const caf::error&)>;

  virtual ~embedder_outbox() = default;

  /// Sends a write of the embedder itself to the Raft actor. The answer comes back as an answer_batch.
  virtual void propose(request write) = 0;
  /// Sends the write of a client to the Raft actor, which answers `caller`.
  virtual void propose(request write, const answer_sink_actor& caller) = 0;
  /// Sends an answer to a client's write, without the Raft actor.
  virtual void send(const answer_sink_actor& caller, answer one) = 0;
  /// Sends the embedder a tick after `delay_ms`.
  virtual void send_later(std::int64_t delay_ms, tick due) = 0;

  /// Asks the storage actor.
  virtual void ask(pending_request asked, caf::duration timeout,
                   std::function<void(pending_values&)> answered, failure_handler failed) = 0;
  /// Asks a worker to embed texts.
  virtual void ask(const embed_worker_actor& worker, embed_texts asked, caf::duration timeout,
                   std::function<void(embedded_texts&)> answered, failure_handler failed) = 0;
  /// Returns the text of an error that a failure_handler has got.
  virtual std::string describe(const caf::error& why) const = 0;
};

} // namespace troupe
