// The encodings of writes that keep what they do not name.

#include "command/codec.hpp"
#include "tests/command/command_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::level_25_tests {
namespace {

TEST(level_25, its_commands_round_trip_and_need_it) {
  for (const auto& c : samples::lossless_commands()) {
    const auto bytes = encode_command(c);
    EXPECT_EQ(level_needed(bytes.view()), levels::lossless_writes);
    EXPECT_EQ(decode_command(bytes.view()).value(), c);
  }
}

TEST(level_25, a_search_needs_it_just_if_the_level_before_would_lose_a_part) {
  std::vector<search_request> all(6);
  all[1].relevant = true;
  all[2].relevant = false;
  all[3].optional_stop_words = false;
  all[4].patched_fields = {"sla"};
  all[5].further = {all[2]};
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::vector<request> batch{{1, 500, all[i]}};
    EXPECT_EQ(decode_requests(encode_requests(batch, feature_level_newest)).value(), batch);
    EXPECT_EQ(decode_requests(encode_requests(batch, 24)).value() != batch, i >= 2);
  }
}

TEST(level_25, the_cause_of_a_refusal_reaches_the_client) {
  command_result refused;
  refused.code = outcome::loses_vector;
  refused.cause = "the put of \"k\"";
  const answer written{1, refused};
  EXPECT_EQ(decode_answers(encode_answers({written})).value().at(0), written);
}

TEST(level_25, the_vectors_of_a_value_fit_a_command_at_every_dimension) {
  EXPECT_EQ(passages_max_of(1'536, levels::whole_embeddings), 2'048U);
  EXPECT_EQ(passages_max_of(1'536, levels::whole_embeddings - 1), 64U);
  const auto largest = limits::vector_dimension_max;
  EXPECT_LE(encoded_vectors_size(passages_max_of(largest, feature_level_newest), largest),
            limits::vectors_bytes_max);
}

} // namespace
} // namespace troupe::level_25_tests
