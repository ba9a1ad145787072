#pragma once

// Tiny BERT models in memory, for tests and as seeds for fuzzing.

#include "search/model/bert_model.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <map>
#include <string>
#include <vector>

namespace troupe::test {

/// The files of a model's directory, by their names.
using model_files = std::map<std::string, std::string>;

inline result<std::shared_ptr<const search::bert_model_data>> read_model(const model_files& files) {
  return search::bert_model_data::read([&](const std::string& name) -> result<std::string_view> {
    const auto found = files.find(name);
    if (found == files.end()) return error{errc::not_found, name + " is missing"};
    return std::string_view{found->second};
  });
}

/// The input of the fuzz target has these files, with a form feed after each but the last.
inline constexpr std::array packed_model_files{"config.json",           "tokenizer.json",
                                               "1_Pooling/config.json", "modules.json",
                                               "tokenizer_config.json", "sentence_bert_config.json",
                                               "model.safetensors"};

inline std::string packed(model_files files) {
  std::string all;
  for (const auto* name : packed_model_files)
    all += files[name] + '\f';
  all.pop_back();
  return all;
}

inline constexpr std::string_view tiny_tokenizer = R"({
"added_tokens":[{"id":2,"content":"[SEP]","special":true}],
"normalizer":{"type":"BertNormalizer","clean_text":true,"strip_accents":null,"lowercase":true},
"pre_tokenizer":{"type":"BertPreTokenizer"},
"post_processor":{"type":"BertProcessing","sep":["[SEP]",2],"cls":["[CLS]",1]},
"model":{"type":"WordPiece","unk_token":"[UNK]","max_input_chars_per_word":8,
"vocab":{"[UNK]":0,"[CLS]":1,"[SEP]":2,"a":3,"b":4,"ab":5,"##a":6,"##b":7,".":8,"A":9,"\u00e4":10,"q":11}}})";

struct tiny_bert {
  std::size_t width = 20;
  std::size_t heads = 2;
  std::size_t intermediate = 37;
  std::size_t layers = 2;
  std::string type = "F32";
  std::string before_names = {};

  static constexpr std::size_t vocabulary = 12;
  static constexpr std::size_t positions = 40;

  /// A number of a tensor: one of -127 to 127 in 128ths, which each type has exactly, and never 0.
  static float number(const std::string& tensor, std::size_t at) {
    fingerprint hash;
    hash.bytes(tensor);
    hash.number(at);
    return static_cast<float>(static_cast<int>(hash.value() % 128) * 2 - 127) / 128;
  }

  std::string safetensors() const {
    std::string header = R"({"__metadata__":{"format":"pt"})";
    std::string data;
    const auto tensor = [&](const std::string& name, std::size_t rows, std::size_t columns = 0) {
      const auto begin = data.size();
      for (std::size_t at = 0; at < rows * std::max<std::size_t>(columns, 1); ++at)
        append_number(number(name, at), data);
      header += ",\"" + before_names + name + R"(":{"dtype":")" + type + R"(","shape":[)" +
                std::to_string(rows) + (columns == 0 ? "" : "," + std::to_string(columns)) +
                R"(],"data_offsets":[)" + std::to_string(begin) + "," + std::to_string(data.size()) + "]}";
    };
    const auto with_bias = [&](const std::string& name, std::size_t rows, std::size_t columns = 0) {
      tensor(name + ".weight", rows, columns);
      tensor(name + ".bias", rows);
    };
    tensor("embeddings.word_embeddings.weight", vocabulary, width);
    tensor("embeddings.position_embeddings.weight", positions, width);
    tensor("embeddings.token_type_embeddings.weight", 2, width);
    with_bias("embeddings.LayerNorm", width);
    for (std::size_t i = 0; i < layers; ++i) {
      const auto layer = "encoder.layer." + std::to_string(i) + ".";
      for (const auto* part : {"self.query", "self.key", "self.value", "output.dense"})
        with_bias(layer + "attention." + part, width, width);
      with_bias(layer + "attention.output.LayerNorm", width);
      with_bias(layer + "intermediate.dense", intermediate, width);
      with_bias(layer + "output.dense", width, intermediate);
      with_bias(layer + "output.LayerNorm", width);
    }
    header += "}";
    const auto size = std::bit_cast<std::array<char, 8>>(std::uint64_t{header.size()});
    return std::string{size.data(), size.size()} + header + data;
  }

  model_files files() const {
    const auto config = R"({"model_type":"bert","hidden_act":"gelu","layer_norm_eps":1e-12,"vocab_size":12,)"
                        R"("max_position_embeddings":40,"type_vocab_size":2,"hidden_size":)" +
                        std::to_string(width) + R"(,"num_attention_heads":)" + std::to_string(heads) +
                        R"(,"intermediate_size":)" + std::to_string(intermediate) +
                        R"(,"num_hidden_layers":)" + std::to_string(layers) + "}";
    return {{"config.json", config},
            {"tokenizer.json", std::string{tiny_tokenizer}},
            {"1_Pooling/config.json", R"({"pooling_mode_cls_token":false,"pooling_mode_mean_tokens":true})"},
            {"modules.json", R"([{"type":"sentence_transformers.models.Pooling"}])"},
            {"tokenizer_config.json", R"({"model_max_length":1000000000000000019884624838656})"},
            {"sentence_bert_config.json", R"({"max_seq_length":32,"do_lower_case":false})"},
            {"model.safetensors", safetensors()}};
  }

private:
  void append_number(float value, std::string& out) const {
    auto bits = std::bit_cast<std::uint32_t>(value);
    if (type == "BF16") bits >>= 16U;
    if (type == "F16") bits = (bits >> 16U & 0x8000U) | ((bits & 0x7fffffffU) - (112U << 23U)) >> 13U;
    out.append(std::bit_cast<std::array<char, 4>>(bits).data(), type == "F32" ? 4 : 2);
  }
};

} // namespace troupe::test
