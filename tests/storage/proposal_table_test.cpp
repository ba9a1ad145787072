// Each proposal is applied once, however often it is repeated (Raft dissertation §6.3).

#include "base/proposal_number.hpp"
#include "command/limits.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "storage/state/proposal_table.hpp"
#include "tests/expect_mark.hpp"
#include "tests/rounds.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <set>

namespace troupe::storage::proposal_table_tests {

namespace {

constexpr std::uint64_t window = limits::proposal_window;
constexpr std::uint64_t kept = limits::proposals_kept_entries;

proposal_id from(std::uint64_t who, std::uint64_t number) {
  return {incarnation_t{who}, number};
}

/// A table and the position in the log that it follows.
struct log_of_proposals {
  unsigned level = 1;
  proposal_table table = proposal_table{};
  index_t index = {};
  std::int64_t now_ms = 0;

  proposal_verdict note(std::uint64_t who, std::uint64_t number) {
    return table.note(from(who, number), ++index, now_ms, level);
  }
  /// The next number of a process that knows the whole log.
  std::uint64_t next_number() const { return proposal_number::first(index); }
  void begin_level_2() {
    level = 2;
    table.begin_level_2(++index);
  }
  proposal_table restored() const {
    proposal_table out;
    EXPECT_TRUE(out.load(table.forgotten(), index));
    for (auto& [who, w] : table.windows())
      EXPECT_TRUE(out.load(who, w, index, now_ms, level));
    return out;
  }
};

class proposers_at : public ::testing::TestWithParam<unsigned> {
protected:
  log_of_proposals log{GetParam()};
};
INSTANTIATE_TEST_SUITE_P(levels, proposers_at, ::testing::Values(1, 2));

TEST_P(proposers_at, a_proposal_is_applied_once_in_any_order) {
  EXPECT_EQ(log.note(7, 2), proposal_verdict::fresh);
  EXPECT_EQ(log.note(7, 1), proposal_verdict::fresh);
  EXPECT_EQ(log.note(7, 2), proposal_verdict::repeated);
  EXPECT_EQ(log.note(7, 1), proposal_verdict::repeated);
  EXPECT_EQ(log.note(8, 1), proposal_verdict::fresh) << "another process has numbers of its own";
}

TEST_P(proposers_at, a_number_below_the_window_is_refused) {
  EXPECT_EQ(log.note(7, window + 1), proposal_verdict::fresh);
  EXPECT_EQ(log.note(7, 2), proposal_verdict::fresh) << "the oldest number in the window";
  expect_mark old{"proposal_below_the_window"};
  EXPECT_EQ(log.note(7, 1), proposal_verdict::forgotten);
}

TEST_P(proposers_at, a_number_is_not_confused_with_one_that_shared_its_bit) {
  for (std::uint64_t n = 1; n <= 64; ++n)
    ASSERT_EQ(log.note(7, n), proposal_verdict::fresh);
  EXPECT_EQ(log.note(7, window + 10), proposal_verdict::fresh);
  for (std::uint64_t n = 11; n <= 64; ++n)
    ASSERT_EQ(log.note(7, n), proposal_verdict::repeated) << n;
  for (std::uint64_t n = 1; n < 10; ++n)
    ASSERT_EQ(log.note(7, window + n), proposal_verdict::fresh) << n;
  EXPECT_EQ(log.note(7, 5 * window), proposal_verdict::fresh);
  for (std::uint64_t n = 4 * window + 1; n < 4 * window + 100; ++n)
    ASSERT_EQ(log.note(7, n), proposal_verdict::fresh) << n;
}

TEST_P(proposers_at, a_snapshot_contains_the_whole_table) {
  log.now_ms = 20;
  log.note(7, 3);
  log.note(7, 1);
  log.note(9, window + 500);
  auto restored = log.restored();
  EXPECT_EQ(restored.bytes(), log.table.bytes());
  EXPECT_EQ(restored.note(from(7, 3), log.index + 1, 20, log.level), proposal_verdict::repeated);
  EXPECT_EQ(restored.note(from(7, 2), log.index + 2, 20, log.level), proposal_verdict::fresh);
  EXPECT_EQ(restored.note(from(9, 500), log.index + 3, 20, log.level), proposal_verdict::forgotten);
}

TEST_P(proposers_at, impossible_windows_are_not_restored) {
  log.now_ms = 20;
  log.note(7, 3);
  log.note(7, window + 70);
  auto good = log.table.windows().at(incarnation_t{7});
  auto takes = [&](incarnation_t who, proposal_window w) {
    proposal_table t;
    t.load({}, log.index);
    t.note(from(7, 1), log.index, 20, log.level);
    return t.load(who, std::move(w), log.index, 20, log.level).has_value();
  };
  EXPECT_TRUE(takes(incarnation_t{8}, good));
  EXPECT_FALSE(takes(incarnation_t{7}, good)) << "twice";
  auto spoilt = [&](auto spoil) {
    auto w = good;
    spoil(w);
    return !takes(incarnation_t{8}, std::move(w));
  };
  EXPECT_TRUE(spoilt([](auto& w) { w.last_used_ms = 21; }));
  EXPECT_TRUE(spoilt([&](auto& w) { w.last_used = log.index + 1; }));
  EXPECT_TRUE(spoilt([](auto& w) { w.since = index_t{1}; }));
  EXPECT_TRUE(spoilt([](auto& w) { w.highest = 0; }));
  EXPECT_TRUE(spoilt([](auto& w) { ++w.highest; }));
  EXPECT_TRUE(spoilt([](auto& w) { w.applied.insert(w.highest + 1); }));
  EXPECT_TRUE(spoilt([](auto& w) { w.applied = {}; }));
  EXPECT_TRUE(spoilt([](auto& w) { w.applied.insert(5); })) << "older than the window";
}

TEST(proposers_at_level_1, are_bounded_in_number_and_forgotten_by_log_time) {
  log_of_proposals log;
  log.now_ms = 1'000;
  for (std::uint64_t who = 1; who <= limits::proposers_max; ++who)
    ASSERT_EQ(log.note(who, 1), proposal_verdict::fresh);
  EXPECT_EQ(log.note(9'999, 1), proposal_verdict::full);
  log.now_ms = 2'000;
  EXPECT_EQ(log.note(1, 2), proposal_verdict::fresh);
  log.now_ms = 1'000 + limits::session_idle_ms;
  EXPECT_EQ(log.note(9'999, 1), proposal_verdict::fresh);
  EXPECT_EQ(log.table.windows().size(), 2u) << "the one used since, and the new one";
}

TEST(proposers_at_level_1, are_kept_while_there_is_room) {
  log_of_proposals log;
  EXPECT_EQ(log.note(7, 1), proposal_verdict::fresh);
  log.now_ms = 10 * limits::session_idle_ms;
  EXPECT_EQ(log.note(8, 1), proposal_verdict::fresh);
  EXPECT_EQ(log.note(7, 1), proposal_verdict::repeated);
}

/// The original implementation of level 1: a ring of bits per process. Nodes of both versions must agree.
struct first_table {
  struct ring {
    std::int64_t last_used_ms = 0;
    std::uint64_t highest = 0;
    std::vector<std::uint64_t> bits = std::vector<std::uint64_t>(window / 64);
  };
  std::map<std::uint64_t, ring> rings = {};

  proposal_verdict note(std::uint64_t who, std::uint64_t number, std::int64_t now_ms) {
    if (!rings.contains(who) && rings.size() >= limits::proposers_max)
      std::erase_if(rings,
                    [&](auto& r) { return now_ms - r.second.last_used_ms >= limits::session_idle_ms; });
    if (!rings.contains(who) && rings.size() >= limits::proposers_max) return proposal_verdict::full;
    auto& r = rings[who];
    r.last_used_ms = now_ms;
    auto bit = [&](std::uint64_t n) { return std::uint64_t{1} << (n % 64); };
    auto word = [&](std::uint64_t n) -> std::uint64_t& { return r.bits[n % window / 64]; };
    if (number > r.highest) {
      if (number - r.highest >= window)
        std::fill(r.bits.begin(), r.bits.end(), 0);
      else
        for (auto n = r.highest + 1; n <= number; ++n)
          word(n) &= ~bit(n);
      r.highest = number;
    } else if (r.highest - number >= window) {
      return proposal_verdict::forgotten;
    } else if ((word(number) & bit(number)) != 0) {
      return proposal_verdict::repeated;
    }
    word(number) |= bit(number);
    return proposal_verdict::fresh;
  }
};

TEST(proposers_at_level_1, follow_the_original_rule_of_level_1) {
  std::mt19937_64 random{test_seed()};
  log_of_proposals log;
  first_table first;
  std::uint64_t at[4] = {0, window - 100, 3 * window, proposal_number::first(index_t{1'000'000})};
  for (int step = 0; step < 200'000; ++step) {
    auto who = random() % 4;
    if (random() % 1'000 == 0) at[who] += random() % (2 * window);
    auto number = at[who] + 1 + random() % 200;
    if (random() % 4 == 0) number -= std::min(number - 1, random() % (window + 200));
    if (random() % 2 == 0) ++at[who];
    log.now_ms += static_cast<std::int64_t>(random() % 10);
    ASSERT_EQ(log.note(who, number), first.note(who, number, log.now_ms)) << step << ": " << number;
    if (step % 5'000 != 0) continue;
    for (auto& [id, w] : log.table.windows()) {
      auto& r = first.rings.at(id.value);
      ASSERT_EQ(ring_of(w), r.bits) << "what a snapshot holds";
      ASSERT_EQ(w.highest, r.highest);
      ASSERT_EQ(w.last_used_ms, r.last_used_ms);
    }
  }
}

TEST(proposers_at_level_1, are_read_from_a_ring_only_if_all_its_bits_are_possible) {
  std::vector<std::uint64_t> ring(window / 64);
  ring[0] = 0b110;
  EXPECT_TRUE(numbers_in(ring, 2));
  EXPECT_FALSE(numbers_in(ring, 1)) << "2 is above the highest and is not one of the previous round";
  EXPECT_TRUE(numbers_in(ring, window + 1)) << "2 is the oldest number, and window + 1 shares the bit of 1";
  ring[0] = 0b111;
  EXPECT_FALSE(numbers_in(ring, 2)) << "0 is no proposal number";
  ring.pop_back();
  EXPECT_FALSE(numbers_in(ring, 2));
}

TEST(proposers_from_level_2, are_accepted_without_limit_while_log_time_stands_still) {
  log_of_proposals log{2};
  for (std::uint64_t process = 1; process <= 100'000; ++process) {
    ASSERT_EQ(log.note(process, log.next_number()), proposal_verdict::fresh) << process;
    ++log.index; // the no-op entry of the next leader
    ASSERT_LE(log.table.bytes(), limits::proposals_bytes_max) << process;
  }
}

TEST(proposers_from_level_2, use_memory_by_the_gaps_in_their_numbers) {
  log_of_proposals log{2};
  log.note(1, log.next_number());
  EXPECT_LE(log.table.bytes(), 200u);
  for (int i = 0; i < 100'000; ++i)
    log.note(2, static_cast<std::uint64_t>(i) + 1);
  EXPECT_LE(log.table.bytes(), 400u);
}

TEST(proposers_from_level_2, never_have_a_late_copy_applied) {
  expect_mark unknown{"proposer_was_forgotten"};
  expect_mark returned{"proposal_from_before_it_was_forgotten"};
  log_of_proposals log{2};
  // Process 1 makes many proposals and ends. Process 2 continues with its old numbers.
  std::vector<std::uint64_t> early;
  for (int i = 0; i < 100; ++i) {
    early.push_back(log.next_number() + static_cast<std::uint64_t>(2 * i));
    ASSERT_EQ(log.note(1, early.back()), proposal_verdict::fresh);
  }
  std::uint64_t steady = 1;
  for (std::uint64_t process = 10; process < 60'000; ++process) {
    ASSERT_EQ(log.note(process, log.next_number()), proposal_verdict::fresh);
    if (process % 100 == 0) {
      ASSERT_EQ(log.note(2, steady++), proposal_verdict::fresh);
    }
    if (process % 500 != 0) continue;
    auto late = log; // use a copy: a repeated proposal counts as use of the window
    for (auto n : early)
      ASSERT_NE(late.note(1, n), proposal_verdict::fresh) << "process " << process;
  }
  ASSERT_FALSE(log.table.windows().contains(incarnation_t{1})) << "process 1 must be forgotten for this test";
  EXPECT_EQ(log.note(1, early.back()), proposal_verdict::forgotten);
  EXPECT_EQ(log.note(2, steady - 1), proposal_verdict::repeated);

  // Process 1 was only disconnected. Its new numbers are accepted, and its old ones are still refused.
  auto again = log.next_number();
  EXPECT_EQ(log.note(1, again), proposal_verdict::fresh);
  EXPECT_EQ(log.note(1, early.back()), proposal_verdict::forgotten);
  EXPECT_EQ(log.note(1, again), proposal_verdict::repeated);
}

TEST(proposers_from_level_2, are_kept_after_a_recent_proposal_regardless_of_memory) {
  log_of_proposals log{2, proposal_table{1'000}};
  std::vector<std::uint64_t> numbers;
  while (numbers.size() < kept / 2) {
    numbers.push_back(log.next_number());
    ASSERT_EQ(log.note(numbers.size(), numbers.back()), proposal_verdict::fresh);
  }
  for (std::size_t i = 0; i < numbers.size(); ++i)
    ASSERT_EQ(log.note(i + 1, numbers[i]), proposal_verdict::repeated) << i;
  log.index = log.index + kept;
  EXPECT_EQ(log.note(1'000'000, log.next_number()), proposal_verdict::fresh);
  EXPECT_LE(log.table.bytes(), 1'000u);
  EXPECT_LE(log.table.forgotten() + kept, log.index);
}

/// One node applies the whole log, the other is restored from a snapshot at random entries. Both hold the
/// same state, and no proposal is applied twice.
TEST(proposals_of_both_levels, are_the_same_on_every_node) {
  std::mt19937_64 random{test_seed()};
  for (int round = 0; round < rounds(20); ++round) {
    log_of_proposals log{1, proposal_table{20'000}};
    auto other = log;
    std::set<std::pair<std::uint64_t, std::uint64_t>> applied;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> sent;
    std::uint64_t process = 1, number = 1;
    for (int step = 0; step < 3'000; ++step) {
      if (step == 1'000) {
        log.begin_level_2();
        other.begin_level_2();
      }
      if (random() % 5 == 0) {
        ++process;
        number = log.next_number();
      }
      if (random() % 50 == 0) {
        log.index = other.index = log.index + random() % (2 * kept);
        number = std::max(number, log.next_number()); // no proposal was in transit
      }
      number += 1 + (random() % 3 == 0 ? random() % 100 : 0);
      sent.emplace_back(process, number);
      auto what = random() % 3 == 0 ? sent[random() % sent.size()] : sent.back();
      auto verdict = log.note(what.first, what.second);
      ASSERT_EQ(verdict, other.note(what.first, what.second));
      ASSERT_TRUE(verdict != proposal_verdict::fresh || applied.insert(what).second) << "twice";
      ASSERT_TRUE(verdict != proposal_verdict::forgotten || what != sent.back())
          << "a current proposal of a live process was refused";
      if (log.level == 2) {
        ASSERT_EQ(log.table.bytes(), other.table.bytes());
      }
      if (random() % 300 != 0) continue;
      if (log.level == 1) {
        // Restore from what a level 1 snapshot contains.
        proposal_table restored{20'000};
        for (auto& [who, w] : other.table.windows()) {
          proposal_window read{w.last_used_ms, {}, {}, w.highest, *numbers_in(ring_of(w), w.highest)};
          ASSERT_TRUE(restored.load(who, std::move(read), log.index, log.now_ms, 1));
        }
        other.table = std::move(restored);
      } else {
        proposal_table restored{20'000};
        ASSERT_TRUE(restored.load(other.table.forgotten(), log.index));
        for (auto& [who, w] : other.table.windows())
          ASSERT_TRUE(restored.load(who, w, log.index, log.now_ms, 2));
        other.table = std::move(restored);
      }
    }
    EXPECT_EQ(log.table.forgotten(), other.table.forgotten());
    for (auto& [who, w] : log.table.windows())
      EXPECT_EQ(w.applied, other.table.windows().at(who).applied);
  }
}

outcome write(testing::driver& d, proposal_id who) {
  auto e = d.next(entry_kind::command, encode_command(testing::putting("key", std::to_string(who.number))));
  e.from = who;
  return d.m.apply(e).code;
}

/// A sequence of processes that start, write once and end, while log time stands still.
struct short_lived_processes : testing::driver {
  std::uint64_t process = 0;

  explicit short_lived_processes(unsigned level) { apply({{}, {}, raise_feature_level{level}}); }

  outcome run_once() {
    m.apply(next(entry_kind::noop, {}));
    return write(*this, from(++process, proposal_number::first(m.applied())));
  }
};

TEST(state_of_short_lived_processes, is_full_after_512_at_level_1) {
  short_lived_processes d{1};
  for (std::size_t i = 0; i < limits::proposers_max; ++i)
    ASSERT_EQ(d.run_once(), outcome::applied);
  EXPECT_EQ(d.run_once(), outcome::sessions_full);
  EXPECT_GT(testing::copy_of(d.m)->proposers(), 500u);
}

TEST(state_of_short_lived_processes, accepts_every_write_from_level_2_on) {
  short_lived_processes d{2};
  std::size_t largest = 0;
  for (int i = 0; i < 30'000; ++i) {
    ASSERT_EQ(d.run_once(), outcome::applied) << i;
    if (i % 5'000 != 0) continue;
    auto copy = testing::copy_of(d.m);
    ASSERT_TRUE(copy) << copy.error().detail;
    EXPECT_EQ(digest_of(*copy), digest_of(d.m));
    EXPECT_EQ(copy->proposer_bytes(), d.m.proposer_bytes());
    std::size_t bytes = 0;
    auto p = *open_read_view(d.m, 0);
    for (auto& chunk : testing::chunks_of(p))
      bytes += chunk.size();
    largest = std::max(largest, bytes);
  }
  EXPECT_LE(d.m.proposer_bytes(), limits::proposals_bytes_max);
  EXPECT_LE(largest, 4u << 20) << "of a snapshot, with 30,000 revisions of history";
  EXPECT_LT(d.m.proposers(), 30'000u) << "some processes must be forgotten for this test";
  EXPECT_EQ(write(d, from(1, 1)), outcome::proposal_forgotten) << "a late copy of the first write";
  EXPECT_EQ(write(d, from(d.process, proposal_number::first(d.m.applied()) + 1)), outcome::applied);
}

TEST(state_of_short_lived_processes, accepts_writes_again_when_the_level_rises) {
  short_lived_processes d{1};
  while (d.run_once() == outcome::applied) {
  }
  auto refused = d.process;
  auto number = proposal_number::first(d.m.applied());
  testing::driver restored{*testing::copy_of(d.m), d.time_ms, d.term};
  for (auto* one : {static_cast<testing::driver*>(&d), &restored}) {
    one->apply({{}, {}, raise_feature_level{2}});
    EXPECT_EQ(write(*one, from(1, 1)), outcome::repeated) << "what level 1 knew";
    EXPECT_EQ(write(*one, from(refused, number)), outcome::applied);
    EXPECT_EQ(write(*one, from(refused, number)), outcome::repeated);
  }
  EXPECT_EQ(digest_of(d.m), digest_of(restored.m));
}

} // namespace

} // namespace troupe::storage::proposal_table_tests
