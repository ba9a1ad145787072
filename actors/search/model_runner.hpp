#pragma once

// Answers the requests of an embed worker with a model.

#include "actors/messages/embedder_messages.hpp"
#include "search/model/embedder.hpp"

#include <atomic>
#include <functional>
#include <memory>

namespace troupe {

struct embed_worker_options {
  /// Creates the model, on the thread that runs it, when the first text arrives. On an error the text is
  /// answered as unavailable, and the next text tries again.
  std::function<result<std::unique_ptr<search::embedder>>()> make;
  /// Called once on each thread that runs the model, before anything else, to set its priority.
  std::function<void()> on_thread = [] {};
  /// The node's steady clock in milliseconds; null: deadlines and retry_after_ms are ignored.
  std::function<std::int64_t()> now_ms = {};
  /// How long the worker's thread has worked, in milliseconds; null: it never has to rest.
  std::function<std::int64_t()> worked_ms = {};
  /// After an outage, texts are answered as unavailable for this long without trying the model.
  std::int64_t retry_after_ms = 1'000;
  /// The most helpers, which are started when all others are busy. 0: the worker runs the model itself.
  std::size_t helpers_max = 0;
  /// A helper that had no text for so long frees its model, and makes it again when needed. 0: it does not.
  std::int64_t helper_idle_ms = 0;
  /// So many answers to queries are kept for `recent_ms`, so that further pages cost no request. Needs
  /// now_ms.
  std::size_t recent_queries_max = 0;
  std::int64_t recent_ms = 600'000;
};

/// Runs a model on the calling thread.
class model_runner {
public:
  /// `stopping` ends a wait of the model from another thread.
  model_runner(embed_worker_options options, std::shared_ptr<const std::atomic<bool>> stopping)
      : options_(std::move(options)), stopping_(std::move(stopping)) {}

  embedded_texts embed(embed_texts& asked);
  void free_model() { model_.reset(); }

private:
  embed_worker_options options_;
  std::shared_ptr<const std::atomic<bool>> stopping_;
  bool prepared_ = false;
  std::unique_ptr<search::embedder> model_;
};

/// An answer that has no vector for any of `count` texts.
embedded_texts all_unavailable(std::size_t count, const std::string& why);

} // namespace troupe
