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
      ASSERT_EQ(storage::same_embedded_text(a, b, fields), same) << a << " and " << b;
      alike += same && a != b && !text_of(a, fields).empty() ? 1 : 0;
    }
  }
  EXPECT_GT(alike, 100);
}

TEST(embedded_text, state_machine_and_search_have_the_same_json_depth_limit) {
  for (const auto depth : {search::json_depth_max, search::json_depth_max + 1}) {
    const auto a = std::string(depth, '[') + R"("x")" + std::string(depth, ']');
    const auto b = std::string(depth, '[') + R"("y")" + std::string(depth, ']');
    EXPECT_EQ(storage::same_embedded_text(a, b, {}), text_of(a, {}) == text_of(b, {})) << depth;
  }
}

} // namespace
} // namespace troupe::embedded_text_tests
