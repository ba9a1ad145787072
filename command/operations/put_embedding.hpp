#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

/// The log index of the entry that set the model. In a stored embedding of a client 0 stands for the current
/// model.
using model_id = strong_u64<struct model_tag>;

enum class embedding_outcome : std::uint8_t {
  embedded = 0,
  failed = 1,  ///< the provider could not embed this value and does not try again by itself
  skipped = 2, ///< the value has no text, or the configuration excludes it
};

struct put_embedding_result {
  /// False: the key has a newer value, the cluster has another model, or the vectors do not fit the model.
  /// True also if the value had an equivalent embedding already: the answer depends on the log alone, while
  /// snapshots may contain embeddings that are newer than the snapshot (docs/internals/architecture.md,
  /// "Derived data: vectors").
  bool accepted = false;

  shown_values values() const { return {}; }
  bool wrote() const { return false; }
  friend bool operator==(const put_embedding_result&, const put_embedding_result&) = default;
};

/// Stores the embedding of one value, or the outcome that it has none. An operation of a transaction,
/// answered by put_embedding_result.
struct put_embedding_operation {
  std::string key;
  revision_t mod_revision; ///< of the embedded value; 0: the value that this transaction puts
  model_id model;
  embedding_outcome outcome = embedding_outcome::embedded;
  /// Of an embedded value: u32 count of passages (1 to limits::passages_max), for each u32 begin and end in
  /// the embeddable text, then count times dimension floats; all little-endian (command/vectors.hpp).
  blob vectors;

  using result_type = put_embedding_result;
  format_version format() const;
  bool may_grow() const { return !vectors.empty(); }
  key_footprint footprint() const { return {key_span::one(key), false, write_kind::embedding, nullptr}; }
  /// Does not check the dimension: the model may change until the command is applied.
  result<void> validate(const command_bounds&) const;

  friend bool operator==(const put_embedding_operation&, const put_embedding_operation&) = default;
};

constexpr bool is_valid(embedding_outcome v) {
  return v <= embedding_outcome::skipped;
}

template <class Archive>
void serialize(Archive& ar, put_embedding_operation& v, unsigned) {
  serialize_key(ar, v.key);
  ar& v.mod_revision;
  ar& v.model;
  ar& v.outcome;
  ar& v.vectors;
  if constexpr (Archive::is_loading::value) {
    if (v.vectors.size() > limits::vectors_bytes_max) throw archive_error("vectors too long");
    if (v.outcome != embedding_outcome::embedded && !v.vectors.empty())
      throw archive_error("vectors of a value that was not embedded");
  }
}
template <class Archive>
void serialize(Archive& ar, put_embedding_result& v, unsigned) {
  ar& v.accepted;
}

} // namespace troupe
