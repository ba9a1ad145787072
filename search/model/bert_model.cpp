#include "search/model/bert_model.hpp"

#include "base/excess.hpp"
#include "base/mapped_file.hpp"
#include "search/model/model_json.hpp"
#include "search/model/passages.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <list>

namespace troupe::search {

namespace {

constexpr std::string_view minilm_hash = "13ba55c395cc1b26";
/// More tokens in a batch gain nothing, because its rows leave the L2 cache.
constexpr std::size_t bert_batch_tokens = 128;

std::string bert_name_of(const fingerprint& identity) {
  const auto hash = identity.digits().substr(0, minilm_hash.size());
  return std::string{hash == minilm_hash ? minilm_name : "bert"} + "-" + hash + "@1";
}

result<bert_weights> read_bert_weights(const model_reader& files, const bert_config& config,
                                       fingerprint& identity) {
  std::string name = "model.safetensors";
  auto bytes = files(name);
  if (!bytes && bytes.error().code == errc::not_found) {
    name = "model.fp16.safetensors";
    bytes = files(name);
  }
  if (!bytes && bytes.error().code == errc::not_found)
    return error{errc::not_found,
                 "model.safetensors is missing; weights in several files or other formats are not supported"};
  if (!bytes) return bytes.error();
  const auto tensors = parse_safetensors(*bytes);
  if (!tensors) return in_model_file(name, tensors.error());
  auto weights = bert_weights::make(config, *tensors, identity);
  if (!weights) return in_model_file(name, weights.error());
  return weights;
}

/// Gathers passages, and embeds them when no more fit.
class passage_batch {
public:
  passage_batch(bert_network& network, std::size_t dimension, const embed_terms& terms,
                std::vector<result<passage_vectors>>& texts)
      : network_(network), dimension_(dimension), terms_(terms), texts_(texts) {}

  /// The next passage of texts[text].
  void add(std::size_t text, token_ids tokens) {
    if (count_ + tokens.size() > bert_batch_tokens) finish();
    count_ += tokens.size();
    owners_.push_back(text);
    passages_.push_back(std::move(tokens));
  }

  void finish() {
    if (passages_.empty()) return;
    const bool wanted = terms_.time_left_ms() > 0;
    std::vector<float> vectors(passages_.size() * dimension_);
    if (wanted) network_.embed(passages_, vectors);
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      auto& text = texts_[owners_[i]];
      const auto vector = std::span{vectors}.subspan(i * dimension_, dimension_);
      if (!wanted)
        text = error{errc::unavailable, "the time for it was over"};
      else if (!std::ranges::all_of(vector, [](float value) { return std::isfinite(value); }))
        text = error{errc::io_error, "the model gave a vector that is not finite"};
      else if (text)
        text->vectors.insert(text->vectors.end(), vector.begin(), vector.end());
    }
    passages_.clear();
    owners_.clear();
    count_ = 0;
  }

private:
  bert_network& network_;
  std::size_t dimension_;
  const embed_terms& terms_;
  std::vector<result<passage_vectors>>& texts_;
  std::vector<token_ids> passages_;
  std::vector<std::size_t> owners_;
  std::size_t count_ = 0; ///< of tokens
};

} // namespace

result<std::shared_ptr<const bert_model_data>> bert_model_data::open(const std::string& directory) {
  std::error_code failed;
  if (!std::filesystem::is_directory(directory, failed))
    return error{errc::not_found, directory + ": " + (failed ? failed.message() : "is not a directory")};
  std::list<mapped_file> mapped;
  auto data = read([&](const std::string& name) -> result<std::string_view> {
    auto file = mapped_file::open(directory + "/" + name);
    if (file) return mapped.emplace_back(std::move(*file)).bytes();
    if (file.error().code == errc::not_found) return error{errc::not_found, name + " is missing"};
    return file.error();
  });
  if (!data) return in_model_file(directory, data.error());
  return data;
}

result<std::shared_ptr<const bert_model_data>> bert_model_data::read(const model_reader& files) {
  const auto config = bert_config::read(files);
  if (!config) return config.error();
  const auto json = files("tokenizer.json");
  if (!json) return json.error();
  auto tokenizer = wordpiece_tokenizer::parse(*json, config->lowercase);
  if (!tokenizer) return in_model_file("tokenizer.json", tokenizer.error());
  if (tokenizer->largest_id() >= config->vocabulary)
    return error{errc::corrupt, "tokenizer.json: has the id " + std::to_string(tokenizer->largest_id()) +
                                    ", and vocab_size in config.json is " +
                                    std::to_string(config->vocabulary)};
  fingerprint identity;
  config->add_to(identity);
  tokenizer->add_to(identity);
  auto weights = read_bert_weights(files, *config, identity);
  if (!weights) return weights.error();
  auto data = std::make_shared<const bert_model_data>(
      bert_model_data{*config, std::move(*tokenizer), std::move(*weights), bert_name_of(identity)});
  // The format has no checksum, and finite weights can overflow too.
  std::vector<float> vector(config->width);
  const token_ids probe{data->tokenizer.first_token(), data->tokenizer.last_token()};
  bert_network{data->config, data->weights, usable_bert_kernels().back()}.embed({&probe, 1}, vector);
  if (!std::isfinite(vector.front()))
    return error{errc::corrupt, "the weights are damaged: vectors are not finite"};
  return data;
}

bert_model::bert_model(std::shared_ptr<const bert_model_data> data, text_prefixes prefixes,
                       const bert_kernel& kernel)
    : data_(std::move(data)), prefixes_(std::move(prefixes)),
      network_(data_->config, data_->weights, kernel) {}

std::vector<passage> bert_model_data::passages_of(std::string_view text, std::string_view prefix,
                                                  std::size_t count_max,
                                                  std::size_t measured_bytes_max) const {
  token_ids counted;
  const auto pieces = [&](std::string_view some) {
    counted.clear();
    tokenizer.encode(some, counted);
    return counted.size();
  };
  return split_passages(
      text, {config.tokens - 2 - pieces(prefix), bert_passage_bytes_max, count_max, measured_bytes_max},
      pieces);
}

result<std::unique_ptr<bert_model>> bert_model::make(std::shared_ptr<const bert_model_data> data,
                                                     text_prefixes prefixes, const bert_kernel& kernel) {
  std::unique_ptr<bert_model> made{new bert_model{std::move(data), std::move(prefixes), kernel}};
  const auto tokens = std::max(made->pieces(made->prefixes_.query), made->pieces(made->prefixes_.document));
  if (const std::size_t most = made->data_->config.tokens / 2; tokens > most)
    return error{errc::too_large, describe_excess("query_prefix or document_prefix", tokens, most, "tokens")};
  return made;
}

std::size_t bert_model::pieces(std::string_view text) {
  counted_.clear();
  data_->tokenizer.encode(text, counted_);
  return counted_.size();
}

token_ids bert_model::tokens_of(const std::string& prefix, std::string_view passage) const {
  token_ids tokens{data_->tokenizer.first_token()};
  data_->tokenizer.encode(prefix + std::string{passage}, tokens);
  // A prefix that ends within a word can change the count.
  tokens.resize(std::min<std::size_t>(tokens.size(), data_->config.tokens - 1));
  tokens.push_back(data_->tokenizer.last_token());
  return tokens;
}

embedded_batch bert_model::embed_all(std::span<const std::string> texts, const embed_terms& terms) {
  const bool is_query = terms.role == text_role::query;
  const auto& prefixes = terms.prefixes ? *terms.prefixes : prefixes_;
  const auto& prefix = is_query ? prefixes.query : prefixes.document;
  embedded_batch out;
  out.texts.assign(texts.size(), error{errc::invalid_argument, "the text has no words to embed"});
  passage_batch batch{network_, dimension(), terms, out.texts};
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const auto part = [&](passage p) { return std::string_view{texts[i]}.substr(p.begin, p.end - p.begin); };
    auto passages = data_->passages_of(texts[i], prefix, is_query ? 1 : terms.passages_max);
    std::erase_if(passages, [&](passage p) { return pieces(part(p)) == 0; });
    if (passages.empty()) continue;
    out.texts[i] = passage_vectors{passages, {}};
    for (const auto p : passages)
      batch.add(i, tokens_of(prefix, part(p)));
  }
  batch.finish();
  return out;
}

} // namespace troupe::search
