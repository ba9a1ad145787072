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

/// Returns the bytes of a file of the model's directory, which stay valid as long as the reader does.
/// errc::not_found if there is no such file.
using model_reader = std::function<result<std::string_view>(const std::string& name)>;

inline constexpr std::uint32_t bert_layers_max = 48;
inline constexpr std::uint32_t bert_intermediate_max = 16'384;
/// The time for a passage grows with the square of its tokens, so a model that takes more gets this many.
inline constexpr std::uint32_t bert_tokens_max = 512;
inline constexpr std::uint32_t bert_tokens_min = 16;

enum class bert_pooling : std::uint8_t { mean, cls };

struct bert_config {
  std::uint32_t width = 0; ///< hidden_size, and the dimension of the vectors
  std::uint32_t layers = 0;
  std::uint32_t heads = 0; ///< divides width
  std::uint32_t intermediate = 0;
  std::uint32_t vocabulary = 0;
  std::uint32_t positions = 0;
  std::uint32_t token_types = 0;
  float epsilon = 0;        ///< of layer normalisation
  std::uint32_t tokens = 0; ///< most of one passage, with [CLS] and [SEP]; at most `positions`
  bert_pooling pooling = bert_pooling::mean;
  bool names_pooling = false; ///< false: no file says how to pool
  bool lowercase = false;     ///< whatever the tokenizer's own file says
  /// What the files ask for and the model does not do. It is no error, since stored vectors were made so.
  std::vector<std::string> ignored;
  std::vector<std::pair<std::string, std::string>> prompts; ///< by name; they are not used either

  /// One for each of those, which names its file. A prompt that is one of these prefixes has none.
  std::vector<std::string> warnings(std::string_view query_prefix, std::string_view document_prefix) const;

  /// Reads config.json and, where they exist, modules.json, 1_Pooling/config.json, sentence_bert_config.json
  /// and tokenizer_config.json. errc::invalid_argument for a model that is not supported. Every error names
  /// its file.
  static result<bert_config> read(const model_reader& files);
  /// Adds what the vectors depend on, apart from tokenizer and tensors.
  void add_to(fingerprint& identity) const;
};

} // namespace troupe::search
