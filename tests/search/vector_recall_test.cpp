// Recall at 10 of the graph compared with an exact scan, on clustered vectors.

#include "vector_support.hpp"

#include <gtest/gtest.h>

#include <thread>

namespace troupe::search::vector_recall_tests {
namespace {

constexpr std::size_t k = 10;

double recall(const vector_index& index, clusters& source, const doc_set* within, int queries) {
  std::size_t found = 0;
  for (int i = 0; i < queries; ++i) {
    auto query = source.draw();
    auto exact = *index.search_exactly(query, k, within);
    auto hits = *index.search(query, k, within);
    EXPECT_EQ(hits.size(), k);
    for (auto& hit : hits)
      found += std::any_of(exact.begin(), exact.end(), [&](auto& e) { return e.doc == hit.doc; });
  }
  return static_cast<double>(found) / (static_cast<double>(k) * queries);
}

void share_work_backwards(std::size_t threads, std::size_t count,
                          const std::function<void(std::size_t)>& part) {
  std::vector<std::jthread> all;
  for (std::size_t first = 0; first < threads; ++first)
    all.emplace_back([=, &part] {
      for (auto i = first; i < count; i += threads)
        part(count - 1 - i);
    });
}

class vector_recall : public testing::TestWithParam<vector_metric> {};

TEST_P(vector_recall, stays_high_with_updates_deletes_and_filters) {
  auto seed = given_seed();
  vector_settings settings;
  settings.dimension = 48;
  settings.distance = GetParam();
  settings.scan_below = 100;
  settings.ef_construction = 100;
  settings.threads = 4;
  settings.share_work = share_work_backwards;
  vector_index index{settings};
  clusters source{seed, 40, settings.dimension};
  dice random{seed};
  constexpr doc_id docs = 2'500;
  for (doc_id d = 0; d < docs; ++d)
    ASSERT_TRUE(index.put(d, source.draw()).has_value());
  while (index.link_some(100)) {
  }
  EXPECT_GE(recall(index, source, nullptr, 60), 0.95);

  // Between two rebuilds, with some vectors not linked yet.
  for (doc_id d = 0; d < 600; ++d)
    if (d % 2 == 0)
      index.erase(d);
    else
      ASSERT_TRUE(index.put(d, source.draw()).has_value());
  index.link_some(50);
  EXPECT_GE(recall(index, source, nullptr, 60), 0.95);

  doc_set most;
  for (doc_id d = 0; d < docs; ++d)
    if (random.below(10) < 8) most.insert(d);
  EXPECT_GE(recall(index, source, &most, 60), 0.95);
}

TEST_P(vector_recall, pages_beyond_ef_seldom_repeat_a_hit) {
  vector_settings settings;
  settings.dimension = 8;
  settings.distance = GetParam();
  settings.scan_below = 0;
  vector_index index{settings};
  clusters source{given_seed(), 1, settings.dimension};
  for (doc_id d = 0; d < 3'000; ++d)
    ASSERT_TRUE(index.put(d, source.draw()).has_value());
  while (index.link_some(100)) {
  }
  int repeats = 0;
  for (int i = 0; i < 100; ++i) {
    const auto query = source.draw();
    repeats += index.search(query, 100, nullptr)->back().doc != index.search(query, 110, nullptr)->at(99).doc;
  }
  EXPECT_LE(repeats, 25); // about 75 without spare candidates
}

INSTANTIATE_TEST_SUITE_P(metrics, vector_recall,
                         testing::Values(vector_metric::cosine, vector_metric::inner_product,
                                         vector_metric::l2));

} // namespace
} // namespace troupe::search::vector_recall_tests
