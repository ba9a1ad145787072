// The time that counting a range of a million keys takes of the storage actor. Prints a table.

#include "storage/state/key_space.hpp"
#include "storage/state/range_count.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <numeric>
#include <optional>
#include <random>
#include <string>
#include <vector>

namespace troupe::storage {
namespace {

constexpr std::size_t keys_count = 1'000'000;
constexpr std::size_t rounds = 101;

std::string key_of(std::size_t number) {
  return "user/" + std::to_string(10'000'000'000 + number);
}

void create(key_space& keys, std::size_t number) {
  keys.put(key_of(number), blob{std::string(128, 'v')}, media_type::bytes);
  keys.commit();
}

template <class Action>
double microseconds_of(Action action) {
  const auto began = std::chrono::steady_clock::now();
  action();
  return std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - began).count();
}

double percentile(std::vector<double>& values, std::size_t percent) {
  std::sort(values.begin(), values.end());
  return values[(values.size() - 1) * percent / 100];
}

/// Counts nearly all keys, with other bounds each time, so that the keys at the edges are not in the cache.
void measure(const key_space& keys, std::uint64_t revisions_ago, std::mt19937_64& dice) {
  std::vector<double> totals;
  std::vector<double> steps;
  for (std::size_t round = 0; round < rounds; ++round) {
    const auto start = key_of(dice() % (keys_count / 20));
    const auto end = key_of(keys_count - dice() % (keys_count / 20));
    std::optional<range_count> count;
    totals.push_back(0);
    for (bool done = false; !done; totals.back() += steps.back())
      steps.push_back(microseconds_of([&] {
        if (!count) count.emplace(keys, start, end, keys.revision() - revisions_ago);
        done = count->advance(keys, range_count::usual_work);
      }));
  }
  std::printf("| %llu | %.0f | %zu | %.0f |\n", static_cast<unsigned long long>(revisions_ago),
              percentile(totals, 50), steps.size() / rounds, percentile(steps, 99));
}

void run() {
  std::mt19937_64 dice{std::random_device{}()};
  std::vector<std::size_t> order(keys_count);
  std::iota(order.begin(), order.end(), 0);
  std::shuffle(order.begin(), order.end(), dice);
  key_space keys;
  for (const auto number : order)
    create(keys, number);
  std::printf(
      "| Keys created since the revision | Count, p50 µs | Steps | Step, p99 µs |\n|--:|--:|--:|--:|\n");
  for (const std::uint64_t ago : {0U, 1'000U, 50'000U, 100'000U})
    measure(keys, ago, dice);
}

} // namespace
} // namespace troupe::storage

int main() {
  troupe::storage::run();
}
