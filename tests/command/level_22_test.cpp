// The encodings of collections' models and of retrieval.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_22_tests {
namespace {

TEST(level_22, collection_models_and_retrieval_options_round_trip_at_level_22) {
  for (const auto& c : samples::model_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), levels::collection_models);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
  for (const auto& search : samples::retrievals()) {
    const std::vector<request> batch{{1, 500, search}};
    EXPECT_EQ(decode_requests(encode_requests(batch)).value(), batch);
  }
}

TEST(level_22, answers_with_passages_models_and_plans_round_trip) {
  auto status = samples::some_status();
  collection_listing listing{{{"a", {"a/"}}}};
  status.search.vectors_waiting = 5;
  listing.collections[0].settings.model = client_vectors(2);
  listing.collections[0].model = model_id{7};
  const std::vector<answer> now{
      {1, samples::some_retrieved()}, {2, status}, {3, listing}, {4, samples::some_planned()}};
  EXPECT_EQ(decode_answers(encode_answers(now)).value(), now);
}

TEST(level_22, a_hit_with_damaged_vectors_is_refused) {
  auto found = samples::some_retrieved();
  found.hits[0].vectors = blob{"damaged"};
  EXPECT_FALSE(decode_answers(encode_answers({{1, found}})));
}

} // namespace
} // namespace troupe::level_22_tests
