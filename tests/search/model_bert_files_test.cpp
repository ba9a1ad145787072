// Which directories of BERT models are taken, which are refused, and which are the same model.

#include "tests/search/bert_samples.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

namespace troupe::search::model_bert_files_tests {
namespace {

using troupe::test::model_files;
using troupe::test::read_model;
using troupe::test::tiny_bert;

struct edit {
  std::string file;
  std::string from; ///< empty: the whole file
  std::string to;
  std::string reason = {};
};

model_files edited(const edit& e) {
  auto files = tiny_bert{}.files();
  auto& text = files.at(e.file);
  if (e.from.empty())
    text = e.to;
  else
    text.replace(text.find(e.from), e.from.size(), e.to);
  return files;
}

std::string name_of(const model_files& files) {
  const auto data = read_model(files);
  EXPECT_TRUE(data) << data.error().detail;
  return data ? (*data)->name : "";
}

std::string refusal_of(const model_files& files) {
  const auto data = read_model(files);
  return data ? "taken" : data.error().detail;
}

TEST(bert_files_test, ignored_settings_get_a_warning_and_do_not_change_the_model) {
  const auto usual = tiny_bert{}.files();
  const auto warnings_with = [&](const std::string& file, const std::string& text) {
    auto files = usual;
    files[file] = text;
    EXPECT_EQ(name_of(files), name_of(usual));
    const auto data = read_model(files).value();
    std::string all;
    for (const auto& warning : data->config.ignored)
      all += warning + "\n";
    return all;
  };
  const std::string settings = "config_sentence_transformers.json";
  const std::string prompts =
      R"({"prompts":{"query":"query: ","document":""},"similarity_fn_name":"cosine"})";
  EXPECT_EQ(warnings_with(settings, prompts), "");
  EXPECT_TRUE(
      warnings_with(settings, R"({"similarity_fn_name":"dot"})").starts_with(settings + ": similarity"));
  EXPECT_TRUE(warnings_with(settings, "{").starts_with(settings + " is ignored"));
  EXPECT_TRUE(warnings_with("2_Pooling/config.json", "{}").starts_with("2_Pooling/config.json is ignored"));
  EXPECT_TRUE(warnings_with("modules.json",
                            R"([{"type":"Pooling","path":"1_Pooling"},{"type":"Pooling","path":"b"}])")
                  .starts_with(R"(modules.json: the pooling with the path "b" is ignored)"));
}

TEST(bert_files_test, a_refusal_names_the_file_and_the_reason) {
  const std::string lfs = "version https://git-lfs.github.com/spec/v1\noid sha256:0\n";
  const std::vector<edit> edits{
      {"config.json", "\"bert\"", "\"xlm-roberta\"", "model_type is \"xlm-roberta\"; only \"bert\""},
      {"config.json", "\"gelu\"", "\"swiglu\"", "hidden_act is \"swiglu\""},
      {"config.json", "{", R"({"position_embedding_type":"alibi",)", "position_embedding_type is \"alibi\""},
      {"config.json", "{", R"({"is_decoder":true,)", "is_decoder is true"},
      {"config.json", "1e-12", "\"small\"", "layer_norm_eps is \"small\""},
      {"config.json", "\"hidden_size\"", "\"dim\"", "hidden_size is missing"},
      {"config.json", "size\":20", "size\":5000", "hidden_size is 5000; only a number from 1 to 4096"},
      {"config.json", "heads\":2", "heads\":3", "does not divide"},
      {"config.json", "", "{\n\"a\":1,\n}", "in line 3"},
      {"config.json", "", "", "is not JSON"},
      {"config.json", "", "\xFF\xFE{", "UTF-16"},
      {"config.json", "", std::string(100'000, '['), "is not JSON"},
      {"tokenizer.json", "WordPiece", "Unigram", "model.type is \"Unigram\"; only WordPiece"},
      {"tokenizer.json", "BertNormalizer", "NFKC", "normalizer.type is \"NFKC\""},
      {"tokenizer.json", "BertPreTokenizer", "ByteLevel", "pre_tokenizer.type is \"ByteLevel\""},
      {"tokenizer.json", "BertProcessing", "ByteLevel", "post_processor"},
      {"tokenizer.json", "[\"[SEP]\",2]", "[\"[SEP]\",12]", "post_processor"},
      {"tokenizer.json", "\"special\":true", "\"special\":false", "added_tokens"},
      {"tokenizer.json", "\"q\":11", "\"q\":12", "has the id 12"},
      {"tokenizer.json", "\"q\":11", "\"q\":-1", "the id of \"q\""},
      {"tokenizer.json", "\"[UNK]\":0", "\"?\":0", "unk_token"},
      {"tokenizer.json", "word\":8", "word\":513", "the limit is 512"},
      {"tokenizer.json", "", lfs, "Git LFS"},
      {"1_Pooling/config.json", "mean_tokens", "max_tokens", "pooling_mode_max_tokens"},
      {"1_Pooling/config.json", "false", "true", "only mean or CLS"},
      {"1_Pooling/config.json", "{", R"({"include_prompt":false,)", "include_prompt"},
      {"modules.json", "Pooling", "Dense", "sentence_transformers.models.Dense"},
      {"sentence_bert_config.json", "32", "2", "max_seq_length is 2"},
      {"model.safetensors", "", lfs, "Git LFS"},
      {"model.safetensors", "", "<!DOCTYPE html>", "not in the safetensors format"},
      {"model.safetensors", "F32", "I32", "has the type \"I32\""},
      {"model.safetensors", "F32", "F16", "another size than its shape"},
      {"model.safetensors", "[12,20]", "[20,12]", "has the shape [20,12], and config.json implies [12,20]"},
      {"model.safetensors", "layer.1.output", "layer.7.output", "layer.1.output.dense.weight is missing"},
  };
  for (const auto& e : edits) {
    const auto said = refusal_of(edited(e));
    EXPECT_TRUE(said.starts_with(e.file + ": ") && said.find(e.reason) != std::string::npos)
        << e.reason << "\n"
        << said;
  }
}

TEST(bert_files_test, a_missing_file_is_named) {
  for (const std::string name :
       {"config.json", "tokenizer.json", "model.safetensors", "1_Pooling/config.json"}) {
    auto files = tiny_bert{}.files();
    files.erase(name);
    EXPECT_NE(refusal_of(files).find(name + " is missing"), std::string::npos) << refusal_of(files);
  }
  EXPECT_TRUE(bert_model_data::open("no/such/model").error().detail.starts_with("no/such/model: "));
  EXPECT_EQ(bert_model_data::open("/dev/null").error().detail, "/dev/null: is not a directory");
}

TEST(bert_files_test, a_model_loads_from_config_tokenizer_and_weights_alone) {
  auto all = tiny_bert{}.files();
  const auto data = read_model({{"config.json", all["config.json"]},
                                {"tokenizer.json", all["tokenizer.json"]},
                                {"model.fp16.safetensors", all["model.safetensors"]}});
  ASSERT_TRUE(data) << data.error().detail;
  EXPECT_EQ((*data)->config.tokens, tiny_bert::positions);
  EXPECT_EQ((*data)->config.pooling, bert_pooling::mean);
  EXPECT_FALSE((*data)->config.names_pooling);
}

TEST(bert_files_test, tensors_of_another_length_are_refused) {
  auto files = tiny_bert{.width = 2, .intermediate = 2, .layers = 1}.files();
  auto& bytes = files["model.safetensors"];
  bytes += '\0';
  EXPECT_NE(refusal_of(files).find("do not fill it"), std::string::npos);
  for (bytes.pop_back(); !bytes.empty();) {
    bytes.pop_back();
    ASSERT_FALSE(read_model(files)) << bytes.size();
  }
}

TEST(bert_files_test, numbers_that_are_not_finite_are_refused) {
  for (const auto* type : {"F32", "F16", "BF16"}) {
    auto files = tiny_bert{.type = type}.files();
    auto& bytes = files["model.safetensors"];
    bytes.replace(bytes.size() - 2, 2, "\xff\x7f");
    EXPECT_NE(refusal_of(files).find("output.LayerNorm.bias is damaged"), std::string::npos) << type;
  }
}

TEST(bert_files_test, every_half_float_is_read_exactly) {
  for (std::uint32_t bits = 0; bits <= 0xffff; ++bits) {
    const auto bytes = std::bit_cast<std::array<char, 2>>(static_cast<std::uint16_t>(bits));
    const auto exponent = static_cast<int>(bits >> 10U & 31U);
    float read = 0;
    ASSERT_EQ((stored_tensor{"F16", {1}, {bytes.data(), 2}}.read(0, {&read, 1})), exponent != 31);
    if (exponent == 31) continue;
    const auto size = std::ldexp(static_cast<float>((bits & 1023U) + (exponent == 0 ? 0 : 1024)),
                                 std::max(exponent, 1) - 25);
    ASSERT_EQ(read, bits > 0x7fff ? -size : size) << bits;
  }
}

TEST(bert_files_test, the_model_name_changes_only_with_edits_that_affect_vectors) {
  auto other_weights = tiny_bert{}.files();
  other_weights["model.safetensors"].back() ^= '\x80';
  const auto usual = name_of(tiny_bert{}.files());
  EXPECT_NE(name_of(other_weights), usual);
  for (const auto& e : std::vector<edit>{{"config.json", "heads\":2", "heads\":4"},
                                         {"config.json", "1e-12", "1e-5"},
                                         {"tokenizer.json", "\"q\"", "\"r\""},
                                         {"tokenizer.json", "\"lowercase\":true", "\"lowercase\":false"},
                                         {"1_Pooling/config.json", "", R"({"pooling_mode":"cls"})"},
                                         {"sentence_bert_config.json", "32", "31"}})
    EXPECT_NE(name_of(edited(e)), usual) << e.to;
  for (const auto& e :
       std::vector<edit>{{"config.json", "{", "\xEF\xBB\xBF{\r\n  \"_name_or_path\": \"mine\",\r\n"},
                         {"tokenizer.json", R"("a":3,"b":4)", R"("b": 4, "a": 3)"},
                         {"tokenizer.json", "\\u00e4", "\xc3\xa4"},
                         {"tokenizer.json", R"("type":"WordPiece",)", ""}})
    EXPECT_EQ(name_of(edited(e)), usual) << e.to;
  EXPECT_EQ(name_of(tiny_bert{.before_names = "bert."}.files()), usual);
}

TEST(bert_files_test, random_damage_is_refused_or_gives_unit_vectors) {
  std::mt19937_64 random{test_seed()};
  const auto whole = tiny_bert{.width = 4, .intermediate = 4, .layers = 1}.files();
  for (int round = 0; round < 1000; ++round) {
    auto files = whole;
    auto& bytes = files[troupe::test::packed_model_files[random() % troupe::test::packed_model_files.size()]];
    bytes[random() % bytes.size()] = static_cast<char>(random() % 2 == 0 ? random() : '0' + random() % 10);
    const auto data = read_model(files);
    if (!data) continue;
    const auto made = bert_model::make(*data).value()->embed("ab a. b");
    if (!made) continue;
    double squares = 0;
    for (const double value : made->vectors)
      squares += value * value;
    ASSERT_NEAR(squares, 1, 1e-4);
  }
}

token_ids tokens_of(const edit& e, std::string_view text) {
  token_ids ids;
  read_model(edited(e)).value()->tokenizer.encode(text, ids);
  return ids;
}

TEST(bert_files_test, the_tokenizer_follows_its_settings) {
  const edit none{"tokenizer.json", "{", "{"};
  const std::string text = "A \xc3\xa4";
  EXPECT_EQ(tokens_of(none, text), (token_ids{3, 3}));
  EXPECT_EQ(tokens_of({"tokenizer.json", "null", "false"}, text), (token_ids{3, 10}));
  EXPECT_EQ(tokens_of({"tokenizer.json", "\"lowercase\":true", "\"lowercase\":false"}, text),
            (token_ids{9, 10}));
  EXPECT_EQ(tokens_of(none, "abab.ba abc"), (token_ids{5, 6, 7, 8, 4, 6, 0})) << "the longest piece first";
  EXPECT_EQ(tokens_of(none, "aaaaaaaa").size(), 8U);
  EXPECT_EQ(tokens_of(none, "aaaaaaaaa"), token_ids{0}) << "longer than max_input_chars_per_word";
  EXPECT_EQ(tokens_of(none, "a\xff\x01"
                            "b"),
            token_ids{5})
      << "invalid bytes and controls are dropped";
  EXPECT_EQ(tokens_of(none, "[SEP]"), (token_ids{0, 0, 0})) << "text stays text";
}

} // namespace
} // namespace troupe::search::model_bert_files_tests
