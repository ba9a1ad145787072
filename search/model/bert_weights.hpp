#pragma once

// The tensors of a BERT model, in the form that the kernels take.

#include "search/model/bert_config.hpp"
#include "search/model/bert_kernels.hpp"
#include "search/model/safetensors.hpp"

#include <vector>

namespace troupe::search {

/// A quantised copy of the tensors, with two bytes for each parameter, so the files may change afterwards.
/// Rows are padded with zeros to whole lanes. Immutable, so any thread may read it.
struct bert_weights {
  /// An embedding table: quantised rows, and the scale of each row.
  struct table {
    line_vector<std::int16_t> numbers;
    std::vector<float> scales;
  };
  /// The parameters of a layer normalisation.
  struct norm {
    line_vector<float> scale;
    line_vector<float> bias;
  };
  struct layer {
    dense_weights qkv;      ///< queries, keys and values, each padded
    dense_weights attended; ///< the output projection of attention
    norm after_attention;
    dense_weights expand;   ///< the first feed-forward layer, to the intermediate width
    dense_weights contract; ///< the second one, back to the hidden size
    norm after_ffn;
  };

  table words;
  table positions;
  table types;
  norm after_embedding;
  std::vector<layer> layers;

  /// Converts the tensors that the configuration needs, and adds them to `identity`. Other tensors are
  /// ignored. An error names the first tensor that is missing, has another shape or type, or holds a number
  /// that is not finite.
  static result<bert_weights> make(const bert_config& config, const stored_tensors& tensors,
                                   fingerprint& identity);
};

} // namespace troupe::search
