// The vectors of BERT models: tiny ones against a plain implementation here, all-MiniLM-L6-v2 against the
// results of an independent one.

#include "tests/search/bert_samples.hpp"

#include <boost/json.hpp>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <numeric>

namespace troupe::search::model_bert_tests {
namespace {

using troupe::test::read_model;
using troupe::test::tiny_bert;
using row = std::vector<double>;
using rows = std::vector<row>;

double cosine(std::span<const float> a, const row& b) {
  EXPECT_EQ(a.size(), b.size());
  return std::inner_product(b.begin(), b.end(), a.begin(), 0.0) /
         std::sqrt(std::inner_product(b.begin(), b.end(), b.begin(), 0.0));
}

rows dense(const rows& in, const std::string& name, std::size_t outputs) {
  rows out(in.size(), row(outputs));
  for (std::size_t c = 0; c < outputs; ++c) {
    for (auto& one : out)
      one[c] = tiny_bert::number(name + ".bias", c);
    for (std::size_t k = 0; k < in[0].size(); ++k) {
      const double weight = tiny_bert::number(name + ".weight", c * in[0].size() + k);
      for (std::size_t r = 0; r < in.size(); ++r)
        out[r][c] += in[r][k] * weight;
    }
  }
  return out;
}

rows normalised_sum(rows a, const rows& b, const std::string& name) {
  for (std::size_t r = 0; r < a.size(); ++r) {
    auto& x = a[r];
    const auto width = static_cast<double>(x.size());
    std::ranges::transform(x, b[r], x.begin(), std::plus{});
    const double mean = std::accumulate(x.begin(), x.end(), 0.0) / width;
    const double variance = std::inner_product(x.begin(), x.end(), x.begin(), 0.0) / width - mean * mean;
    for (std::size_t i = 0; i < x.size(); ++i)
      x[i] = (x[i] - mean) / std::sqrt(variance) * tiny_bert::number(name + ".weight", i) +
             tiny_bert::number(name + ".bias", i);
  }
  return a;
}

rows attention(const rows& x, const std::string& name, const tiny_bert& model) {
  const auto queries = dense(x, name + "query", model.width);
  const auto keys = dense(x, name + "key", model.width);
  const auto values = dense(x, name + "value", model.width);
  const std::size_t depth = model.width / model.heads;
  rows out(x.size(), row(model.width));
  for (std::size_t r = 0; r < x.size(); ++r)
    for (std::size_t first = 0; first < model.width; first += depth) {
      row weights;
      for (const auto& key : keys)
        weights.push_back(
            std::exp(std::inner_product(&key[first], &key[first] + depth, &queries[r][first], 0.0) /
                     std::sqrt(static_cast<double>(depth))));
      const double sum = std::accumulate(weights.begin(), weights.end(), 0.0);
      for (std::size_t other = 0; other < x.size(); ++other)
        for (std::size_t i = first; i < first + depth; ++i)
          out[r][i] += weights[other] / sum * values[other][i];
    }
  return out;
}

/// The state of each token after the last layer.
rows plain_bert(const tiny_bert& model, const token_ids& ids) {
  rows x(ids.size(), row(model.width));
  rows places = x;
  for (std::size_t r = 0; r < ids.size(); ++r)
    for (std::size_t i = 0; i < model.width; ++i) {
      x[r][i] = tiny_bert::number("embeddings.word_embeddings.weight", ids[r] * model.width + i);
      places[r][i] = tiny_bert::number("embeddings.position_embeddings.weight", r * model.width + i) +
                     tiny_bert::number("embeddings.token_type_embeddings.weight", i);
    }
  x = normalised_sum(x, places, "embeddings.LayerNorm");
  for (std::size_t i = 0; i < model.layers; ++i) {
    const auto name = "encoder.layer." + std::to_string(i) + ".";
    const auto attended = attention(x, name + "attention.self.", model);
    x = normalised_sum(x, dense(attended, name + "attention.output.dense", model.width),
                       name + "attention.output.LayerNorm");
    auto hidden = dense(x, name + "intermediate.dense", model.intermediate);
    for (auto& one : hidden)
      for (auto& value : one)
        value *= (1 + std::erf(value / std::sqrt(2.0))) / 2;
    x = normalised_sum(x, dense(hidden, name + "output.dense", model.width), name + "output.LayerNorm");
  }
  return x;
}

std::string times(std::size_t count, const std::string& text) {
  std::string all;
  while (count-- > 0)
    all += text;
  return all;
}

std::unique_ptr<bert_model> tiny_model(text_prefixes prefixes = {}) {
  return bert_model::make(read_model(tiny_bert{}.files()).value(), std::move(prefixes)).value();
}

TEST(bert_model_test, every_kernel_agrees_with_the_plain_implementation) {
  for (const auto& model : {tiny_bert{}, tiny_bert{32, 1, 64, 1, "F16"}, tiny_bert{48, 2, 80, 1, "BF16"}}) {
    auto files = model.files();
    const auto by_mean = read_model(files).value();
    files["1_Pooling/config.json"] = R"({"pooling_mode_cls_token":true,"pooling_mode_mean_tokens":false})";
    const auto by_cls = read_model(files).value();
    // Each count of rows in a tile occurs.
    for (const std::size_t words : {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 14, 15, 30}) {
      const auto text = times(15, "ab q ").substr(0, words / 2 * 5 + words % 2 * 3);
      token_ids ids{1};
      by_mean->tokenizer.encode(text, ids);
      ids.push_back(2);
      const auto states = plain_bert(model, ids);
      row sum(model.width);
      for (const auto& state : states)
        std::ranges::transform(sum, state, sum.begin(), std::plus{});
      for (const auto& kernel : usable_bert_kernels()) {
        SCOPED_TRACE(model.type + ", " + std::string{kernel.name} + ", " + text);
        EXPECT_NEAR(cosine(bert_model::make(by_mean, {}, kernel).value()->embed(text).value().vectors, sum),
                    1, 1e-5);
        EXPECT_NEAR(
            cosine(bert_model::make(by_cls, {}, kernel).value()->embed(text).value().vectors, states[0]), 1,
            1e-5);
      }
    }
  }
}

TEST(bert_model_test, the_largest_sums_do_not_overflow) {
  const std::vector<float> same(bert_intermediate_max, -3);
  for (const auto& kernel : usable_bert_kernels()) {
    line_vector<std::int16_t> integers(same.size());
    const float scale = kernel.quantise(same.data(), same.size(), integers.data());
    dense_weights weights{same.size(), 1};
    weights.set_column(0, integers, scale);
    std::array<float, bert_lanes> out{};
    kernel.dense({integers.data(), same.size(), &scale, 1, &weights, out.data()});
    EXPECT_NEAR(out[0] / 9 / bert_intermediate_max, 1, 0.01) << kernel.name;
  }
}

TEST(bert_model_test, a_vector_does_not_depend_on_its_batch) {
  std::vector<std::string> texts{" \n", "\x01\xe2\x80\x8b"};
  for (std::size_t words = 70; words > 0; words -= 7)
    texts.push_back(times(words, words % 2 == 0 ? "a " : "ab. "));
  const auto together = tiny_model()->embed_all(texts, {text_role::stored}).texts;
  EXPECT_EQ(together[0].error().code, errc::invalid_argument);
  EXPECT_EQ(together[1].error().code, errc::invalid_argument);
  for (std::size_t i = 2; i < texts.size(); ++i)
    EXPECT_EQ(together[i].value().vectors, tiny_model()->embed(texts[i]).value().vectors) << i;
}

TEST(bert_model_test, prefixes_go_before_queries_and_each_passage) {
  const auto plain = tiny_model();
  const auto prefixed = tiny_model({"q ", "b b "});
  const std::vector texts{times(56, "a ")};
  const auto document = prefixed->embed_all(texts, {text_role::stored}).texts.at(0).value();
  auto twice = plain->embed("b b " + times(28, "a ")).value().vectors;
  twice.resize(2 * twice.size());
  std::copy_n(twice.begin(), twice.size() / 2, twice.begin() + std::ssize(twice) / 2);
  EXPECT_EQ(document.vectors, twice);
  EXPECT_EQ(document.passages.at(1).begin, 56U) << "positions are those of the text";
  EXPECT_EQ(prefixed->embed_all(texts, {text_role::query}).texts.at(0).value().vectors,
            plain->embed("q " + times(29, "a ")).value().vectors);
  const auto too_long = bert_model::make(read_model(tiny_bert{}.files()).value(), {times(17, "q "), ""});
  EXPECT_EQ(too_long.error().detail, "query_prefix or document_prefix has 17 tokens, the limit is 16");
}

TEST(bert_model_test, stops_within_a_long_text_when_the_time_is_over) {
  const std::vector texts{std::string{"a"}, times(1000, "a "), std::string{"b"}};
  std::int64_t left = 2;
  const auto made = tiny_model()->embed_all(texts, {text_role::write, [&] { return --left; }}).texts;
  EXPECT_TRUE(made[0]);
  EXPECT_EQ(made[1].error().code, errc::unavailable);
  EXPECT_EQ(made[2].error().code, errc::unavailable);
}

std::string source_path(const std::string& path) {
  const char* source = std::getenv("TROUPE_SOURCE_DIR");
  return std::string{source ? source : "."} + "/" + path;
}

#ifdef TROUPE_SANITIZED
/// Only every fifth text is embedded, because the network is slow under sanitizers.
constexpr std::size_t network_step = 5;
#else
constexpr std::size_t network_step = 1;
#endif

TEST(bert_model_test, minilm_gives_the_tokens_and_vectors_of_the_reference) {
  const auto data = bert_model_data::open(source_path("build/model/all-MiniLM-L6-v2"));
  ASSERT_TRUE(data) << data.error().detail << "; run deploy/fetch-model once";
  EXPECT_EQ((*data)->name, "all-MiniLM-L6-v2-13ba55c395cc1b26@1") << "another name embeds all values again";
  std::ifstream file{source_path("tests/data/minilm_reference.json")};
  const auto reference = boost::json::parse(file);
  const auto& texts = reference.at("texts").as_array();
  ASSERT_EQ(texts.size(), 10U);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const auto text = boost::json::value_to<std::string>(texts[i].at("text"));
    token_ids ids{(*data)->tokenizer.first_token()};
    (*data)->tokenizer.encode(text, ids);
    ids.push_back((*data)->tokenizer.last_token());
    EXPECT_EQ(ids, boost::json::value_to<token_ids>(texts[i].at("ids"))) << text;
    if (i % network_step != 0) continue;
    for (const auto& kernel : usable_bert_kernels()) {
      const auto made = bert_model::make(*data, {}, kernel).value()->embed(text).value();
      EXPECT_GT(cosine(made.vectors, boost::json::value_to<row>(texts[i].at("vector"))), 0.9999)
          << kernel.name << ": " << text;
    }
  }
}

} // namespace
} // namespace troupe::search::model_bert_tests
