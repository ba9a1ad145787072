// The memory of a million keys.

#include "storage/state/key_space.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <malloc.h>

#include <algorithm>
#include <cstdio>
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

} // namespace
} // namespace troupe::storage::testing::state_scale_tests
