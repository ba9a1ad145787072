// Vectors that are equal, nearly equal, or crowded around one point hide no others.

#include "search/vectors/vector_graph.hpp"
#include "tests/support/fault_file.hpp"
#include "vector_support.hpp"

#include <gtest/gtest.h>

namespace troupe::search::vector_places_tests {
namespace {

constexpr std::uint32_t dimension = 48;

vector_settings settings_for(vector_metric m) {
  vector_settings s;
  s.dimension = dimension;
  s.distance = m;
  s.scan_below = 0;
  return s;
}

void link_all(vector_index& index) {
  while (index.link_some(1'000)) {
  }
}

/// Vectors around one centre. The seed is fixed: an approximate search may miss a vector with another one.
class crowd {
public:
  crowd() {
    for (std::uint32_t i = 0; i < dimension; ++i)
      centre_.push_back(dice_.real());
  }
  /// `spread`: largest difference of a number to that of the centre.
  std::vector<float> draw(float spread) {
    auto v = centre_;
    for (auto& x : v)
      x += spread * dice_.real();
    return v;
  }

private:
  dice dice_{5};
  std::vector<float> centre_;
};

/// The documents that are not the best hit, or as good as it, for a query close to their own vector. A query
/// with the very vector is no test of the graph, because the index looks that one up.
std::vector<doc_id> lost(const vector_index& index, const std::map<doc_id, std::vector<float>>& vectors) {
  dice random{7};
  std::vector<doc_id> missing;
  for (auto& [d, v] : vectors) {
    auto near = v;
    for (auto& x : near)
      x += 0.01f * random.real();
    doc_set only;
    only.insert(d);
    auto best = index.search(near, 1)->at(0).score;
    if (best < index.search_exactly(near, 1, &only)->at(0).score - 1e-6) missing.push_back(d);
  }
  return missing;
}

class vector_crowd : public testing::TestWithParam<vector_metric> {};

TEST_P(vector_crowd, equal_vectors_hide_no_others) {
  auto settings = settings_for(GetParam());
  // Exactly the same, different in their last bits, and different but much alike. The search is approximate:
  // of 3,200 vectors it may miss a few, but none because of equal ones.
  for (auto [spread, lost_max] : {std::pair{0.f, 0u}, {1e-7f, 3u}, {1e-2f, 3u}}) {
    SCOPED_TRACE(spread);
    crowd source;
    vector_index index{settings};
    std::map<doc_id, std::vector<float>> vectors;
    for (doc_id d = 0; d < 3'200; ++d)
      vectors[d] = source.draw(d < 100 || d >= 700 ? 0.5f : spread);
    for (auto& [d, v] : vectors)
      ASSERT_TRUE(index.put(d, v).has_value());
    link_all(index);

    fault_file_system disk;
    ASSERT_TRUE(disk.make_folder("data").has_value());
    ASSERT_TRUE(index.save(disk, "data/v").has_value());
    auto loaded = vector_index::load(disk, "data/v", settings);
    ASSERT_TRUE(loaded.has_value()) << loaded.error().detail;
    EXPECT_LE(lost(*loaded, vectors).size(), lost_max);

    // More than half of the places lose their documents, so the graph is rebuilt.
    for (doc_id d = 0; d < 3'200; ++d)
      if (d % 3 != 0) {
        loaded->erase(d);
        vectors.erase(d);
      }
    link_all(*loaded);
    EXPECT_LE(lost(*loaded, vectors).size(), lost_max);
  }
}

TEST_P(vector_crowd, every_vector_is_found_after_many_deletes_and_overwrites) {
  auto settings = settings_for(GetParam());
  crowd source;
  vector_index index{settings};
  std::map<doc_id, std::vector<float>> vectors;
  dice random{3};
  for (int step = 0; step < 6'000; ++step) {
    auto d = static_cast<doc_id>(random.below(1'500));
    if (random.below(4) == 0) {
      index.erase(d);
      vectors.erase(d);
    } else {
      vectors[d] = source.draw(random.below(2) == 0 ? 0.1f : 0.5f);
      ASSERT_TRUE(index.put(d, vectors[d]).has_value());
    }
    index.link_some(2);
  }
  link_all(index);
  EXPECT_EQ(lost(index, vectors), std::vector<doc_id>{});
}

INSTANTIATE_TEST_SUITE_P(metrics, vector_crowd, testing::Values(vector_metric::cosine, vector_metric::l2));

TEST(vector_places, a_rewrite_with_the_same_vector_leaves_the_graph_as_it_is) {
  vector_index index{settings_for(vector_metric::cosine)};
  crowd source;
  std::map<doc_id, std::vector<float>> vectors;
  for (doc_id d = 0; d < 500; ++d) {
    vectors[d] = source.draw(0.5f);
    ASSERT_TRUE(index.put(d, vectors[d]).has_value());
  }
  link_all(index);
  auto memory = index.memory_bytes();
  for (int times = 0; times < 1'500; ++times) {
    ASSERT_TRUE(index.put(7, vectors[7]).has_value());
    link_all(index);
    ASSERT_LT(index.memory_bytes(), memory + 4 * dimension);
  }
  EXPECT_EQ(lost(index, vectors), std::vector<doc_id>{});
}

TEST(vector_places, each_of_nearly_equal_vectors_has_its_own_score) {
  auto settings = settings_for(vector_metric::l2);
  settings.dimension = 3;
  vector_index index{settings};
  // Neighbouring numbers of 24 bits, which share a place.
  auto vector_of = [](doc_id d) {
    return std::vector<float>{16'000'000.f + static_cast<float>(d % 8),
                              16'000'000.f + static_cast<float>(d / 8), 1};
  };
  for (doc_id d = 0; d < 64; ++d) {
    ASSERT_TRUE(index.put(d, vector_of(d)).has_value());
    ASSERT_TRUE(index.put(100 + d, vector_of(d)).has_value());
  }
  link_all(index);
  for (doc_id d = 0; d < 64; ++d) {
    auto hits = *index.search(vector_of(d), 3);
    ASSERT_EQ(hits.size(), 3u);
    EXPECT_EQ(hits[0].doc, d);
    EXPECT_EQ(hits[0].score, 1);
    EXPECT_EQ(hits[1].doc, 100 + d);
    EXPECT_EQ(hits[1].score, 1);
    EXPECT_EQ(hits[2].score, 0.5);
    EXPECT_TRUE(index.holds(d, vector_of(d)));
  }
}

TEST(vector_places, a_filter_finds_any_of_the_documents_with_one_vector) {
  vector_index index{settings_for(vector_metric::cosine)};
  crowd source;
  auto same = source.draw(0.5f);
  for (doc_id d = 0; d < 2'000; ++d)
    ASSERT_TRUE(index.put(d, d % 2 == 0 ? same : source.draw(0.5f)).has_value());
  link_all(index);
  doc_set some;
  for (doc_id d = 1'000; d < 2'000; ++d)
    some.insert(d);
  auto hits = *index.search(same, 20, &some);
  ASSERT_EQ(hits.size(), 20u);
  for (std::size_t i = 0; i < hits.size(); ++i)
    EXPECT_EQ(hits[i].doc, 1'000 + 2 * i);
}

TEST(vector_graph, every_vector_can_be_reached_from_every_other) {
  for (std::uint32_t m : {2, 16}) {
    auto settings = settings_for(vector_metric::l2);
    settings.m = m;
    settings.ef_construction = m;
    vector_graph graph{settings};
    crowd source;
    for (int i = 0; i < 1'500; ++i)
      graph.add(stored_vector{source.draw(i % 3 == 0 ? 0.5f : 0.01f)});
    std::vector<vector_graph::neighbour> found;
    for (int i = 0; i < 20; ++i) {
      graph_walk walk;
      ASSERT_TRUE(graph.search(vector_probe{source.draw(0.5f)}, graph.size(), {}, 10'000'000, walk, found));
      EXPECT_EQ(found.size(), graph.size());
    }
  }
}

TEST(inner_product, recall_does_not_suffer_from_different_lengths) {
  auto settings = settings_for(vector_metric::inner_product);
  settings.ef_construction = 200;
  constexpr std::size_t k = 100;
  // Lengths differ by a factor of 5, and of 50.
  for (auto range : {0.8f, 2.f}) {
    clusters source{7, 40, dimension};
    dice random{9};
    vector_index index{settings};
    for (doc_id d = 0; d < 3'000; ++d) {
      auto v = source.draw();
      auto factor = std::exp(range * random.real());
      for (auto& x : v)
        x *= factor;
      ASSERT_TRUE(index.put(d, v).has_value());
    }
    link_all(index);
    std::size_t found = 0;
    for (int i = 0; i < 50; ++i) {
      auto query = source.draw();
      auto exact = *index.search_exactly(query, k);
      auto hits = *index.search(query, k);
      for (auto& hit : hits)
        found += std::any_of(exact.begin(), exact.end(), [&](auto& e) { return e.doc == hit.doc; });
    }
    EXPECT_GE(static_cast<double>(found) / (50 * k), 0.95) << range;
  }
}

} // namespace
} // namespace troupe::search::vector_places_tests
