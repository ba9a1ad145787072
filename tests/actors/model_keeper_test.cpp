#include "actors/search/model_keeper.hpp"

#include "tests/actors/captured_log.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace troupe::model_keeper_tests {
namespace {

TEST(model_keeper, the_error_about_kept_vectors_is_repeated_each_minute) {
  const embedder_options without_model;
  pending_values cluster;
  cluster.embedding.model = client_vectors(2);
  model_keeper keeper{without_model};
  test::captured_log log;
  for (std::int64_t now_ms = 0; now_ms < 150'000; now_ms += 1'000)
    EXPECT_EQ(keeper.compare_with(cluster, now_ms), model_keeper::step::wait);
  EXPECT_EQ(std::ranges::count(log.take(), '\n'), 3);
}

} // namespace
} // namespace troupe::model_keeper_tests
