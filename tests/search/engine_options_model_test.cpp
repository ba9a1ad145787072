// Places, boosts, parts of words and collation beside a model that looks at every value, also for a user who
// may read one prefix.

#include "catalog_support.hpp"
#include "search/engine/catalog_loader.hpp"
#include "tests/seed.hpp"
#include "tests/support/fault_file.hpp"

#include <cmath>
#include <numbers>
#include <random>
#include <unicode/coll.h>

namespace troupe::search::engine_options_model_tests {
namespace {

struct place_record {
  std::string code, title;
  std::vector<std::pair<double, double>> points;
  std::optional<int> sold;
  bool in_stock = false;
};

/// Computes the distance from the angle between two unit vectors, to share no formula with the engine.
double metres_between(std::pair<double, double> a, std::pair<double, double> b) {
  const auto unit = [](std::pair<double, double> p) {
    const auto lat = p.first * std::numbers::pi / 180, lng = p.second * std::numbers::pi / 180;
    return std::array{std::cos(lat) * std::cos(lng), std::cos(lat) * std::sin(lng), std::sin(lat)};
  };
  const auto u = unit(a), v = unit(b);
  return 2 * 6'371'008.8 *
         std::atan2(std::hypot(u[0] - v[0], u[1] - v[1], u[2] - v[2]),
                    std::hypot(u[0] + v[0], u[1] + v[1], u[2] + v[2]));
}

class options_model : public testing::Test {
protected:
  void SetUp() override {
    for (const std::string name : {"a", "b"})
      s.add_collection(name, {.prefix = {}, .geo = {"at"}, .infix = {"code"}, .collation = "de"}, {});
    for (int i = 0; i < 900; ++i)
      write_one();
  }

  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random() % n); }

  /// Returns a random point, which is often near a pole or the date line.
  std::pair<double, double> some_point() {
    const auto degrees = [&](std::size_t limit) {
      const auto from_edge = below(below(2) == 0 ? 30'000 : limit * 10'000 + 1) * (below(20) == 0 ? 0 : 1);
      return (below(2) == 0 ? 1 : -1) * static_cast<double>(limit * 10'000 - from_edge) / 10'000;
    };
    const auto lat = degrees(90);
    return {lat, degrees(180)};
  }

  std::string some_text(const keys& pieces, std::size_t count) {
    std::string text;
    while (count-- > 0)
      text += pieces[below(pieces.size())];
    return text;
  }

  void write_one() {
    const auto key = some_text({"a/x", "a/y", "b/"}, 1) + std::to_string(below(250));
    if (below(10) == 0) {
      records.erase(key);
      return s.erase(key);
    }
    place_record r{some_text({"k", "q", "z"}, 3 + below(5)),
                   some_text({"a", "A", "ä", "b", "É", "e", " "}, 3),
                   {},
                   {},
                   below(2) == 0};
    auto json = R"({"kind":")" + some_text({"inn", "inn inn bar", "bar", "spa", "gym", "zoo"}, 1) +
                R"(","code":")" + r.code + R"(","title":")" + r.title + R"(","at":[)";
    for (auto count = below(8) == 0 ? below(4) : 1; count > 0; --count) {
      const auto [lat, lng] = r.points.emplace_back(some_point());
      json +=
          R"({"lat":)" + std::to_string(lat) + R"(,"lng":)" + std::to_string(lng) + (count > 1 ? "}," : "}");
    }
    if (below(10) != 0) r.sold = static_cast<int>(below(2'000)) - 20;
    json += "]" + (r.sold ? R"(,"sold":)" + std::to_string(*r.sold) : "");
    s.put(key, json + R"(,"in_stock":)" + (r.in_stock ? "true}" : "false}"));
    records[key] = std::move(r);
  }

  /// Calls check() for many searches of one collection, of both, and of a user's prefix, between writes.
  template <class Check>
  void for_each_round(Check check) {
    for (int round = 0; round < 150 && !HasFailure(); ++round) {
      write_one();
      s.index.merge_some();
      const key_ranges readable{{some_text({"", "a/", "a/x"}, 1)}};
      auto asked = plain_ask_of(some_text({"*", "inn"}, 1));
      asked.limit = static_cast<std::uint32_t>(1 + below(30));
      asked.highlights = asked.typos = false;
      auto all = asked;
      all.limit = 1'000;
      check(asked, s.answer(all, &readable).hits, readable);
    }
  }

  std::mt19937_64 random{test_seed()};
  store s;
  std::map<std::string, place_record> records;
};

TEST_F(options_model, radius_searches_agree_with_the_model) {
  for_each_round([&](search_request asked, const std::vector<search_hit>& all, const key_ranges& readable) {
    const auto centre = some_point();
    const auto radius = std::pow(10, 4 + static_cast<double>(below(3'400)) / 1'000) + 0.123;
    asked.near = geo_near{"at", centre.first, centre.second, radius};
    asked.sort = sort_by_distance;
    asked.descending = below(3) == 0;
    std::map<std::string, double> inside;
    std::vector<double> distances;
    for (const auto& hit : all) {
      double nearest = HUGE_VAL;
      for (const auto& point : records.at(hit.key).points)
        nearest = std::min(nearest, metres_between(centre, point));
      if (nearest <= radius) distances.push_back(inside[hit.key] = nearest);
    }
    std::ranges::sort(distances);
    if (asked.descending) std::ranges::reverse(distances);
    const auto found = s.answer(asked, &readable);
    ASSERT_EQ(found.total, inside.size());
    ASSERT_EQ(found.hits.size(), std::min<std::size_t>(asked.limit, inside.size()));
    for (std::size_t i = 0; i < found.hits.size(); ++i) {
      const auto tolerance =
          distances[i] < 19'900'000 ? 0.002 : 0.5; // the haversine is imprecise at the antipode
      EXPECT_NEAR(found.hits[i].distance.value(), distances[i], tolerance);
      EXPECT_NEAR(inside.at(found.hits[i].key), distances[i], tolerance);
    }
  });
}

TEST_F(options_model, bounding_box_searches_agree_with_the_model) {
  for_each_round([&](search_request asked, const std::vector<search_hit>& all, const key_ranges& readable) {
    const auto a = some_point(), b = some_point();
    const geo_box box{"", std::min(a.first, b.first), a.second, std::max(a.first, b.first), b.second};
    const auto has_longitude = [&](double lng) {
      return box.west <= box.east ? lng >= box.west && lng <= box.east : lng >= box.west || lng <= box.east;
    };
    keys inside;
    for (const auto& hit : all)
      if (std::ranges::any_of(records.at(hit.key).points, [&](auto p) {
            return p.first >= box.south && p.first <= box.north &&
                   (std::abs(p.first) == 90 || has_longitude(p.second) ||
                    (std::abs(p.second) == 180 && has_longitude(-p.second)));
          }))
        inside.push_back(hit.key);
    asked.box = box;
    asked.limit = 1'000;
    EXPECT_EQ(keys_of(s.answer(asked, &readable)), inside);
  });
}

TEST_F(options_model, boosted_scores_agree_with_the_model) {
  for_each_round([&](search_request asked, const std::vector<search_hit>& all, const key_ranges& readable) {
    const auto by_sales = some_text({"0.5", "1.1", "3"}, 1), by_stock = some_text({"0.1", "2"}, 1);
    asked.boosts = {"sold^" + by_sales, "in_stock=true^" + by_stock};
    std::map<std::string, double> expected;
    std::vector<double> scores;
    for (const auto& hit : all) {
      const auto& r = records.at(hit.key);
      const auto sold = r.sold.value_or(0);
      scores.push_back(expected[hit.key] = (asked.query == "*" ? 1 : hit.score) *
                                           std::pow(std::stod(by_sales),
                                                    (sold < 0 ? -1 : 1) * std::log10(1 + std::abs(sold))) *
                                           (r.in_stock ? std::stod(by_stock) : 1));
    }
    std::ranges::sort(scores, std::greater{});
    const auto found = s.answer(asked, &readable);
    ASSERT_EQ(found.total, all.size());
    ASSERT_EQ(found.hits.size(), std::min<std::size_t>(asked.limit, all.size()));
    for (std::size_t i = 0; i < found.hits.size(); ++i) {
      EXPECT_NEAR(found.hits[i].score, scores[i], 1e-9 * scores[i]);
      EXPECT_NEAR(expected.at(found.hits[i].key), scores[i], 1e-9 * scores[i]);
    }
  });
}

TEST_F(options_model, infix_searches_agree_with_the_model) {
  for_each_round([&](search_request asked, const std::vector<search_hit>&, const key_ranges& readable) {
    asked.query = some_text({"k", "q", "z"}, 3 + below(4));
    asked.sort = "none";
    asked.limit = 1'000;
    keys expected;
    for (const auto& [key, r] : records)
      if (readable.contains(key) && r.code.find(asked.query) != std::string::npos) expected.push_back(key);
    EXPECT_EQ(keys_of(s.answer(asked, &readable)), expected) << asked.query;
  });
}

TEST_F(options_model, collated_sorting_agrees_with_icu) {
  UErrorCode status = U_ZERO_ERROR;
  const std::unique_ptr<icu::Collator> german{icu::Collator::createInstance("de", status)};
  for_each_round([&](search_request asked, const std::vector<search_hit>& all, const key_ranges& readable) {
    asked.sort = "title";
    asked.descending = below(2) == 0;
    keys expected;
    for (const auto& hit : all)
      expected.push_back(hit.key);
    std::ranges::sort(expected);
    std::ranges::stable_sort(expected, [&](const auto& a, const auto& b) {
      return german->compareUTF8(records.at(a).title, records.at(b).title, status) ==
             (asked.descending ? UCOL_GREATER : UCOL_LESS);
    });
    expected.resize(std::min<std::size_t>(expected.size(), asked.limit));
    EXPECT_EQ(keys_of(s.answer(asked, &readable)), expected);
  });
}

TEST_F(options_model, points_survive_in_a_saved_index) {
  fault_file_system disk;
  ASSERT_TRUE(save_text(s.index, disk, "/text.index", {}));
  store loaded{.table = s.table, .values = s.values};
  loaded.index.use(s.table);
  auto loader = catalog_loader::load(std::move(loaded.index), disk, "/text.index").value();
  ASSERT_EQ(loader.unused(), keys{});
  for (const auto& [key, value] : s.values)
    loader.put(key, blob{value.json}, media_type::json, value.revision);
  std::optional<catalog> finished;
  while (!finished)
    finished = loader.finish_some();
  loaded.index = *std::move(finished);
  EXPECT_EQ(loader.confirmed(), s.values.size());
  search_request asked;
  asked.near = geo_near{"", 10, 20};
  asked.limit = 1'000;
  EXPECT_EQ(loaded.answer(asked).hits, s.answer(asked).hits);
}

} // namespace
} // namespace troupe::search::engine_options_model_tests
