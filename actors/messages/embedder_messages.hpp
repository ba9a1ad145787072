#pragma once

// Messages of embedding. Workers run the model, each on a thread of its own. The embedder decides what they
// embed: on the leader every value that waits for a vector, and on each node the writes that ask to be
// embedded before they are proposed. These messages stay within a node.

#include "command/vectors.hpp"
#include "messages/local_message.hpp"
#include "messages/requests.hpp"
#include "messages/tick.hpp"
#include "search/model/embedder.hpp"
#include "search/words/mistyped_word.hpp"

#include <caf/sec.hpp>
#include <caf/typed_actor.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace troupe {

enum class attempt_result : std::uint8_t {
  embedded,
  nothing,     ///< the text holds nothing to embed
  failed,      ///< the model has refused this text
  unavailable, ///< the model or its endpoint does not answer; the text may be tried again
};

/// The result of embedding one text.
struct embedding_attempt {
  attempt_result result = attempt_result::unavailable;
  passage_vectors made; ///< of an embedded text
  std::string why;      ///< unless embedded
};

struct embed_texts {
  std::vector<std::string> texts;
  /// On the node's steady clock. Texts whose turn comes later are answered as unavailable, but the answer to
  /// an open request may come after it. 0: no deadline.
  std::int64_t deadline_ms = 0;
  /// Of a single text. Only what is a mistake to the model is corrected: it knows words that no value has.
  std::vector<search::mistyped_word> mistyped = {};
  search::text_role role = search::text_role::stored;
  std::uint32_t passages_max = limits::few_passages_max;
  std::optional<search::text_prefixes> prefixes = {};

  /// Sets the two members above for the model that is in force at this feature level.
  void follow(const embedding_model& model, feature_level level) {
    passages_max = passages_max_of(model.dimension, level);
    prefixes = {model.query_prefix, model.document_prefix};
  }

  /// How long to wait for the answer. CAF takes 0 for no limit.
  std::chrono::milliseconds timeout(std::int64_t now_ms) const {
    return std::chrono::milliseconds{std::max<std::int64_t>(1, deadline_ms - now_ms)};
  }
};
/// Answers embed_texts, in the same order.
struct embedded_texts {
  std::vector<embedding_attempt> attempts;
  std::vector<search_correction> corrections; ///< that were made
  /// How long to wait with texts that nobody waits for, because others need the processor.
  std::int64_t rest_ms = 0;
  /// Why the model takes no text at present. Empty: an unavailable text is late, or is itself the cause.
  std::string outage = {};
  std::int64_t retry_after_ms = 0; ///< how long the provider has asked to be left alone

  /// When a caller whose text was unavailable may ask again.
  std::uint32_t retry_hint_ms() const {
    return static_cast<std::uint32_t>(std::max<std::int64_t>(retry_after_ms, 1'000));
  }
};

/// Why a request to the worker got no answer.
inline std::string embedding_failure(const caf::error& why) {
  return why == caf::sec::request_timeout ? "the model did not answer in time; it may still be loading"
                                          : "the embedding worker exited";
}

using embed_worker_actor = caf::typed_actor<caf::replies_to<embed_texts>::with<embedded_texts>>;

/// A model of this node's configuration, and a worker that runs it.
struct model_worker {
  embedding_model model;
  embed_worker_actor worker;
};

/// Null: this node cannot run the model.
inline embed_worker_actor worker_for(const std::vector<model_worker>& all, const embedding_model& model) {
  const auto found = std::ranges::find_if(all, [&](const model_worker& one) {
    return one.model == model || one.model.at_level(feature_level_first) == model;
  });
  return found == all.end() ? embed_worker_actor{} : found->worker;
}

inline std::string model_is_missing(const embedding_model& model) {
  if (model.alias.empty()) return "this node's embedding model is not (yet) the cluster's";
  return "the model " + model.alias + " is unavailable: this node has no table [embedding.models." +
         model.alias + "] for \"" + model.name + "\" with the settings that the collection was embedded with";
}

/// Writes whose values are embedded before they are proposed. Their answers go to the sink.
struct embed_writes {
  std::vector<request> requests;
};

/// From the Raft actor: whether this node is the leader now.
struct leadership {
  bool leads = false;
  /// The aliases of its models that some voter is not known to name too. That of the cluster's model is
  /// empty.
  std::vector<std::string> disputed = {};

  friend bool operator==(const leadership&, const leadership&) = default;
};

using embedder_actor = answer_sink_actor::extend<
    // from raft
    caf::reacts_to<embed_writes, answer_sink_actor>, caf::reacts_to<leadership>,
    // from the ticker
    caf::reacts_to<tick>>;

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::embed_texts)
TROUPE_LOCAL_MESSAGE(troupe::embedded_texts)
TROUPE_LOCAL_MESSAGE(troupe::embed_writes)
TROUPE_LOCAL_MESSAGE(troupe::leadership)
