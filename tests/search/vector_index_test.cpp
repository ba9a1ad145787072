// Random inserts, updates and deletes; every search result is compared with an exact scan.

#include "vector_support.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace troupe::search::vector_index_tests {
namespace {

vector_settings small(vector_metric m = vector_metric::cosine) {
  vector_settings s;
  s.dimension = 16;
  s.distance = m;
  s.m = 8;
  s.ef_construction = 40;
  s.ef = 16;
  s.scan_below = 0;
  s.rebuild_at = 0.3;
  return s;
}

/// Expects an exact result: the same scores in the same order. Documents whose scores are nearly equal may be
/// swapped.
void expect_exact(const std::vector<vector_hit>& hits, const plain_vectors& plain,
                  const std::vector<float>& query, std::size_t k, const doc_set* within) {
  auto expected = plain.search(query, k, within);
  ASSERT_EQ(hits.size(), expected.size());
  for (std::size_t i = 0; i < hits.size(); ++i) {
    ASSERT_NEAR(hits[i].score, expected[i].score, 1e-4) << i;
    ASSERT_NEAR(hits[i].score, plain.score(query, hits[i].doc, hits[i].passage), 1e-4);
  }
}

/// Expects what also holds for approximate results: the requested number of hits, no document twice or
/// outside the filter, correct scores in descending order.
void expect_sound(const std::vector<vector_hit>& hits, const plain_vectors& plain,
                  const std::vector<float>& query, std::size_t k, const doc_set* within) {
  ASSERT_EQ(hits.size(), plain.search(query, k, within).size());
  doc_set seen;
  for (std::size_t i = 0; i < hits.size(); ++i) {
    auto& hit = hits[i];
    ASSERT_TRUE(plain.docs.count(hit.doc) != 0 && !seen.contains(hit.doc));
    ASSERT_TRUE(within == nullptr || within->contains(hit.doc));
    seen.insert(hit.doc);
    ASSERT_NEAR(hit.score, plain.score(query, hit.doc, hit.passage), 1e-4);
    if (i == 0) continue;
    auto& before = hits[i - 1];
    ASSERT_TRUE(before.score > hit.score || (before.score == hit.score && before.doc < hit.doc));
  }
}

void live_randomly(std::uint64_t seed, vector_metric m, int steps) {
  SCOPED_TRACE("seed " + std::to_string(seed) + " metric " + std::to_string(static_cast<int>(m)));
  auto settings = small(m);
  vector_index index{settings};
  plain_vectors plain{settings};
  dice random{seed};
  clusters source{seed, 12, settings.dimension};
  for (int step = 0; step < steps; ++step) {
    auto d = static_cast<doc_id>(random.below(400));
    auto what = random.below(100);
    if (what < 55) {
      auto v = source.draw(random.below(5) == 0 ? 1 + random.below(6) : 1);
      ASSERT_TRUE(index.put(d, v).has_value());
      plain.docs[d] = v;
    } else if (what < 75) {
      index.erase(d);
      plain.docs.erase(d);
    } else if (what < 90) {
      index.link_some(random.below(60));
    } else {
      auto query = source.draw();
      doc_set some;
      auto one_in = 1 + random.below(8);
      for (doc_id each = 0; each < 400; ++each)
        if (random.below(one_in) == 0) some.insert(each);
      auto within = random.below(3) == 0 ? nullptr : &some;
      auto k = 1 + random.below(random.below(4) == 0 ? 500 : 12);
      ASSERT_NO_FATAL_FAILURE(expect_exact(*index.search_exactly(query, k, within), plain, query, k, within));
      ASSERT_NO_FATAL_FAILURE(expect_sound(*index.search(query, k, within), plain, query, k, within));
    }
    ASSERT_EQ(index.documents(), plain.docs.size());
    ASSERT_EQ(index.contains(d), plain.docs.count(d) != 0);
  }
  while (index.link_some(50)) {
  }
  EXPECT_EQ(index.waiting(), 0u);
  std::size_t vectors = 0;
  for (auto& [d, v] : plain.docs) {
    vectors += v.size() / settings.dimension;
    ASSERT_TRUE(index.holds(d, v));
  }
  EXPECT_EQ(index.vectors(), vectors);
}

TEST(vector_index, finds_the_same_as_an_exact_scan) {
  auto seed = given_seed();
  live_randomly(seed, vector_metric::cosine, 3'000);
  live_randomly(seed + 1, vector_metric::inner_product, 3'000);
  live_randomly(seed + 2, vector_metric::l2, 3'000);
}

TEST(vector_index, refuses_invalid_vectors_and_keeps_the_old_ones) {
  constexpr auto infinity = std::numeric_limits<float>::infinity();
  constexpr auto nan = std::numeric_limits<float>::quiet_NaN();
  for (auto m : {vector_metric::cosine, vector_metric::inner_product, vector_metric::l2}) {
    vector_index index{small(m)};
    std::vector<float> good(16, 0.5f);
    ASSERT_TRUE(index.put(3, good).has_value());
    std::vector<std::vector<float>> bad{
        {}, std::vector<float>(15, 1.f), std::vector<float>(17, 1.f), good, good};
    bad[3][7] = infinity;
    bad[4][15] = nan;
    bad.push_back(std::vector<float>(16 * 2'049, 1.f)); // one more than passages_max
    if (m == vector_metric::cosine) bad.push_back(std::vector<float>(16, 0.f));
    if (m != vector_metric::cosine) bad.push_back(std::vector<float>(16, 2e16f));
    for (auto& v : bad) {
      auto put = index.put(3, v);
      ASSERT_FALSE(put.has_value());
      EXPECT_EQ(put.error().code, errc::invalid_argument);
      EXPECT_FALSE(index.search(v, 1).has_value());
      EXPECT_FALSE(index.search_exactly(v, 1).has_value());
    }
    EXPECT_FALSE(index.search(std::vector<float>(32, 1.f), 1).has_value()) << "a query is one vector";
    EXPECT_TRUE(index.holds(3, good));
    EXPECT_EQ(index.search(good, 5)->size(), 1u);
  }
}

TEST(vector_index, accepts_the_smallest_and_largest_numbers_that_have_a_direction) {
  vector_index index{small()};
  ASSERT_TRUE(index.put(0, std::vector<float>(16, std::numeric_limits<float>::max())).has_value());
  ASSERT_TRUE(index.put(1, std::vector<float>(16, -std::numeric_limits<float>::denorm_min())).has_value());
  auto hits = *index.search(std::vector<float>(16, 1.f), 2);
  ASSERT_EQ(hits.size(), 2u);
  EXPECT_EQ(hits[0].doc, 0u);
  EXPECT_NEAR(hits[0].score, 1, 1e-6);
  EXPECT_NEAR(hits[1].score, -1, 1e-6);
}

TEST(vector_index, finds_vectors_not_yet_linked_and_no_erased_ones) {
  vector_index index{small()};
  clusters source{1, 4, 16};
  auto first = source.draw();
  auto second = source.draw();
  ASSERT_TRUE(index.put(0, first).has_value());
  EXPECT_EQ(index.waiting(), 1u);
  EXPECT_NEAR(index.search(first, 1)->at(0).score, 1, 1e-6);
  EXPECT_FALSE(index.link_some(10));
  EXPECT_EQ(index.waiting(), 0u);
  ASSERT_TRUE(index.put(0, second).has_value());
  EXPECT_NEAR(index.search(second, 1)->at(0).score, 1, 1e-6);
  EXPECT_LT(index.search(first, 1)->at(0).score, 0.999);
  index.erase(0);
  EXPECT_TRUE(index.search(first, 1)->empty());
  EXPECT_EQ(index.documents(), 0u);
  EXPECT_EQ(index.vectors(), 0u);
}

TEST(vector_index, orders_equal_scores_by_document_or_by_key) {
  std::vector<std::string> keys;
  for (doc_id d = 0; d < 100; ++d)
    keys.push_back(std::to_string(999 - d));
  vector_tie_break by_key{[](const void* all, doc_id d) -> std::string_view {
                            return static_cast<const std::vector<std::string>*>(all)->at(d);
                          },
                          &keys};
  for (std::size_t scan_below : {std::size_t{0}, std::size_t{10'000}})
    for (auto ties : {vector_tie_break{}, by_key}) {
      auto settings = small();
      settings.scan_below = scan_below;
      vector_index index{settings, ties};
      std::vector<float> v(16, 1.f);
      for (doc_id d = 0; d < 100; ++d)
        ASSERT_TRUE(index.put(d, v).has_value());
      while (index.link_some(100)) {
      }
      for (std::size_t k : {5, 100}) {
        auto hits = *index.search(v, k);
        ASSERT_EQ(hits.size(), k);
        for (doc_id d = 0; d < k; ++d)
          EXPECT_EQ(hits[d].doc, ties.keys == nullptr ? d : 99 - d);
      }
    }
}

TEST(vector_index, shows_each_document_once_by_its_best_passage) {
  vector_index index{small(vector_metric::inner_product)};
  // All near vectors belong to one document, so the search has to continue past them.
  std::vector<float> many(16 * 64, 0.f);
  for (std::size_t p = 0; p < 64; ++p)
    many[p * 16] = 10 + static_cast<float>(p);
  ASSERT_TRUE(index.put(7, many).has_value());
  for (doc_id d = 8; d < 60; ++d) {
    std::vector<float> v(16, 0.f);
    v[0] = 1.f / static_cast<float>(d);
    ASSERT_TRUE(index.put(d, v).has_value());
  }
  while (index.link_some(7)) {
  }
  std::vector<float> query(16, 0.f);
  query[0] = 1;
  auto hits = *index.search(query, 20);
  ASSERT_EQ(hits.size(), 20u);
  EXPECT_EQ(hits[0].doc, 7u);
  EXPECT_EQ(hits[0].passage, 63u);
  EXPECT_EQ(hits[0].score, 73);
  for (std::size_t i = 1; i < hits.size(); ++i)
    EXPECT_EQ(hits[i].doc, 7 + i);
}

TEST(vector_index, hidden_documents_are_not_found_and_not_counted) {
  vector_index index{small()};
  clusters source{5, 4, 16};
  std::vector<std::vector<float>> vectors;
  for (doc_id d = 0; d < 40; ++d) {
    vectors.push_back(source.draw(2));
    ASSERT_TRUE(index.put(d, vectors.back()).has_value());
  }
  index.link_some(50); // some linked, some not
  for (doc_id d = 0; d < 40; d += 2)
    index.hide(d);
  EXPECT_EQ(index.documents(), 20u);
  EXPECT_EQ(index.vectors(), 40u);
  for (auto& hit : *index.search(source.draw(), 40))
    EXPECT_EQ(hit.doc % 2, 1u);
  EXPECT_EQ(index.search(source.draw(), 40)->size(), 20u);
  EXPECT_TRUE(index.holds(0, vectors[0]));
  EXPECT_FALSE(index.holds(0, vectors[1]));
  index.show(0);
  EXPECT_EQ(index.search(source.draw(), 40)->size(), 21u);
  index.erase(2);
  index.show(2);
  EXPECT_EQ(index.documents(), 21u);
  for (doc_id d = 0; d < 40; ++d)
    index.hide(d);
  EXPECT_TRUE(index.search(source.draw(), 40)->empty());
  EXPECT_EQ(index.vectors(), 0u);
}

TEST(vector_index, reclaims_the_space_of_replaced_vectors) {
  auto settings = small();
  vector_index index{settings};
  clusters source{9, 4, 16};
  for (int round = 0; round < 10; ++round)
    for (doc_id d = 0; d < 100; ++d) {
      ASSERT_TRUE(index.put(d, source.draw()).has_value());
      index.link_some(3);
    }
  while (index.link_some(10)) {
  }
  auto worn = index.memory_bytes();
  vector_index fresh{settings};
  for (doc_id d = 0; d < 100; ++d)
    ASSERT_TRUE(fresh.put(d, source.draw()).has_value());
  while (fresh.link_some(10)) {
  }
  // Tombstones make up less than 0.3 of the graph, so it is less than 1.5 times its minimum size.
  EXPECT_LT(worn, fresh.memory_bytes() + 100 * (16 * 4 + 100 + 128));
}

} // namespace
} // namespace troupe::search::vector_index_tests
