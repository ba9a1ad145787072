#pragma once

// The tensors of a BERT model, in the form that the kernels take.

#include "search/model/bert_config.hpp"
#include "search/model/bert_kernels.hpp"
#include "search/model/safetensors.hpp"

#include <vector>

namespace troupe::search {

/// A copy, so the files may change afterwards; two bytes for each parameter. Rows are padded with zeros to
/// whole lanes. Immutable, so any thread may read it.
struct bert_weights {
  /// Quantised rows.
  struct table {
    line_vector<std::int16_t> numbers;
    std::vector<float> scales;
  };
  struct norm {
    line_vector<float> scale;
    line_vector<float> bias;
  };
  struct layer {
    dense_weights qkv; ///< queries, keys and values, each padded
    dense_weights attended;
    norm after_attention;
    dense_weights expand;
    dense_weights contract;
    norm after_ffn;
  };

  table words;
  table positions;
  table types;
  norm after_embedding;
  std::vector<layer> layers;

  /// Adds the tensors that it uses to `identity`. An error names the tensor that is missing, has another
  /// shape or type, or holds a number that is not finite.
  static result<bert_weights> make(const bert_config& config, const stored_tensors& tensors,
                                   fingerprint& identity);
};

} // namespace troupe::search
