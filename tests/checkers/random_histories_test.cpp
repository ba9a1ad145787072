// Runs the checkers on histories of a correct store, on the same histories with one false answer, and
// compares them with an exhaustive search of all orders.

#include "tests/checkers/checker_support.hpp"
#include "tests/checkers/model.hpp"
#include "tests/seed.hpp"

#include <algorithm>
#include <cstdio>
#include <random>
#include <vector>

namespace troupe::checkers::random_histories_tests {
namespace {

class random_histories : public testing::Test {
protected:
  std::mt19937_64 random_{test_seed()};
};

/// The search for an order is exponential in the worst case, and no heuristic decides every history in time.
/// So the usual seed of these tests is fixed.
class long_histories : public testing::Test {
protected:
  std::mt19937_64 random_{test_seed(1)};
};

void forget_revisions(history& h) {
  for (auto& op : h.operations) {
    op.revision = 0;
    for (auto& c : op.reads)
      c.revision = 0;
  }
}

TEST_F(random_histories, of_a_correct_store_pass) {
  for (int round = 0; round < 200 && !HasFailure(); ++round) {
    const random_options options{.operations = 20 + random_() % 200,
                                 .clients = 1 + random_() % 8,
                                 .keys = 1 + random_() % 4,
                                 .unique_values = random_() % 2 == 0,
                                 .several_keys = random_() % 2 == 0};
    auto h = random_history(random_, options);
    if (!options.unique_values)
      // It is not recorded which of several equal values a revision wrote, so reads keep no mod revision
      // here.
      for (auto& op : h.operations)
        for (auto& c : op.reads)
          c.revision = 0;
    expect_ok(check_all(h), h);
  }
}

TEST_F(long_histories, are_decided) {
  const auto h = random_history(random_, {.operations = 20'000, .clients = 16, .keys = 8});
  expect_ok(check_all(h), h);
}

// The last read of this history needs one erase among some hundred writes of unknown outcome. A search that
// tries these writes in the order of their calls reaches its limit.
TEST(unknown_writes, that_the_blocked_step_needs_are_tried_first) {
  std::mt19937_64 random{142};
  const auto h = random_history(random, {.operations = 20'000, .clients = 16, .keys = 8});
  expect_ok(check_linearizability(h, {.steps_max = 50'000}), h);
}

TEST_F(long_histories, without_revisions_are_decided_key_by_key) {
  auto h = random_history(
      random_, {.operations = 10'000, .clients = 8, .keys = 8, .several_keys = false, .unknown_percent = 2});
  forget_revisions(h);
  expect_ok(check_all(h), h);
}

TEST_F(long_histories, of_counters_are_decided) {
  auto h = random_history(random_, {.operations = 20'000, .clients = 16, .counters = true});
  expect_ok(check_all(h), h);
  forget_revisions(h);
  expect_ok(check_all(h), h);
}

TEST_F(long_histories, with_a_stale_read_are_violations) {
  for (int round = 0; round < 3 && !HasFailure(); ++round) {
    auto h = random_history(random_, {.operations = 1'000, .clients = 8, .keys = 4});
    std::vector<operation*> reads;
    for (auto& op : h.operations)
      if (op.kind == operation_kind::get && op.outcome == outcome_kind::ok && op.reads[0].value)
        reads.push_back(&op);
    // The value of the first read has been overwritten long before the last read.
    ASSERT_GT(reads.size(), 2u);
    auto& last = *reads.back();
    const auto old = std::find_if(reads.begin(), reads.end(),
                                  [&](const operation* op) { return op->reads[0].key == last.reads[0].key; });
    ASSERT_NE((*old)->reads[0].value, last.reads[0].value);
    last.reads[0] = (*old)->reads[0];
    EXPECT_EQ(check_linearizability(h).result, verdict::violation);
    EXPECT_EQ(check_revisions(h).result, verdict::violation);
  }
}

/// Changes one answer in a way that a broken store might.
void lie(history& h, std::mt19937_64& random) {
  auto& op = h.operations[random() % h.operations.size()];
  switch (random() % 4) {
  case 0:
    for (auto& c : op.reads)
      c.value = "v" + std::to_string(random() % 12);
    break;
  case 1: op.matched = op.expected.empty() || !op.matched; break;
  case 2: op.outcome = outcome_kind::failed; break;
  default:
    for (auto& c : op.reads)
      c.value.reset();
  }
}

TEST_F(random_histories, tiny_ones_are_judged_as_by_trying_every_order) {
  int good = 0, bad = 0;
  for (int round = 0; round < 4'000 && !HasFailure(); ++round) {
    const random_options options{.operations = 3 + random_() % 6,
                                 .clients = 1 + random_() % 4,
                                 .keys = 1 + random_() % 2,
                                 .unique_values = random_() % 2 == 0,
                                 .several_keys = random_() % 2 == 0,
                                 .failed_percent = 5,
                                 .unknown_percent = 25};
    auto h = random_history(random_, options);
    ASSERT_TRUE(brute_force_linearizable(h));
    for (auto lies = random_() % 3; lies > 0; --lies)
      lie(h, random_);
    forget_revisions(h);
    const bool truth = brute_force_linearizable(h);
    const auto r = check_linearizability(h);
    EXPECT_EQ(r.result, truth ? verdict::ok : verdict::violation) << describe(r, h) << "round " << round;
    ++(truth ? good : bad);
    if (!HasFailure()) continue;
    for (const auto& op : h.operations)
      std::printf("%s\n", describe(op).c_str());
  }
  EXPECT_GT(good, 500);
  EXPECT_GT(bad, 500);
}

TEST_F(random_histories, counters_are_judged_as_by_trying_every_order) {
  int good = 0, bad = 0;
  for (int round = 0; round < 4'000 && !HasFailure(); ++round) {
    auto h = random_history(random_, {.operations = 3 + random_() % 6,
                                      .clients = 1 + random_() % 4,
                                      .keys = 1 + random_() % 2,
                                      .counters = true,
                                      .unknown_percent = 35});
    expect_ok(check_all(h), h);
    for (auto lies = random_() % 3; lies > 0; --lies) {
      auto& op = h.operations[random_() % h.operations.size()];
      const auto number = static_cast<std::int64_t>(1 + random_() % 6);
      if (random_() % 4 == 0)
        op.outcome = outcome_kind::failed;
      else if (op.kind == operation_kind::increment && op.outcome == outcome_kind::ok)
        set_sum(op, number);
      else if (!op.reads.empty())
        op.reads.front().value = std::to_string(number);
    }
    forget_revisions(h);
    const bool truth = brute_force_linearizable(h);
    const auto r = check_all(h);
    EXPECT_EQ(r.result, truth ? verdict::ok : verdict::violation) << describe(r, h) << "round " << round;
    ++(truth ? good : bad);
  }
  EXPECT_GT(good, 500);
  EXPECT_GT(bad, 500);
}

TEST_F(random_histories, lists_of_a_correct_store_pass_and_lies_are_found) {
  for (int round = 0; round < 100 && !HasFailure(); ++round) {
    const auto h = random_lists(random_, 100 + random_() % 200, 1 + random_() % 8);
    expect_ok(check_all(h), h);
    std::vector<std::size_t> reads;
    for (std::size_t i = 0; i < h.operations.size(); ++i)
      if (h.operations[i].elements.size() > 4) reads.push_back(i);
    if (reads.empty()) continue;
    const auto victim = reads[random_() % reads.size()];
    for (int kind = 0; kind < 3; ++kind) {
      auto wrong = h;
      auto& elements = wrong.operations[victim].elements;
      if (kind == 0) std::swap(elements[0], elements[1]);
      if (kind == 1) elements.erase(elements.begin() + static_cast<std::ptrdiff_t>(random_() % 3));
      if (kind == 2) elements.push_back(elements.front());
      EXPECT_EQ(check_lists(wrong).result, verdict::violation) << "kind " << kind;
    }
  }
}

} // namespace
} // namespace troupe::checkers::random_histories_tests
