#include "command/check_vectors.hpp"

#include "command/vectors.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::check_vectors_tests {
namespace {

using ::testing::HasSubstr;

put_embedding_operation given(std::string key, std::vector<float> numbers, std::size_t count = 1) {
  return {std::move(key),
          {},
          {},
          embedding_outcome::embedded,
          encode_vectors({std::vector<passage>(count), std::move(numbers)})};
}

/// Returns the error of check_vectors(), or an empty string. The collection "own" takes vectors of two
/// numbers.
std::string complaint(const operation& op, checked_vectors which, const embedding_model& of_cluster = {}) {
  const auto table =
      collection_table::of_listing({{{"own", {.prefix = "own/", .model = client_vectors(2)}}}});
  const transaction nested{{}, {}, {transaction{{}, {op, given("own/z", {1, 2})}, {}}}};
  const auto fits = check_vectors(nested, which, table, of_cluster);
  return fits ? "" : fits.error().detail;
}

TEST(check_vectors, vectors_that_are_too_large_or_have_no_direction_are_refused) {
  const auto l2 = client_vectors(2, vector_metric::l2);
  const auto cosine = client_vectors(2);
  EXPECT_FALSE(check_vectors(given("a", {1e17F, 0}), l2));
  EXPECT_TRUE(check_vectors(given("a", {0, -0.F}), l2));
  EXPECT_FALSE(check_vectors(given("a", {0, -0.F}), cosine));
  EXPECT_FALSE(check_vectors(given("a", {1e-30F, 0}), cosine));
  EXPECT_TRUE(check_vectors(given("a", {1e-3F, 0}), cosine));
  EXPECT_FALSE(check_vectors(given("a", {1, 0, 0, 0}, 2), cosine)) << "the second one";
}

TEST(check_vectors, each_key_has_the_dimension_of_its_collection_or_of_the_cluster) {
  const embedding_model cluster{embedding_provider::client, "m@1", 3};
  EXPECT_EQ(complaint(given("a", {1, 2, 3}), checked_vectors::all, cluster), "");
  EXPECT_THAT(complaint(given("a", {1, 2}), checked_vectors::all, cluster),
              HasSubstr("has 2 numbers, and the vectors of this cluster have 3"));
  EXPECT_THAT(complaint(given("a", {1, 2}), checked_vectors::of_clients, cluster), HasSubstr("have 3"));
  EXPECT_THAT(complaint(given("own/a", {1, 2, 3}), checked_vectors::of_clients, cluster),
              HasSubstr("its collection have 2"));
}

TEST(check_vectors, only_keys_that_take_vectors_get_or_keep_one) {
  const auto keeping = [](const char* key) {
    return put_operation{.key = key, .value = {}, .keep_vector = true};
  };
  EXPECT_THAT(complaint(given("a", {1, 2}), checked_vectors::all), HasSubstr("does not accept vectors"));
  EXPECT_THAT(complaint(keeping("a"), checked_vectors::all), HasSubstr("does not accept vectors"));
  EXPECT_EQ(complaint(keeping("own/a"), checked_vectors::all), "");
}

} // namespace
} // namespace troupe::check_vectors_tests
