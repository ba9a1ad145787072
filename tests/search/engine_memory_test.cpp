// What the indexes allocate for data of several shapes, what they report of it, and what they free.

#include "engine_support.hpp"
#include "search/engine/catalog.hpp"
#include "tests/seed.hpp"

#include <malloc.h>

#include <cmath>
#include <functional>
#include <random>

namespace troupe::search::engine_memory_tests {
namespace {

#ifdef TROUPE_SANITIZED
constexpr bool counts_allocations = false; // the sanitizer has an allocator of its own
#else
constexpr bool counts_allocations = true;
#endif

double heap_bytes() {
  const auto info = mallinfo2();
  return static_cast<double>(info.uordblks + info.hblkhd);
}

/// The key space is made first, so that all later allocations are those of the indexes.
class index_memory : public testing::Test {
protected:
  struct item {
    std::string key;
    blob value;
    media_type type;
  };

  std::string hex(std::size_t digits) {
    std::string text;
    while (text.size() < digits)
      text += "0123456789abcdef"[random() % 16];
    return text;
  }
  /// Returns a UUID whose short groups have only 256 values, so that they repeat in this small sample as
  /// often as they would in real data.
  std::string uuid() { return hex(8) + "-00" + hex(2) + "-40" + hex(2) + "-80" + hex(2) + "-" + hex(12); }
  /// Returns a random word. The frequencies roughly follow Zipf's law.
  std::string word() {
    const auto rank =
        static_cast<std::uint64_t>(std::pow(2'000.0, static_cast<double>(random() % 10'000) / 1e4));
    std::string text;
    for (auto n = rank * 2'654'435'761 % 308'915'776; text.size() < 6; n /= 26)
      text += static_cast<char>('a' + n % 26);
    return text;
  }
  static std::string joined(int count, std::string_view between, const std::function<std::string()>& next) {
    auto text = next();
    while (--count > 0)
      text.append(between).append(next());
    return text;
  }

  void add(const std::string& prefix, const std::string& value, media_type type = media_type::text) {
    items.push_back({prefix + std::to_string(items.size()), blob{value}, type});
    logical_bytes += static_cast<double>(items.back().key.size() + value.size() + 64);
  }
  void add_collection(const std::string& name, std::vector<std::string> rules = {}) {
    for (const auto& rule : rules)
      logical_bytes += static_cast<double>(rule.size());
    std::vector<std::string> embed_anew;
    table.apply({name, {{.prefix = name + "/", .synonyms = std::move(rules)}}}, index_t{++entries},
                embed_anew);
  }
  void settle() {
    while (index->merge_some()) {
    }
  }
  void load() {
    engine::make({}).value().put("k", blob{"é"}, media_type::text, revision_t{1}); // ICU reads its data once
    heap_before = heap_bytes();
    index = catalog::make(settings).value();
    index->use(table);
    empty_bytes = reported();
    for (const auto& one : items) {
      index->put(one.key, one.value, one.type, revision_t{1});
      if (!settings.vectors) continue;
      std::vector<float> numbers(settings.vectors->dimension);
      std::ranges::generate(numbers, [&] { return static_cast<float>(1 + random() % 1'000); });
      ASSERT_TRUE(index->put_embedding(one.key, revision_t{1}, {{0, 1}}, numbers));
    }
    settle();
  }
  double reported() const {
    return static_cast<double>(index->size().text_bytes + index->size().vector_bytes);
  }
  double allocated() const { return counts_allocations ? heap_bytes() - heap_before : reported(); }

  /// Builds the indexes, and expects that they allocate less than `times` the logical bytes, and report about
  /// as much as they allocate.
  void expect_at_most(double times) {
    load();
    EXPECT_LT(allocated() / logical_bytes, times);
    EXPECT_NEAR(reported() / allocated(), 1, 0.2);
  }
  /// Deletes all values but the first `kept`, and expects that their memory is freed.
  void expect_freed_by_deleting(std::size_t kept = 0) {
    constexpr double allocator_cache_bytes = 256 * 1024; // glibc counts what its thread cache has as used
    constexpr double kept_value_bytes = 16 * 1024;
    for (const auto& one : std::span{items}.subspan(kept))
      index->erase(one.key);
    settle();
    EXPECT_EQ(index->size().documents, kept);
    EXPECT_LT(reported(), empty_bytes + 8 * 1024 + static_cast<double>(kept) * kept_value_bytes);
    EXPECT_LT(allocated(), reported() * 1.2 + allocator_cache_bytes);
  }

  std::mt19937_64 random{test_seed()};
  engine_settings settings;
  collection_table table;
  std::uint64_t entries = 0;
  std::vector<item> items;
  double logical_bytes = 0;
  double heap_before = 0;
  double empty_bytes = 0;
  std::optional<catalog> index;
};

TEST_F(index_memory, memory_for_log_lines_is_bounded_reported_and_freed) {
  for (int n = 0; n < 4'000; ++n)
    add("log/", "2025-06-15T15:06:40Z INFO request_id=" + uuid() + " GET /api/orders status=200 took 12 ms");
  expect_at_most(1.8);
  expect_freed_by_deleting();
}

TEST_F(index_memory, memory_for_lists_of_uuids_is_bounded_reported_and_freed) {
  for (int n = 0; n < 200; ++n)
    add("group/", R"({"members":[")" + joined(50, R"(",")", [&] { return uuid(); }) + "\"]}",
        media_type::json);
  expect_at_most(5);
  expect_freed_by_deleting(1);
}

TEST_F(index_memory, memory_for_objects_with_unique_field_names_is_bounded_reported_and_freed) {
  const auto member = [&] { return "\"user_" + hex(8) + "\":" + std::to_string(random() % 100); };
  for (int n = 0; n < 1'000; ++n)
    add("map/", "{" + joined(20, ",", member) + "}", media_type::json);
  expect_at_most(4.2);
  expect_freed_by_deleting(1);
}

TEST_F(index_memory, memory_for_words_in_many_collections_is_bounded_reported_and_freed) {
  for (int c = 0; c < 40; ++c) {
    add_collection("t" + std::to_string(c));
    for (int n = 0; n < 60; ++n)
      add("t" + std::to_string(c) + "/", joined(30, " ", [&] { return word(); }));
  }
  expect_at_most(3.3);
  expect_freed_by_deleting();
}

TEST_F(index_memory, memory_for_synonyms_is_bounded_and_reported) {
  for (int c = 0; c < 8; ++c) {
    std::vector<std::string> rules(2'000);
    std::ranges::generate(rules, [&] { return joined(4, ", ", [&] { return "w" + hex(7); }); });
    add_collection("s" + std::to_string(c), std::move(rules));
  }
  expect_at_most(3.2);
  EXPECT_EQ(index->size().synonym_rules, 16'000U);
}

TEST_F(index_memory, memory_for_nearly_empty_collections_with_vectors_is_bounded_reported_and_freed) {
  settings = plain_settings(64);
  for (int c = 0; c < 300; ++c) {
    add_collection("t" + std::to_string(c));
    for (int n = 0; n < 3; ++n)
      add("t" + std::to_string(c) + "/", word());
  }
  load();
  EXPECT_LT(allocated() / 300, 12 * 1024);
  EXPECT_NEAR(reported() / allocated(), 1, 0.2);
  expect_freed_by_deleting();
}

TEST_F(index_memory, memory_for_vectors_without_a_text_index_is_reported_and_freed) {
  settings = plain_settings(64);
  settings.text.reset();
  settings.vectors->ef_construction = 4;
  for (int n = 0; n < 1'500; ++n)
    add("a/key/that/is/not/short/", "text");
  load();
  EXPECT_NEAR(reported() / allocated(), 1, 0.2);
  expect_freed_by_deleting();
}

TEST_F(index_memory, memory_stays_bounded_when_a_large_value_is_overwritten_repeatedly) {
  const auto large = [&] { return joined(2'000, " ", [&] { return hex(10); }); };
  add("k", large());
  load();
  const auto once = reported();
  for (std::uint64_t revision = 2; revision < 20; ++revision) {
    index->put(items[0].key, blob{large()}, media_type::text, revision_t{revision});
    settle();
  }
  EXPECT_LT(reported(), 3 * once);
}

} // namespace
} // namespace troupe::search::engine_memory_tests
