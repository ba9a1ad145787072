#pragma once

// Gathers the answers of one turn by caller, so that each caller is sent one message.

#include "messages/requests.hpp"

#include <utility>
#include <vector>

namespace troupe {

/// The request certainly had no effect.
inline refusal overloaded() {
  return {refusal_kind::overloaded, 200, "too many requests are in flight; the request was not applied"};
}

/// Holds no more than the answers of one turn. A node has two or three callers, so a linear search is faster
/// than a map.
class answer_collector {
public:
  void add(const answer_sink_actor& caller, answer a) {
    for (auto& [known, batch] : batches_)
      if (known == caller) return batch.answers.push_back(std::move(a));
    batches_.emplace_back(caller, answer_batch{}).second.answers.push_back(std::move(a));
  }
  void refuse(const answer_sink_actor& caller, std::uint64_t id, refusal why) {
    add(caller, answer{id, std::move(why)});
  }

  /// Sends everything by `sender->send(caller, batch)`. The collector is empty afterwards.
  template <class Sender>
  void flush(Sender* sender) {
    for (auto& [caller, batch] : batches_)
      sender->send(caller, std::move(batch));
    batches_.clear();
  }

private:
  std::vector<std::pair<answer_sink_actor, answer_batch>> batches_;
};

} // namespace troupe
