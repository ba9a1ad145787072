// The memory of a million keys, and the time of operations (printed, not checked).

#include "command/limits.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "storage/state/key_space.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <malloc.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <numeric>

namespace troupe::storage::testing::state_scale_tests {
namespace {

#ifdef TROUPE_SANITIZED
constexpr bool sanitized = true;
#else
constexpr bool sanitized = false;
#endif

// Without optimisation the ordered map checks its invariants at every step; use a tenth of the keys then.
#if defined(__OPTIMIZE__)
constexpr bool quick = !sanitized;
#else
constexpr bool quick = false;
#endif

std::size_t heap_bytes() {
  auto info = mallinfo2();
  return info.uordblks + info.hblkhd;
}

std::string key_of(std::size_t n) {
  char key[17];
  std::snprintf(key, sizeof key, "user/%011zu", n);
  return key;
}

/// Measures processor time, so that other load on the machine does not count.
class stopwatch {
public:
  void print(const char* what, std::size_t count) {
    auto took = static_cast<double>(std::clock() - start_) * 1e9 / CLOCKS_PER_SEC;
    std::printf("%-52s %8.0f ns each\n", what, took / static_cast<double>(count));
    start_ = std::clock();
  }

private:
  std::clock_t start_ = std::clock();
};

std::vector<std::size_t> shuffled(std::size_t count) {
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  std::shuffle(order.begin(), order.end(), std::mt19937_64{1});
  return order;
}

void fill(key_space& keys, const std::vector<std::size_t>& order) {
  const std::string value(128, 'v');
  for (auto n : order) {
    keys.put(key_of(n), blob{value}, media_type::bytes);
    keys.commit();
  }
}

TEST(state_scale, a_million_small_keys_fit) {
  if (sanitized) GTEST_SKIP() << "a sanitizer's allocator does not count like the real one";
  constexpr std::size_t count = quick ? 1'000'000 : 100'000;
  for (bool ordered : {true, false}) {
    auto order = shuffled(count);
    if (ordered) std::iota(order.begin(), order.end(), 0);
    auto before = heap_bytes();
    key_space keys;
    fill(keys, order);
    auto used = heap_bytes() - before;
    std::printf("%zu keys of 16+128 bytes, %s: %zu MB, %zu bytes a key\n", count,
                ordered ? "in order" : "shuffled", used / 1'000'000, used / count);
    EXPECT_EQ(keys.keys(), count);
    EXPECT_LT(used / count, 260u);
  }
}

/// A key without an end costs nothing more, one with an end at most 48 bytes.
TEST(state_scale, an_end_costs_little) {
  if (sanitized) GTEST_SKIP() << "a sanitizer's allocator does not count like the real one";
  constexpr std::size_t count = quick ? 1'000'000 : 100'000;
  auto bytes_a_key = [](auto end_of) {
    auto before = heap_bytes();
    key_space keys;
    const blob value{"v"};
    for (std::size_t n = 0; n < count; ++n) {
      keys.put(key_of(n), value, media_type::bytes, end_of(n));
      keys.commit();
    }
    return static_cast<double>(heap_bytes() - before) / static_cast<double>(count);
  };
  const auto plain = bytes_a_key([](std::size_t) { return end_mark{}; });
  const auto ending =
      bytes_a_key([](std::size_t n) { return end_mark::at(static_cast<std::int64_t>(n) + 1); });
  std::mt19937_64 random{1};
  const auto mixed =
      bytes_a_key([&](std::size_t) { return end_mark::at(static_cast<std::int64_t>(random() % count) + 1); });
  std::printf("a key: %.0f bytes; its end: %.1f bytes, %.1f if ends are in random order\n", plain,
              ending - plain, mixed - plain);
  EXPECT_LE(ending - plain, 48);
  EXPECT_LE(mixed - plain, 64);
}

TEST(state_scale, overwritten_versions_are_freed) {
  if (sanitized) GTEST_SKIP() << "a sanitizer's allocator does not count like the real one";
  key_space keys;
  auto order = shuffled(quick ? 20'000 : 4'000);
  fill(keys, order);
  auto before = heap_bytes();
  for (int round = 0; round < 10; ++round) {
    fill(keys, order);
    keys.compact(keys.revision());
    while (keys.free_some(1'000)) {
    }
  }
  EXPECT_LT(heap_bytes(), before + before / 4);
}

TEST(state_scale, prints_the_time_of_operations) {
  constexpr std::size_t count = quick ? 200'000 : 20'000;
  auto order = shuffled(count);
  std::vector<blob> puts, stamped;
  for (auto n : order) {
    auto c = putting(key_of(n), std::string(128, 'v'));
    puts.push_back(encode_command(c));
    auto sequence = stamped.size() + 1;
    c.session = session_stamp{session_id{1}, sequence_t{sequence},
                              sequence_t{std::max<std::size_t>(sequence, 64) - 63}};
    stamped.push_back(encode_command(c));
  }
  driver d;
  d.apply({{}, {}, open_session{}});
  stopwatch watch;
  for (auto& p : puts)
    d.m.apply(d.next(entry_kind::command, p));
  watch.print("apply: put of a new key", count);
  for (auto& p : puts)
    d.m.apply(d.next(entry_kind::command, p));
  watch.print("apply: put over a key", count);
  for (auto& p : stamped)
    ASSERT_FALSE(d.m.apply(d.next(entry_kind::command, p)).replayed);
  watch.print("apply: put over a key under a session", count);
  for (auto n : order)
    ASSERT_EQ(d.m.run(get_query{key_of(n), {}}).items.size(), 1u);
  watch.print("get", count);
  auto view = open_read_view(d.m, 0);
  watch.print("opening a read view", 1);
  std::size_t bytes = 0, chunks = 0;
  for (; !view->done(); ++chunks)
    bytes += view->next_chunk().size();
  watch.print("chunk of 1 MiB from a read view", chunks);
  view.reset();
  d.apply(compacting(d.m.revision().value));
  while (d.m.compact_some(1'000)) {
  }
  watch.print("compaction of one version", 2 * count);
  range_query q{.start = {}, .end = {}, .limit = 1'000'000, .bytes_max = UINT32_MAX, .at = {}};
  EXPECT_EQ(d.m.run(q).items.size(), count);
  watch.print("item of a range", count);
  auto copy = copy_of(d.m);
  ASSERT_TRUE(copy);
  watch.print("snapshot and restore of one key", count);
  EXPECT_EQ(digest_of(*copy), digest_of(d.m));
  EXPECT_GT(bytes, count * 144);
}

TEST(state_scale, prints_the_time_of_deletions) {
  constexpr std::size_t count = quick ? limits::deleted_range_keys_max : 10'000;
  driver d;
  transaction one_by_one;
  auto put_all = [&] {
    for (auto n : shuffled(count))
      d.apply(putting(key_of(n), std::string(128, 'v')));
  };
  for (auto n : shuffled(count))
    one_by_one.success.emplace_back(delete_operation{key_of(n)});
  const auto deletion = command_of({{}, {delete_range_operation{"user/", "user0"}}, {}});
  put_all();
  stopwatch watch;
  d.apply(command_of(one_by_one));
  watch.print("bulk write: delete of a key", count);
  put_all();
  watch = {};
  EXPECT_EQ(std::get<delete_range_result>(d.apply(deletion).results.at(0)).deleted, count);
  watch.print("deletion of a range: each key", count);
  EXPECT_EQ(std::get<delete_range_result>(d.apply(deletion).results.at(0)).deleted, 0u);
  watch.print("deletion of a range: each key that was deleted before", count);
}

TEST(state_scale, prints_the_time_of_ends) {
  constexpr std::size_t count = quick ? 200'000 : 20'000;
  driver d;
  d.time_ms = 1;
  std::vector<blob> puts;
  for (auto n : shuffled(count))
    puts.push_back(encode_command(command_of(
        {{}, {put_operation{key_of(n), blob{"v"}, media_type::text, key_end::after(1'000)}}, {}})));
  stopwatch watch;
  for (auto& p : puts)
    d.m.apply(d.next(entry_kind::command, p));
  watch.print("apply: put of a new key with an end", count);
  d.time_ms = 2'000;
  while (d.m.next_end_ms())
    d.apply({{}, {}, expire_keys{{}, 2'000, 1'000}});
  watch.print("removal of a key whose end has come", count);
  EXPECT_EQ(d.m.keys(), 0u);
}

TEST(state_scale, prints_the_time_of_embedding_operations) {
  constexpr std::size_t count = quick ? 200'000 : 20'000;
  driver d;
  transaction t;
  for (auto n : shuffled(count)) {
    t.success.push_back(put_of(key_of(n), "v"));
    if (t.success.size() == 1'000) d.apply(command_of(std::exchange(t, {})));
  }
  stopwatch watch;
  auto before = heap_bytes();
  d.apply(setting(embedding_provider::builtin, "m@1", 2));
  watch.print("setting a model, for each key", count);
  if (!sanitized) std::printf("a value that waits: %zu bytes\n", (heap_bytes() - before) / count);
  const auto vectors = vectors_of(1);
  const auto model = d.m.embedding().id;
  while (d.m.pending_vectors() != 0) {
    for (auto& item : d.m.pending_after({}, {}, 200'000))
      t.success.push_back(
          put_embedding_operation{item.key, item.mod_revision, model, embedding_outcome::embedded, vectors});
    d.apply(command_of(std::exchange(t, {})));
  }
  watch.print("page of waiting values, and their embeddings", count);
  if (!sanitized) std::printf("a stored embedding: %zu bytes\n", (heap_bytes() - before) / count);
  std::size_t items = 0;
  auto view = open_read_view(d.m, 0);
  while (!view->items_done())
    items += view->next_items().size();
  EXPECT_EQ(items, count);
  watch.print("item of a read view", count);
  d.apply(setting(embedding_provider::http, "m@2", 2));
  watch.print("setting another model, for each key", count);
  while (d.m.compact_some(1'000)) {
  }
  watch.print("freeing a stored embedding", count);
  EXPECT_EQ(d.m.pending_vectors(), count);
}

} // namespace
} // namespace troupe::storage::testing::state_scale_tests
