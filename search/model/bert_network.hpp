#pragma once

// The encoder of BERT (Devlin et al., 2019), with the pooling of Sentence-BERT (Reimers and Gurevych, 2019).

#include "search/model/bert_weights.hpp"
#include "search/model/wordpiece.hpp"

#include <span>

namespace troupe::search {

/// Used by one thread at a time. Its buffers grow with the largest batch, by 8 bytes for each token and each
/// dimension of the vectors, and 6 for each of the intermediate layer.
class bert_network {
public:
  /// `config` and `weights` must outlive the network.
  bert_network(const bert_config& config, const bert_weights& weights, const bert_kernel& kernel)
      : config_(config), weights_(weights), kernel_(kernel), stride_(whole_lanes(config.width)) {}

  /// Writes a unit vector of config.width floats for each sequence to `vectors`, one after the other. No
  /// vector depends on the other sequences; a batch only saves reading the weights for each. If the numbers
  /// of a model overflow, the vector is not finite. Precondition: each sequence has 1 to config.tokens ids
  /// below config.vocabulary.
  void embed(std::span<const token_ids> batch, std::span<float> vectors);

private:
  /// Sets `rows_`, and fills `state_` with one row for each token: the sum of the embeddings of the token,
  /// its position and token type 0.
  void read_embeddings(std::span<const token_ids> batch);
  /// Quantises the rows of `input` and applies the dense layer `by`. Writes the result to `out`, or with
  /// `add` adds it to `out`, which is the residual connection.
  void multiply(const line_vector<float>& input, const dense_weights& by, line_vector<float>& out, bool add);
  /// Applies layer normalisation to each row of `state_`.
  void normalise(const bert_weights::norm& norm);
  /// Computes one head of self-attention, in floats, for the sequence in the `count` rows from `first` on.
  /// Reads `wide_`, and writes the head's columns of `context_`.
  void attend(std::size_t first, std::size_t count, std::size_t head);
  /// Pools the `count` rows of `state_` from `first` on, as config.pooling says, into a unit vector.
  void pool(std::size_t first, std::size_t count, std::span<float> vector) const;

  const bert_config& config_;
  const bert_weights& weights_;
  bert_kernel kernel_;
  std::size_t stride_;                  ///< floats in a row of state_ and context_
  std::size_t rows_ = 0;                ///< tokens of the batch
  line_vector<float> state_;            ///< the hidden state, a row for each token
  line_vector<float> context_;          ///< the output of attention
  line_vector<float> wide_;             ///< queries, keys and values; then the intermediate layer
  line_vector<std::int16_t> quantised_; ///< the input of the current dense layer
  std::vector<float> scales_;           ///< of each row of quantised_
  // Of one head:
  line_vector<float> keys_;
  line_vector<float> values_;
  line_vector<float> scores_;
  line_vector<float> mixed_; ///< the values, weighted by the scores
};

} // namespace troupe::search
