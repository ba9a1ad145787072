// What feature level 9 adds to commands, requests and answers, and that older levels keep their bytes.

#include "command/codec.hpp"
#include "command/limits.hpp"

#include <gtest/gtest.h>

namespace troupe::level_9_tests {
namespace {

embedding_model usual_model() {
  return {embedding_provider::http, "m", 2, vector_metric::cosine};
}

std::vector<command> new_commands() {
  std::vector<embedding_model> models(3, usual_model());
  models[0].passage_bytes = 500;
  models[1].query_prefix = "query: ";
  models[2].document_prefix = "passage: ";
  const add_token token{{{1, 2, 3, 4}}, "admin", "initial", 0, 100};
  std::vector<command> all{{{}, {}, retry_embeddings{}},
                           {{}, {}, access_change{initial_administrator{token}}}};
  for (const auto& model : models)
    all.push_back({{}, {}, set_embedding{model}});
  return all;
}

TEST(level_9, new_commands_need_level_9_and_round_trip_with_and_without_an_author) {
  for (auto c : new_commands())
    for (const auto author : {anonymous_caller, member_caller}) {
      c.author = author;
      const auto bytes = encode_command(c);
      EXPECT_EQ(level_needed(bytes.view()), 9u);
      EXPECT_EQ(encoded_size(c), bytes.size());
      const auto decoded = decode_command(bytes.view());
      ASSERT_TRUE(decoded) << decoded.error().detail;
      EXPECT_EQ(*decoded, c);
    }
}

TEST(level_9, a_new_command_under_an_older_version_is_malformed) {
  for (const auto& c : new_commands())
    for (char version = 1; version < static_cast<char>(command_format_version_level_9); ++version) {
      std::string bytes{encode_command(c).view()};
      bytes[0] = version;
      EXPECT_FALSE(decode_command(bytes)) << "version " << int{version};
    }
}

TEST(level_9, a_model_without_text_settings_does_not_need_level_9) {
  EXPECT_EQ(level_needed(encode_command({{}, {}, set_embedding{usual_model()}}).view()), feature_level_first);
}

TEST(level_9, prefixes_are_bounded) {
  auto model = usual_model();
  const command_bounds bounds{100, 100, limits::command_bytes_max};
  model.query_prefix.assign(limits::model_prefix_bytes_max, 'q');
  EXPECT_TRUE(validate({{}, {}, set_embedding{model}}, bounds));
  model.query_prefix += 'q';
  EXPECT_FALSE(validate({{}, {}, set_embedding{model}}, bounds));
  EXPECT_FALSE(decode_command(encode_command({{}, {}, set_embedding{model}}).view()));
}

TEST(level_9, a_lease_query_asks_for_the_time_left) {
  const std::vector<request> timed{{1, 100, read_request{lease_query{{}, {}, true}}}};
  EXPECT_EQ(decode_requests(encode_requests(timed)).value(), timed);
}

TEST(level_9, answers_with_its_members_round_trip) {
  query_result leases;
  leases.leases = {{lease_id{1}, 5'000, 0, 1'200}};
  cluster_status status;
  status.search.failed = 3;
  const std::vector<answer> answers{{1, leases}, {2, status}};
  EXPECT_EQ(decode_answers(encode_answers(answers)).value(), answers);
}

} // namespace
} // namespace troupe::level_9_tests
