#pragma once

// An actor around an embedding model: receives texts and answers with their vectors. It blocks while the
// model runs, so it has a thread of its own. Or it has helpers run the model, each with a thread and a model
// of its own, so that one request does not wait for another.

#include "actors/messages/embedder_messages.hpp"
#include "actors/search/model_runner.hpp"

#include <caf/all.hpp>

#include <atomic>
#include <deque>
#include <memory>
#include <vector>

namespace troupe {

struct embed_worker_state {
  static inline const char* name = "embed_worker";

  embed_worker_state() = default;
  embed_worker_state(const embed_worker_state&) = delete;
  embed_worker_state& operator=(const embed_worker_state&) = delete;
  ~embed_worker_state() { *stopping = true; }

  embed_worker_options options;
  std::shared_ptr<std::atomic<bool>> stopping = std::make_shared<std::atomic<bool>>(false);
  std::unique_ptr<model_runner> runner; ///< unless there are helpers
  std::int64_t retry_ms = 0;            ///< earliest next try after an outage
  std::int64_t wanted_ms = 0;           ///< the time that the provider has named for it
  std::string outage;
  std::int64_t repeat_warning_ms = 0;

  struct recent_query {
    std::string text;
    embedding_attempt attempt;
    std::int64_t expiry_ms = 0;
  };
  std::deque<recent_query> recent; ///< oldest first

  struct job {
    embed_texts asked;
    caf::typed_response_promise<embedded_texts> answer;
  };
  std::deque<job> jobs; ///< that wait for a helper; the senders bound those that are not late
  std::vector<embed_worker_actor> idle;
  std::size_t helpers = 0;
};
using embed_worker_pointer = embed_worker_actor::stateful_pointer<embed_worker_state>;

embed_worker_actor::behavior_type embed_worker_behavior(embed_worker_pointer self,
                                                        embed_worker_options options);

} // namespace troupe
