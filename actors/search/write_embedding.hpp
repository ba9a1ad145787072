#pragma once

// Embeds writes before they are proposed (?embed=sync), so that a semantic search finds the value as soon as
// the write is answered. This runs on the node that has received the write.

#include "actors/search/embedder_outbox.hpp"
#include "actors/search/sync_budget.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <string>

namespace troupe {

/// Belongs to the embedder.
class write_embedding {
public:
  /// The references must outlive this object.
  write_embedding(const embedder_options& options, embedder_outbox& out) : options_(options), out_(out) {}

  /// Embeds the values of the writes, adds the stored embeddings to the commands and sends them to the Raft
  /// actor, which answers the sink. Puts of keys without a model that the nodes run are passed on as they
  /// are. A write that has only such puts, or a value that cannot be embedded, is refused, and not applied.
  /// So is one that is no transaction, has a patch, or exceeds the limits of the options. Moves the requests
  /// out of the batch. Precondition: each is a write_request.
  void embed_and_write(embed_writes& batch, const answer_sink_actor& sink);
  /// Advances the steady time, which counts if the options have no clock. An earlier time is ignored.
  void time_passed(std::int64_t now_ms) { tick_ms_ = std::max(tick_ms_, now_ms); }

private:
  struct open_write;
  struct model_share;
  using shared_write = std::shared_ptr<open_write>;
  using model_shares = std::map<embed_worker_actor, model_share>;

  // The steps of a write, in their order. It ends with either propose() or refuse().

  /// Asks the storage actor for the models in force, and for the values that the write replaces. Refuses the
  /// write as overloaded if there is no answer in ten seconds.
  void begin(const shared_write& w);
  /// Chooses the model of each put, and reuses the vectors of texts that stay the same. Then calls embed().
  /// Refuses the write if none of its puts has a model that the nodes run, if this node lacks one of the
  /// models, or if there are too many texts. A write without puts is refused only if this node has no worker.
  void share_out(const shared_write& w);
  /// Asks one model after the other, and proposes. Refuses the write if a model refuses a text or is
  /// unavailable, or if too many writes wait for it.
  void embed(const shared_write& w, model_shares shares);
  /// Adds the stored embeddings to the command, frees its budget and sends it to the Raft actor. Refuses the
  /// write instead if its deadline has passed, or if the command has become too large.
  void propose(const shared_write& w);
  /// Frees the budget of the write, and sends the refusal. Only an `overloaded` one gets `retry_after_ms`.
  void refuse(const shared_write& w, refusal_kind kind, std::string why,
              std::uint32_t retry_after_ms = 1'000);

  /// Reads the clock, if there is one. The last tick may be much older than the request, and the worker gets
  /// the texts before the next one.
  std::int64_t now_ms() const { return options_.now_ms ? options_.now_ms() : tick_ms_; }

  const embedder_options& options_;
  embedder_outbox& out_;
  sync_budget budget_{options_};
  std::int64_t tick_ms_ = 0;
};

} // namespace troupe
