#pragma once

// On the leader, sets the cluster's embedding model and embeds the committed values that have no vector yet:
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
  void set_leadership(bool leads);
  /// Advances the steady time, and begins a batch if one is due.
  void time_passed(std::int64_t now_ms);
  /// Takes the Raft actor's answer to a proposal. Ignores it unless that proposal is the open one.
  void answered(const answer& a);

private:
  struct open_batch;
  struct batch_share;

  // The steps of a batch, in their order.

  /// Proposes the embeddings that are not stored yet, or else asks the storage actor for waiting values.
  void next_batch();
  /// Compares the models, and chooses the batch among the waiting values.
  void on_pending(pending_values& p);
  /// Divides the texts of a batch among parallel requests. Each goes to the one with the fewest bytes so far.
  std::vector<batch_share> shares_of(const std::vector<key_value>& values) const;
  void embed(std::vector<key_value> values);
  /// Takes the worker's answer for the values at these `places` of the batch.
  void on_share_embedded(open_batch& batch, const std::vector<std::size_t>& places, embedded_texts& made);
  /// Proposes the embeddings of a batch. Values that were not embedded are left out and tried again later.
  void on_embedded(const std::vector<key_value>& values, const std::vector<embedding_attempt>& attempts,
                   bool outage, double seconds);
  /// Returns whether a value without a vector is marked as failed now. Only its own refusals count.
  bool is_given_up(const key_value& value, const embedding_attempt& a, bool outage);
  void propose(decltype(command::body) what);

  /// Reads the clock, because the last tick may be a second old.
  void note_time();
  /// Ends the batch. A tick begins the next one, once the pause is over.
  void await_tick();
  /// Ends the batch, and tries again after pause_ms. The values are still waiting in the replicated state.
  void pause();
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
