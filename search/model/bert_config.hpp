#pragma once

// The settings of a BERT sentence model, from the JSON files of its directory.

#include "base/fingerprint.hpp"
#include "base/result.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Returns the bytes of the file at the path `name` within the model's directory. They must stay valid as
/// long as this function exists. Returns errc::not_found if there is no such file.
using model_reader = std::function<result<std::string_view>(const std::string& name)>;

inline constexpr std::uint32_t bert_layers_max = 48;
inline constexpr std::uint32_t bert_intermediate_max = 16'384;
/// The most tokens of a passage, even if the model takes more: the time grows with the square of the tokens.
inline constexpr std::uint32_t bert_tokens_max = 512;
inline constexpr std::uint32_t bert_tokens_min = 16;

/// How the outputs for the tokens become one vector: their mean, or the output for [CLS].
enum class bert_pooling : std::uint8_t { mean, cls };

struct bert_config {
  std::uint32_t width = 0; ///< hidden_size, and the dimension of the vectors
  std::uint32_t layers = 0;
  std::uint32_t heads = 0;        ///< divides width
  std::uint32_t intermediate = 0; ///< the width of the feed-forward layer
  std::uint32_t vocabulary = 0;
  std::uint32_t positions = 0; ///< max_position_embeddings
  std::uint32_t token_types = 0;
  float epsilon = 0;        ///< of layer normalisation
  std::uint32_t tokens = 0; ///< most of one passage, with [CLS] and [SEP]; at most `positions`
  bert_pooling pooling = bert_pooling::mean;
  bool names_pooling = false; ///< false: no file says how to pool
  bool lowercase = false;     ///< true: texts are lowercased even if tokenizer.json does not say so
  /// A message for each setting that the files ask for and this implementation ignores. These are no errors,
  /// since stored vectors were made that way.
  std::vector<std::string> ignored;
  // The prompts that the files define, with which the model was trained; empty: there is none.
  std::string query_prompt;
  std::string document_prompt;

  /// Reads config.json and, where they exist, modules.json, 1_Pooling/config.json, sentence_bert_config.json
  /// and tokenizer_config.json. Returns errc::invalid_argument for a model that is not supported, and
  /// errc::not_found if config.json is missing, or the file of a pooling that modules.json lists. A file that
  /// is unreadable, damaged or too large is an error too. Every error names its file.
  /// config_sentence_transformers.json never causes an error.
  static result<bert_config> read(const model_reader& files);
  /// Adds the settings that the vectors depend on to the model's fingerprint. Tokenizer and tensors add their
  /// own.
  void add_to(fingerprint& identity) const;
};

} // namespace troupe::search
