// Quantised vectors change no score and hide no vector, and floats are shared with the state machine instead
// of copied.

#include "command/limits.hpp"
#include "engine_support.hpp"
#include "search/documents/allocation.hpp"
#include "search/vectors/vector_store.hpp"
#include "tests/support/fault_file.hpp"

#include <gtest/gtest.h>

namespace troupe::search::vector_store_tests {
namespace {

using floats = std::vector<float>;

/// Returns a vector that is hard to quantise to int8. `kind` 0 to 4 selects random numbers, an outlier, a
/// common offset, mostly zeros, or only extremes.
floats awkward(dice& random, std::size_t dimension, std::size_t kind, float scale) {
  floats v(dimension);
  for (auto& x : v)
    x = scale * (kind == 2   ? 0.999f + 0.001f * random.real()
                 : kind == 3 ? static_cast<float>(random.below(dimension) == 0)
                 : kind == 4 ? 1
                 : kind == 1 ? random.real() / 1'000
                             : random.real());
  if (kind == 1) v[0] = scale;
  return v;
}

TEST(vector_store, distance_bounds_and_estimates_hold_for_every_shape_and_scale) {
  dice random{given_seed()};
  for (std::uint32_t dimension : {1u, 2u, 7u, 16u, 49u, limits::vector_dimension_max}) {
    vector_store store{dimension};
    for (float scale : {0.f, 1e-44f, 1e-37f, 1e-22f, 1.f, -3.f, limits::vector_float_max})
      for (std::size_t kind = 0; kind < 5; ++kind)
        store.append(stored_vector{awkward(random, dimension, kind, scale)});
    for (std::uint32_t a = 0; a < store.size(); ++a) {
      const vector_probe probe{store.numbers_of(a)};
      for (std::uint32_t b = 0; b < store.size(); ++b)
        for (auto m : {vector_metric::l2, vector_metric::inner_product}) {
          const auto exact = store.distance(m, probe.floats(), b);
          ASSERT_LE(store.least_distance(m, probe, b), exact) << dimension << ' ' << a << ' ' << b;
          const auto lengths =
              std::sqrt(squared_length(probe.numbers()) * squared_length(store.numbers_of(b)));
          const auto error = 0.15 * (m == vector_metric::l2 ? exact : lengths);
          ASSERT_NEAR(store.estimate(m, probe, b), exact, error) << a << ' ' << b;
          ASSERT_NEAR(store.estimate(m, a, b), exact, error) << a << ' ' << b;
        }
    }
  }
}

TEST(vector_store, lower_distance_bounds_are_tight_for_ordinary_vectors) {
  clusters source{given_seed(), 10, 384};
  vector_store store{384};
  const vector_probe probe{source.draw()};
  for (std::uint32_t id = 0; id < 100; ++id) {
    store.append(stored_vector{source.draw()});
    EXPECT_GT(store.least_distance(vector_metric::l2, probe, id),
              0.97 * store.distance(vector_metric::l2, probe.floats(), id));
  }
}

blob encoded(const floats& v, std::size_t dimension) {
  return encode_vectors({std::vector<passage>(v.size() / dimension), v});
}

using scored = std::vector<std::tuple<doc_id, double, std::uint32_t>>;

scored scored_of(const result<std::vector<vector_hit>>& hits) {
  scored all;
  for (const auto& hit : hits.value())
    all.emplace_back(hit.doc, hit.score, hit.passage);
  return all;
}

class vector_sharing : public testing::TestWithParam<vector_metric> {
protected:
  static vector_settings settings_for(std::uint32_t dimension) {
    return {.dimension = dimension, .distance = GetParam(), .ef_construction = 40, .scan_below = 0};
  }
};

TEST_P(vector_sharing, vectors_that_int8_cannot_tell_apart_are_found) {
  dice random{11};
  for (std::size_t kind : {1, 2}) {
    vector_index linked{settings_for(5)};
    vector_index waiting{settings_for(5)}; // has no quantised vectors
    for (doc_id d = 0; d < 2'000; ++d) {
      const auto v = awkward(random, 5, kind, 100);
      ASSERT_TRUE(linked.put(d, v, encoded(v, 5)) && waiting.put(d, v));
    }
    linked.link_some(2'000);
    std::size_t right = 0;
    for (int i = 0; i < 30; ++i) {
      const auto query = awkward(random, 5, i % 2 == 0 ? kind : 0, 100); // among them, and far away
      const auto exact = scored_of(waiting.search_exactly(query, 10));
      ASSERT_EQ(scored_of(linked.search_exactly(query, 10)), exact);
      for (const auto& hit : scored_of(linked.search(query, 10)))
        right += std::get<1>(hit) >= std::get<1>(exact.back()) ? 1 : 0;
    }
    EXPECT_GE(right, 294u) << kind;
  }
}

TEST_P(vector_sharing, shared_and_copied_vectors_give_the_same_hits_through_changes_and_rebuilds) {
  constexpr std::uint32_t dimension = 19;
  const auto seed = given_seed();
  dice random{seed};
  clusters source{seed, 5, dimension};
  auto settings = settings_for(dimension);
  settings.m = 4;
  settings.ef = 4;
  settings.rebuild_at = 0.2;
  vector_index shares{settings}, copies{settings};
  const auto common = source.draw();
  for (int step = 0; step < 3'000; ++step) {
    const auto d = static_cast<doc_id>(random.below(150));
    auto v = source.draw(1 + random.below(3));
    if (random.below(3) == 0) std::ranges::copy(common, v.begin());
    if (random.below(2) == 0) v[0] = std::nextafter(v[0], 9.f);
    if (random.below(4) == 0) {
      shares.erase(d);
      copies.erase(d);
    } else {
      ASSERT_TRUE(shares.put(d, v, encoded(v, dimension)) && copies.put(d, v));
    }
    const auto work = random.below(25);
    shares.link_some(work);
    copies.link_some(work);
    ASSERT_EQ(shares.vectors_of(d), copies.vectors_of(d));
    const auto query = step % 5 == 0 ? common : source.draw();
    ASSERT_EQ(scored_of(shares.search(query, 3)), scored_of(copies.search(query, 3)));
  }
  EXPECT_LT(shares.memory_bytes(), copies.memory_bytes());
}

INSTANTIATE_TEST_SUITE_P(metrics, vector_sharing,
                         testing::Values(vector_metric::cosine, vector_metric::inner_product,
                                         vector_metric::l2));

TEST(vector_memory, the_index_needs_under_half_the_size_of_its_floats_and_counts_deleted_vectors) {
  constexpr std::uint32_t dimension = 384;
  constexpr std::uint64_t count = 500, float_bytes = count * dimension * sizeof(float);
  auto settings = plain_settings(dimension);
  settings.vectors->ef_construction = 16;
  const auto feed = [](engine& e) {
    clusters source{3, 10, dimension};
    for (std::uint64_t n = 1; n <= count; ++n) {
      const auto v = source.draw();
      put_text(e, std::to_string(n), "text", n);
      if (e.adopt_embedding(std::to_string(n), revision_t{n}, encoded(v, dimension))) continue;
      ASSERT_TRUE(e.put_embedding(std::to_string(n), revision_t{n}, {{0, 4}}, v, encoded(v, dimension)));
    }
  };
  auto built = make_engine(settings);
  feed(built);
  for (int i = 0; i < 50; ++i) // some are left waiting
    built.merge_some();
  fault_file_system disk;
  ASSERT_TRUE(disk.make_folder("data") && built.save_vectors(disk, "data/v"));
  auto restarted = make_engine(settings);
  ASSERT_TRUE(restarted.load_vectors(disk, "data/v"));
  EXPECT_LT(restarted.size().vector_bytes, float_bytes);
  feed(restarted);
  EXPECT_EQ(restarted.unlinked(), built.unlinked());
  EXPECT_EQ(restarted.digest(), built.digest());
  for (auto* e : {&built, &restarted}) {
    while (e->merge_some()) {
    }
    const auto bytes = e->size().vector_bytes;
    EXPECT_LT(bytes, float_bytes / 2);
    e->erase("7");
    EXPECT_EQ(e->size().vector_bytes, bytes + dimension * sizeof(float) - allocated_bytes(sizeof(passage)));
  }
}

} // namespace
} // namespace troupe::search::vector_store_tests
