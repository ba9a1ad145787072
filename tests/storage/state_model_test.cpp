// The state machine compared with a model that keeps a whole map for every revision.

#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_model.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <map>
#include <set>

namespace troupe::storage::testing::state_model_tests {
namespace {

void expect_same_reads(const state_machine& m, const model& expected, generator& random) {
  ASSERT_EQ(m.revision().value, expected.revision());
  ASSERT_EQ(m.compacted().value, expected.compacted());
  ASSERT_EQ(m.keys(), expected.newest().size());
  for (int i = 0; i < 4; ++i) {
    auto at = expected.compacted() + random.below(expected.revision() - expected.compacted() + 1);
    auto q = random.range();
    q.at = revision_t{at};
    ASSERT_EQ(m.run(q), expected.range_with_ends(q, at));
    auto& key = random.key();
    auto got = m.run(get_query{key, revision_t{at}});
    auto found = expected.at(at).find(key);
    ASSERT_EQ(got.items.size(), found == expected.at(at).end() ? 0u : 1u);
    if (!got.items.empty()) {
      ASSERT_EQ(got.items[0], found->second);
    }
  }
}

/// Compares every key at every kept revision.
void expect_same_history(const state_machine& m, const model& expected) {
  for (auto at = expected.compacted(); at <= expected.revision(); ++at) {
    range_query q;
    q.at = revision_t{at};
    ASSERT_EQ(m.run(q), expected.range_with_ends(q, at));
  }
}

/// A watcher that reads in batches of any size sees each change of the kept history once, in order.
void expect_same_events(state_machine& m, const model& expected, generator& random) {
  revision_t seen{expected.compacted() + random.below(expected.revision() - expected.compacted() + 1)};
  while (seen < m.revision()) {
    while (!m.prepare_events(seen, 1 + random.below(50))) {
    }
    auto batch = m.events_after(seen, random.below(2'000));
    ASSERT_FALSE(batch.compacted);
    ASSERT_EQ(batch.newest, m.revision());
    ASSERT_GT(batch.upto, seen);
    auto next = batch.events.begin();
    for (auto at = seen.value + 1; at <= batch.upto.value; ++at) {
      auto events = expected.events_at(at);
      if (events.empty()) continue; // a transaction that put a key and deleted it
      ASSERT_NE(next, batch.events.end()) << "revision " << at;
      ASSERT_EQ(next->revision.value, at);
      ASSERT_EQ(next++->changes, events);
    }
    ASSERT_EQ(next, batch.events.end());
    seen = batch.upto;
  }
}

struct held_read_view {
  read_view p;
  model expected;
  std::string digest;
  std::vector<std::string> chunks;
};

void check_view(held_read_view& held, generator& random) {
  auto q = random.range();
  q.at = revision_t{held.expected.compacted() +
                    random.below(held.expected.revision() - held.expected.compacted() + 1)};
  ASSERT_EQ(held.p.run(q), held.expected.range(q, q.at->value));
  if (!held.p.done()) held.chunks.push_back(held.p.next_chunk(1 + random.below(2000)));
  if (!held.p.done()) return;
  auto restored = restore(held.p.meta(), held.chunks);
  ASSERT_TRUE(restored) << restored.error().detail;
  ASSERT_EQ(digest_of(*restored), held.digest);
  expect_same_history(*restored, held.expected);
}

TEST(state_model, agrees_with_the_state_machine) {
  generator random{test_seed()};
  driver d;
  model expected;
  d.time_ms = 0;
  d.apply(raising());
  expected.skip_entry();
  std::vector<held_read_view> read_views;
  std::map<outcome, int> codes;
  for (int step = 0; step < 6'000; ++step) {
    random.time_ms += random.below(20);
    d.time_ms = static_cast<std::int64_t>(random.time_ms);
    expected.set_time(d.time_ms);
    auto c = random.next(expected);
    auto r = expected.apply(c);
    ASSERT_EQ(d.apply(c), r) << "step " << step;
    ++codes[r.code];
    if (random.below(3) == 0) d.m.compact_some(random.below(5));
    expect_same_reads(d.m, expected, random);
    if (random.below(20) == 0) expect_same_events(d.m, expected, random);
    if (random.below(40) == 0)
      if (auto p = open_read_view(d.m, step)) {
        EXPECT_EQ(p->opened_at_ms(), step);
        read_views.push_back({std::move(*p), expected, digest_of(d.m), {}});
      }
    if (!read_views.empty() && random.below(4) == 0)
      check_view(read_views[random.below(read_views.size())], random);
    if (::testing::Test::HasFatalFailure()) FAIL() << "step " << step;
    std::erase_if(read_views, [](auto& held) { return held.p.done(); });
  }
  expect_same_history(d.m, expected);
  EXPECT_GT(codes[outcome::not_a_number], 0);
  EXPECT_GT(codes[outcome::counter_overflow], 0);
}

TEST(state_model, is_the_same_however_it_was_compacted_and_restored) {
  generator random{test_seed()};
  model expected;
  driver eager, lazy, restored;
  for (auto* d : {&eager, &lazy, &restored}) {
    d->time_ms = 0;
    d->apply(raising());
  }
  expected.skip_entry();
  for (int step = 0; step < 3'000; ++step) {
    random.time_ms += random.below(20);
    for (auto* d : {&eager, &lazy, &restored})
      d->time_ms = static_cast<std::int64_t>(random.time_ms);
    expected.set_time(eager.time_ms);
    auto c = random.next(expected);
    auto r = expected.apply(c);
    ASSERT_EQ(eager.apply(c), r);
    ASSERT_EQ(lazy.apply(c), r);
    ASSERT_EQ(restored.apply(c), r);
    while (eager.m.compact_some(100)) {
    }
    if (step % 100 != 0) continue;
    auto copy = copy_of(restored.m, 1 + random.below(3000));
    ASSERT_TRUE(copy) << copy.error().detail;
    restored.m = std::move(*copy);
    expect_same_events(restored.m, expected, random); // without a feed
    ASSERT_EQ(digest_of(eager.m), digest_of(lazy.m));
    ASSERT_EQ(digest_of(eager.m), digest_of(restored.m));
  }
  // After compacting everything only the newest values remain, whenever the rest was freed.
  for (auto* d : {&eager, &lazy, &restored}) {
    d->apply(compacting(expected.revision()));
    while (d->m.compact_some(3)) {
    }
    EXPECT_EQ(d->m.logical_bytes(), eager.m.logical_bytes());
    EXPECT_EQ(digest_of(d->m), digest_of(eager.m));
  }
  std::uint64_t bytes = 96 * expected.leases().size();
  for (auto& [key, value] : expected.newest())
    bytes += key.size() + value.value.size() + 64 + (expected.has_end(key) ? 48 + key.size() : 0);
  EXPECT_EQ(eager.m.logical_bytes(), bytes);
}

} // namespace
} // namespace troupe::storage::testing::state_model_tests
