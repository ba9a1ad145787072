#pragma once

// A BERT sentence model from a directory in the Hugging Face layout, behind the embedder interface.

#include "search/model/bert_network.hpp"
#include "search/model/embedder.hpp"
#include "search/model/passages.hpp"

#include <memory>

namespace troupe::search {

/// The model that deploy/fetch-model fetches, and the name of its directory.
inline constexpr std::string_view minilm_name = "all-MiniLM-L6-v2";
/// Most bytes of one passage; 512 tokens of ordinary text are about 2,500 bytes.
inline constexpr std::size_t bert_passage_bytes_max = std::size_t{16} << 10;

/// A loaded model, which all instances of bert_model share. Immutable, so any thread may read it.
struct bert_model_data {
  bert_config config;
  wordpiece_tokenizer tokenizer;
  bert_weights weights;
  /// The name in the cluster's data, such as "bert-0123456789abcdef@1": a hash of all that the vectors depend
  /// on, and a version that rises when this implementation gives texts other vectors. The path and the
  /// formatting of the files do not count. For the model of minilm_name, that name stands in place of "bert".
  std::string name;

  /// Loads the model in a directory. Returns errc::not_found or errc::io_error for a file that cannot be
  /// read, errc::invalid_argument for a model that is not supported, and errc::corrupt or errc::too_large for
  /// a damaged or oversized file. The detail names the file and the reason.
  static result<std::shared_ptr<const bert_model_data>> open(const std::string& directory);
  /// Loads the model from the files that `files` supplies, with the errors of open(). Embeds an empty text as
  /// a check, and returns errc::corrupt if its vector is not finite.
  static result<std::shared_ptr<const bert_model_data>> read(const model_reader& files);

  /// Splits a text into at most `count_max` passages, each of which fits the model with `prefix` in front.
  /// `measured_bytes_max` is as in passage_limits. The text after the last passage is left out. Precondition:
  /// the prefix takes at most half of config.tokens, which bert_model::make() checks.
  std::vector<passage> passages_of(std::string_view text, std::string_view prefix, std::size_t count_max,
                                   std::size_t measured_bytes_max = SIZE_MAX) const;
};

/// Maps texts to unit vectors. A text with more tokens than the model takes gets one for each passage. Each
/// instance is used by one thread at a time.
class bert_model final : public embedder {
public:
  /// Makes an instance, by default with the fastest kernel. Returns errc::too_large if a prefix takes more
  /// than half of the tokens of a passage.
  static result<std::unique_ptr<bert_model>> make(std::shared_ptr<const bert_model_data> data,
                                                  text_prefixes prefixes = {},
                                                  const bert_kernel& kernel = usable_bert_kernels().back());

  std::uint32_t dimension() const override { return data_->config.width; }
  /// Embeds the texts as queries if `terms.role` is `query`, and otherwise as documents, each passage with
  /// the prefix of that role. Of a query only the first passage is embedded, and of a document the first
  /// `terms.passages_max`; passages without tokens are then dropped. Each text has a result of its own:
  /// errc::invalid_argument if no passage remains, errc::unavailable if the time was over before one of its
  /// passages began, and errc::io_error if a vector is not finite.
  embedded_batch embed_all(std::span<const std::string> texts, const embed_terms& terms) override;
  /// Returns the number of tokens of the text, without prefix, [CLS] and [SEP].
  std::size_t pieces(std::string_view text) override;

private:
  bert_model(std::shared_ptr<const bert_model_data> data, text_prefixes prefixes, const bert_kernel& kernel);

  /// Returns the input of the network: [CLS], the tokens of prefix and passage, and [SEP]. Tokens beyond the
  /// model's limit are cut off before [SEP].
  token_ids tokens_of(const std::string& prefix, std::string_view passage) const;

  std::shared_ptr<const bert_model_data> data_;
  text_prefixes prefixes_;
  bert_network network_;
  token_ids counted_; ///< scratch space of pieces()
};

} // namespace troupe::search
