#pragma once

// Answers the requests of an embed worker with a model.

#include "actors/messages/embedder_messages.hpp"
#include "search/model/embedder.hpp"

#include <atomic>
#include <functional>
#include <memory>

namespace troupe {

struct embed_worker_options {
  /// Creates the model, on the thread that runs it, when the first text arrives. An error counts as an
  /// outage, and the first text after `retry_after_ms` tries again.
  std::function<result<std::unique_ptr<search::embedder>>()> make;
  /// Is called once on each thread that runs the model, before anything else, to set its priority.
  std::function<void()> on_thread = [] {};
  /// Returns the node's steady clock in milliseconds. If it is null, deadlines and retry_after_ms are
  /// ignored.
  std::function<std::int64_t()> now_ms = {};
  /// Returns the CPU time of the calling thread, in milliseconds. If it or `now_ms` is null, the worker never
  /// asks for a rest.
  std::function<std::int64_t()> worked_ms = {};
  /// After an outage, texts are answered as unavailable for this long without trying the model.
  std::int64_t retry_after_ms = 1'000;
  /// The most helpers, which are threads that each run the model. One is started when all others are busy. 0:
  /// the worker runs the model itself.
  std::size_t helpers_max = 0;
  /// A helper that had no text for so long frees its model, and makes it again when needed. 0: it does not.
  std::int64_t helper_idle_ms = 0;
  /// The most answers to queries that are kept, each for `recent_ms`, so that further pages cost no request.
  /// Only the vectors of a single text without mistyped words are kept. Needs `now_ms`.
  std::size_t recent_queries_max = 0;
  std::int64_t recent_ms = 600'000;
};

/// Runs a model on the calling thread.
class model_runner {
public:
  /// Another thread may set `stopping`, which must not be null, to end a wait of the model.
  model_runner(embed_worker_options options, std::shared_ptr<const std::atomic<bool>> stopping)
      : options_(std::move(options)), stopping_(std::move(stopping)) {}

  /// Embeds the texts, and returns one attempt for each, in order. Makes the model if there is none; if that
  /// fails, all texts are unavailable. First corrects, in the first text of `asked`, those mistyped words
  /// that have the first letter of their correction and at least two more pieces of the model's vocabulary,
  /// and lists them in the answer. The answer asks for a rest if the thread had to wait for the processor.
  embedded_texts embed(embed_texts& asked);
  /// Frees the model. The next embed() makes it again.
  void free_model() { model_.reset(); }

private:
  embed_worker_options options_;
  std::shared_ptr<const std::atomic<bool>> stopping_;
  bool prepared_ = false; ///< on_thread() has been called
  std::unique_ptr<search::embedder> model_;
};

/// Returns an answer that reports the outage `why`, and each of `count` texts as unavailable.
embedded_texts all_unavailable(std::size_t count, const std::string& why);

} // namespace troupe
