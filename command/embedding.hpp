#pragma once

// Embeddings of values in the log: the cluster's model, and a stored embedding for each value. They are
// derived data: a stored embedding belongs to (key, mod_revision, model), takes no revision, changes no
// entity tag, and is ignored when the key has a newer value.

#include "base/blob.hpp"
#include "base/ids.hpp"
#include "command/operations/put_embedding.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <tuple>

namespace troupe {

enum class vector_metric : std::uint8_t { cosine = 0, inner_product = 1, l2 = 2 };
inline constexpr std::array<std::string_view, 3> metric_names{"cosine", "inner_product", "l2"};

enum class embedding_provider : std::uint8_t {
  none = 0,    ///< the cluster keeps no vectors
  builtin = 1, ///< the leader's embedder, with the model that comes with troupe
  client = 2,  ///< clients send vectors with the values
  http = 3,    ///< the leader's embedder, with an endpoint of the configuration
};

/// The embedding model of the cluster or of a collection, part of the replicated state. Models that differ in
/// any member are different models, whose vectors are never compared with each other.
struct embedding_model {
  embedding_provider provider = embedding_provider::none;
  std::string name; ///< with its version, such as "e5-small@1"; at most limits::model_name_bytes_max bytes
  std::uint32_t dimension = 0; ///< 1 to limits::vector_dimension_max; 0 with provider none
  vector_metric metric = vector_metric::cosine;
  // Part of feature level 9, unless all three have their defaults.
  std::uint32_t passage_bytes = 0;  ///< at most limits::model_passage_bytes_max; 0: the provider's usual size
  std::string query_prefix = {};    ///< at most limits::model_prefix_bytes_max bytes
  std::string document_prefix = {}; ///< likewise
  /// Its NAME in [embedding.models.NAME]. Empty for the cluster's model and for clients. Part of feature
  /// level 22.
  std::string alias = {};
  // In a node's configuration: whether a prefix is a prompt from the model's own files, which nobody has
  // configured. Neither is encoded or compared.
  bool has_query_prompt = false;
  bool has_document_prompt = false;

  /// Returns the model that a node with this configuration runs at a feature level. Earlier releases ignore
  /// the prompts, and with another model each change of leader would drop all vectors.
  embedding_model at_level(feature_level level) const;

  /// Whether a cluster below feature level 9 cannot have this model.
  bool has_text_settings() const {
    return passage_bytes != 0 || !query_prefix.empty() || !document_prefix.empty();
  }
  /// Whether the nodes make the vectors, and not the clients.
  bool nodes_make_vectors() const {
    return provider == embedding_provider::builtin || provider == embedding_provider::http;
  }
  bool clients_make_vectors() const { return provider == embedding_provider::client; }
  friend bool operator==(const embedding_model& a, const embedding_model& b) {
    const auto identity = [](const embedding_model& m) {
      return std::tie(m.provider, m.name, m.dimension, m.metric, m.passage_bytes, m.query_prefix,
                      m.document_prefix, m.alias);
    };
    return identity(a) == identity(b);
  }
};

/// errc::invalid_argument or errc::too_large.
result<void> validate_model(const embedding_model& m);

// For collection_settings::model.
inline embedding_model client_vectors(std::uint32_t dimension, vector_metric metric = vector_metric::cosine) {
  return {embedding_provider::client, {}, dimension, metric};
}
/// The node that is asked adds the rest from its configuration.
inline embedding_model named_model(std::string alias) {
  return {.name = {}, .alias = std::move(alias)};
}

/// Whether a client's vectors stay when their key gets another model.
inline bool keeps_client_vectors(const embedding_model& from, const embedding_model& to) {
  return from.clients_make_vectors() && to.clients_make_vectors() && from.dimension == to.dimension;
}

/// Whether `a` is an earlier version of the built-in model `b`: the same name in front of the @, and behind
/// it numbers with dots between them that are smaller.
bool is_earlier_version(const embedding_model& a, const embedding_model& b);

/// Sets the cluster's model. Without effect if the cluster has it already. Otherwise drops all stored
/// embeddings, and every value waits for a new one if the leader's embedder makes the vectors. With an alias
/// it does the same for the collections that name it.
struct set_embedding {
  embedding_model model;

  friend bool operator==(const set_embedding&, const set_embedding&) = default;
};

/// Every value whose embedding failed or was skipped waits for the embedder again. Without effect unless the
/// nodes make the vectors. Part of feature level 9.
struct retry_embeddings {
  friend bool operator==(const retry_embeddings&, const retry_embeddings&) = default;
};

} // namespace troupe
