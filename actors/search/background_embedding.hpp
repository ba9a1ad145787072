#pragma once

// On the leader, proposes one configured model, and embeds the committed values that wait for its vectors:
// oldest first, one batch at a time, proposed through the log as stored embeddings. The list of these values
// is replicated state, so a new leader continues where the old one stopped.

#include "actors/search/embedder_outbox.hpp"
#include "actors/search/embedding_pace.hpp"
#include "actors/search/model_keeper.hpp"
#include "actors/search/suspect_values.hpp"
#include "actors/search/unstored_embeddings.hpp"
#include "command/command.hpp"

#include <vector>

namespace troupe {

/// Belongs to the embedder.
class background_embedding {
public:
  /// `worker` is null unless this node makes the vectors of the options' model. The references must outlive
  /// this object.
  background_embedding(const embedder_options& options, embedder_outbox& out, embed_worker_actor worker)
      : options_(options), out_(out), worker_(std::move(worker)) {}

  /// If the leadership has changed, drops the work in progress, and begins a batch if this node leads now.
  void set_leadership(const leadership& now);
  /// Advances the steady time, and begins a batch if one is due.
  void time_passed(std::int64_t now_ms);
  /// Takes the Raft actor's answer to the open proposal, and ignores any other. If it was applied, the next
  /// batch begins. Otherwise it pauses, and keeps the embeddings for another proposal unless they are
  /// invalid.
  void answered(const answer& a);

private:
  struct open_batch;
  struct batch_share;

  // The steps of a batch, in their order.

  /// Proposes the embeddings that are not stored yet, or else asks the storage actor for waiting values. Does
  /// nothing unless this node leads and no batch is open. During a pause it only calls await_tick().
  void next_batch();
  /// Compares the models, and proposes the configured one if it has to replace the cluster's. If they agree,
  /// chooses the batch among the waiting values and embeds it. Ends the batch instead if another model stays,
  /// if writes go first, or if there is no value or no worker.
  void on_pending(pending_values& p);
  /// Proposes the configured model if it embeds a text, and pauses otherwise.
  void try_model();
  /// Divides the texts of a batch among parallel requests. Each goes to the one with the fewest bytes so far.
  /// Values without a text to embed are in no request, and no request is empty.
  std::vector<batch_share> shares_of(const std::vector<key_value>& values) const;
  /// Sends the texts of the values to the worker, and calls on_embedded() after the last answer, or at once
  /// if there is no text. If a request fails, drops the whole batch and pauses.
  void embed(std::vector<key_value> values);
  /// Takes the worker's answer for the values at these `places` of the batch. After an outage the next batch
  /// waits for a pause. The last answer of the batch leads to on_embedded().
  void on_share_embedded(open_batch& batch, const std::vector<std::size_t>& places, embedded_texts& made);
  /// Proposes the outcomes of a batch: vectors, that a value has nothing to embed, or that it is_given_up().
  /// The other values are tried again later. Ends the batch if there is nothing to propose. `attempts` has
  /// one element for each value. `outage`: a worker has reported one. `seconds` is the time that embedding
  /// took, for embedder_options::report.
  void on_embedded(const std::vector<key_value>& values, const std::vector<embedding_attempt>& attempts,
                   bool outage, double seconds);
  /// Records an attempt that gave the value no vector, and returns whether the value is to be marked as
  /// failed: the model has refused it embedder_options::tries_max times. A missing answer does not count, and
  /// during an `outage` does not make the value a suspect either.
  bool is_given_up(const key_value& value, const embedding_attempt& a, bool outage);
  /// Sends a command to the Raft actor, as the open proposal. The answer comes to answered().
  void propose(decltype(command::body) what);

  /// Advances `pace_` to the present time, because the last tick may be a second old. Does nothing if own
  /// ticks are turned off.
  void note_time();
  /// Ends the batch. A tick begins the next one, once the pause is over. With a worker, schedules such a tick
  /// if embedding_pace::next_own_tick() asks for one.
  void await_tick();
  /// Ends the batch, and tries again after pause_ms. The values are still waiting in the replicated state.
  void pause();
  /// Logs why values wait for their vectors, at most once a minute.
  void warn(const std::string& why);

  const embedder_options& options_;
  embedder_outbox& out_;
  embed_worker_actor worker_;

  bool leads_ = false;
  /// Counts changes of leadership and failed batches; answers of an earlier epoch are ignored.
  std::uint64_t epoch_ = 0;
  bool busy_ = false;          ///< a batch is being embedded or proposed
  std::uint64_t proposed_ = 0; ///< id of the open request; 0: none
  std::uint64_t last_request_ = 0;
  model_keeper model_{options_};
  embedding_pace pace_{options_};
  suspect_values suspects_;
  unstored_embeddings unstored_;
};

} // namespace troupe
