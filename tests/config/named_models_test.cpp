// The tables [embedding.models.NAME].

#include "tests/config/config_support.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::config::named_models_tests {
namespace {

using testing::problems_of;

constexpr const char* http = "provider = 'http'\nurl = 'http://h'\nname = 'm'\ndimension = 3\n";
constexpr const char* builtin = "provider = 'builtin'\n";

std::string named(const std::string& alias) {
  return "[embedding.models." + alias + "]\n";
}

TEST(named_models, share_no_values_with_other_tables) {
  const auto plain = std::string{"[embedding]\n"} + http;
  const auto keyed = plain + "api_key_file = 'k'\nretries = 9\n";
  const auto all =
      parse_cluster(keyed + named("a") + builtin + "threads = 2\n" + named("b") + http, "c.toml");
  ASSERT_TRUE(all) << all.error().detail;
  EXPECT_EQ(all->embedding, parse_cluster(keyed, "c.toml")->embedding);
  EXPECT_EQ(all->embedding_models.at("a").threads, 2U);
  EXPECT_EQ(all->embedding_models.at("b"), parse_cluster(plain, "c.toml")->embedding);
}

TEST(named_models, the_printed_configuration_has_all_models_and_masks_proxy_passwords) {
  testing::start start;
  start.flags.config = "c.toml";
  start.files["c.toml"] =
      named("'a@1.5'") + builtin + "model_dir = 'd'\n" + named("b") + http + "proxy = 'http://me:secret@p'\n";
  auto node = start.load();
  ASSERT_TRUE(node) << node.error().detail;
  const auto again = parse_cluster(describe(*node), "c.toml");
  ASSERT_TRUE(again) << again.error().detail;
  node->embedding_models.at("b").proxy = "http://me:***@p";
  EXPECT_EQ(again->all_models(), node->all_models());
}

TEST(named_models, more_than_16_models_are_refused) {
  std::string text;
  for (int i = 0; i < 16; ++i)
    text += named(std::to_string(i)) + builtin;
  EXPECT_EQ(problems_of(text), "");
  EXPECT_EQ(problems_of(text + named("x") + builtin), "c.toml:1: embedding.models: has more than 16 models");
}

TEST(named_models, mistakes_name_their_table_and_line) {
  const auto x = named("a") + builtin + named("x");
  const std::pair<std::string, std::string> cases[] = {
      {x, "3: embedding.models.x: a named model needs provider"},
      {x + "provider = 'client'", "4: embedding.models.x.provider: a named model needs provider"},
      {x + "provider = 'http'", "4: embedding.models.x.provider: \"http\" needs name"},
      {x + builtin + "name = 'm'", "5: embedding.models.x.name: belongs to provider = \"http\","},
      {x + builtin + "threads = 257", "5: embedding.models.x.threads: 257 is out of range"},
      {x + builtin + "thread = 1", "5: embedding.models.x.thread: there is no such key; did you mean"},
      {x + builtin + "models.y = {}", "5: embedding.models.x.models: does not belong here"},
      {x + http + "replace = true", "8: embedding.models.x.replace: has no effect"},
      {x + http + "api_key_header = 'k'", "8: embedding.models.x.api_key_header: needs api_key_file"},
      {named("''") + builtin, "1: embedding.models.\"\": the name of a model has"},
      {"[embedding.models]\nurl = 'u'", "2: embedding.models.url: is a string; write a table"},
      {"[[embedding.models]]", "1: embedding.models: is an array; write a table"},
  };
  for (const auto& [text, problem] : cases)
    EXPECT_THAT(problems_of(text), ::testing::StartsWith("c.toml:" + problem)) << text;
  EXPECT_EQ(for_model("", "[embedding] url"), "[embedding] url");
  EXPECT_EQ(for_model("x", "[embedding] url"), "[embedding.models.x] url");
}

} // namespace
} // namespace troupe::config::named_models_tests
