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

/// Shared by all instances. Immutable, so any thread may read it.
struct bert_model_data {
  bert_config config;
  wordpiece_tokenizer tokenizer;
  bert_weights weights;
  /// The name in the cluster's data, such as "bert-0123456789abcdef@1": a hash of all that the vectors depend
  /// on, and a number that rises when texts get other vectors here. The path and the formatting of the files
  /// do not count.
  std::string name;

  /// errc::not_found and errc::io_error for a file that cannot be read, errc::invalid_argument for a model
  /// that is not supported, errc::corrupt and errc::too_large. The detail names the file and the reason.
  static result<std::shared_ptr<const bert_model_data>> open(const std::string& directory);
  static result<std::shared_ptr<const bert_model_data>> read(const model_reader& files);

  /// Splits a text into passages that fit the model after this prefix.
  std::vector<passage> passages_of(std::string_view text, std::string_view prefix, std::size_t count_max,
                                   std::size_t measured_bytes_max = SIZE_MAX) const;
};

/// Put in front of texts, for models that were trained so.
struct text_prefixes {
  std::string query;
  std::string document;
};

/// Maps texts to unit vectors; a text beyond the model's tokens in passages. Each instance is used by one
/// thread at a time.
class bert_model final : public embedder {
public:
  /// errc::too_large if a prefix takes more than half of the tokens of a passage.
  static result<std::unique_ptr<bert_model>> make(std::shared_ptr<const bert_model_data> data,
                                                  text_prefixes prefixes = {},
                                                  const bert_kernel& kernel = usable_bert_kernels().back());

  std::uint32_t dimension() const override { return data_->config.width; }
  /// Embeds a document. errc::invalid_argument for a text without tokens.
  result<passage_vectors> embed(std::string_view text) override;
  /// Short passages go through the network together. Of a query only the first passage is embedded.
  embedded_batch embed_all(std::span<const std::string> texts, const embed_terms& terms) override;
  std::size_t pieces(std::string_view text) override;

private:
  bert_model(std::shared_ptr<const bert_model_data> data, text_prefixes prefixes, const bert_kernel& kernel);

  token_ids tokens_of(const std::string& prefix, std::string_view passage) const;

  std::shared_ptr<const bert_model_data> data_;
  text_prefixes prefixes_;
  bert_network network_;
  token_ids counted_;
};

} // namespace troupe::search
