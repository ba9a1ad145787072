// The state machine decides whether a write keeps its vector, without using the code of the search engine.
// These tests check that both extract the same text from a value.

#include "search/engine/chosen_fields.hpp"
#include "storage/state/embedded_text.hpp"
#include "tests/seed.hpp"
#include "tests/storage/random_json.hpp"

#include <gtest/gtest.h>

namespace troupe::embedded_text_tests {
namespace {

using storage::testing::random_json;

std::string text_of(const std::string& value, std::span<const std::string> fields) {
  return search::embeddable_text({"k", value, media_type::json, {}}, fields);
}

TEST(embedded_text, values_are_alike_exactly_if_the_model_gets_the_same_text) {
  std::mt19937_64 random{test_seed()};
  const std::vector<std::string> choices[]{{}, {"a"}, {"a.b"}, {".a"}};
  int alike = 0;
  for (int round = 0; round < 20'000; ++round) {
    const auto a = random_json(random, 3);
    const auto b = random_json(random, 3);
    for (const auto& fields : choices) {
      const bool same = text_of(a, fields) == text_of(b, fields);
      ASSERT_EQ(storage::same_embedded_text(a, b, fields, levels::whole_embeddings), same)
          << a << " and " << b;
      alike += same && a != b && !text_of(a, fields).empty() ? 1 : 0;
    }
  }
  EXPECT_GT(alike, 100);
}

TEST(embedded_text, a_change_deep_within_a_value_counts_from_the_level_that_embeds_it) {
  const auto a = std::string(65, '[') + R"("x")" + std::string(65, ']');
  const auto b = std::string(65, '[') + R"("y")" + std::string(65, ']');
  EXPECT_NE(text_of(a, {}), text_of(b, {}));
  EXPECT_FALSE(storage::same_embedded_text(a, b, {}, levels::whole_embeddings));
  EXPECT_TRUE(storage::same_embedded_text(a, b, {}, levels::whole_embeddings - 1));
}

} // namespace
} // namespace troupe::embedded_text_tests
