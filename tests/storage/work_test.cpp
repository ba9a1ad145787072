// Work in counted units: long reads go in bounded steps, and an entry's work is known before it is applied.

#include "storage/state/long_read.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::work_tests {
namespace {

constexpr std::size_t many = 20'000;
constexpr work_t step_work = 500 * work::of_visit;

std::string numbered(std::size_t n) {
  return "q/" + std::to_string(100'000 + n);
}

class counted_work : public ::testing::Test {
protected:
  /// The last key is the oldest.
  counted_work() {
    d.apply({{}, {}, raise_feature_level{feature_level_newest}});
    d.apply(putting(numbered(many - 1), "oldest"));
    transaction all;
    for (std::size_t n = 0; n + 1 < many; ++n)
      all.success.push_back(put_of(numbered(n), "v"));
    d.apply(command_of(std::move(all)));
  }
  /// Calls `between` after each step but the last.
  long_read::result read_in_steps(
      long_read read, const std::function<void()>& between = [] {}) {
    for (steps = 1;; ++steps) {
      work_budget step{step_work};
      auto found = read.advance(d.m, step);
      EXPECT_GT(step.left(), -2 * step_work) << "no step takes much more than its budget";
      if (found) return *std::move(found);
      between();
    }
  }
  query_result page_in_steps(
      const range_query& q, const std::function<void()>& between = [] {}) {
    return std::get<query_result>(read_in_steps({d.m, q, 0, nullptr}, between));
  }
  work_t estimate(const command& c) const { return d.m.work_of(encode_command(c).view(), work::unlimited); }

  driver d;
  std::size_t steps = 0;
};

TEST_F(counted_work, a_read_in_steps_returns_the_state_at_its_start_despite_deletions_and_compaction) {
  range_query oldest;
  oldest.limit = 1;
  oldest.sort = sort_target::create_revision;
  const auto expected = d.m.run(oldest);
  const auto found = page_in_steps(oldest, [this] {
    d.apply(deleting(numbered(many - steps)));
    d.apply(compacting(d.m.revision().value));
    d.m.compact_some(SIZE_MAX);
  });
  EXPECT_GE(steps, many / 500);
  EXPECT_EQ(found.items.at(0).value.view(), "oldest");
  EXPECT_EQ(found.items, expected.items);
  EXPECT_EQ(found.revision, expected.revision);
}

TEST_F(counted_work, a_transaction_that_compares_a_range_reads_it_in_steps) {
  transaction t;
  t.compares.push_back({"q/", compare_target::version, compare_op::equal, {}, 1});
  t.compares.back().end = "q0";
  const auto found = read_in_steps({d.m, std::make_shared<const transaction>(t)},
                                   [this] { d.apply(putting(numbered(many - 1), "again")); });
  EXPECT_GE(steps, many / 500);
  EXPECT_TRUE(std::get<command_result>(found).succeeded);
}

TEST_F(counted_work, the_head_of_a_queue_is_read_without_passing_each_deleted_key) {
  d.apply(command_of({{}, {delete_range_operation{"q/", numbered(many - 1)}}, {}}));
  range_query head;
  head.limit = 1;
  EXPECT_EQ(page_in_steps(head).items.at(0).value.view(), "oldest");
  EXPECT_LT(steps, many / 500 / 4);
}

TEST_F(counted_work, an_entry_that_exceeds_the_work_budget_is_not_applied) {
  const auto clearing =
      d.next(entry_kind::command, encode_command(command_of({{}, {delete_range_operation{"q/", "q0"}}, {}})));
  work_budget step{100 * work::of_write};
  EXPECT_FALSE(d.m.apply_within(clearing, step));
  EXPECT_EQ(d.m.keys(), many);
  EXPECT_TRUE(d.m.apply_within(d.next(entry_kind::command, encode_command(putting("a", "1"))), step));
  EXPECT_LT(step.left(), 100 * work::of_write);
}

TEST_F(counted_work, the_work_estimate_of_a_command_depends_on_the_data_that_it_touches) {
  const auto put = estimate(putting("a", "1"));
  d.apply(command_of({{}, {put_of("big", '"' + std::string(1 << 20, 'x') + '"', media_type::json)}, {}}));
  const auto patching = [](const char* key) {
    return command_of({{}, {merge_patch_operation{key, blob{"{}"}}}, {}});
  };
  EXPECT_LT(estimate(patching("absent")), 2 * put);
  EXPECT_GT(estimate(patching("big")), 1'000 * put);
  EXPECT_GT(estimate(command_of({{}, {delete_range_operation{"q/", "q0"}}, {}})), 1'000 * put);
  EXPECT_GT(estimate({{}, {}, collection_change{"q", {{.prefix = "q/"}}}}), 1'000 * put);
  EXPECT_FALSE(work_of(patching("big"), 20, false)) << "the command alone does not tell";
}

TEST_F(counted_work, the_work_estimate_of_a_json_patch_follows_its_operations) {
  d.apply(command_of({{}, {put_of("big", '"' + std::string(1 << 20, 'x') + '"', media_type::json)}, {}}));
  const auto of = [this](const char* key, const std::string& step, int count) {
    std::string steps = step;
    while (--count > 0)
      steps += "," + step;
    return estimate(command_of({{}, {json_patch_operation{key, blob{"[" + steps + "]"}}}, {}}));
  };
  const auto merge = estimate(command_of({{}, {merge_patch_operation{"big", blob{"{}"}}}, {}}));
  const auto appends = of("big", R"({"op":"add","path":"/a/-","value":1})", 100);
  EXPECT_GT(appends, merge);
  EXPECT_LT(appends, 2 * merge);
  EXPECT_LT(of("small", R"({"op":"copy","from":"/a","path":"/b"})", 10), merge / 4);
  EXPECT_GT(of("small", R"({"op":"copy","from":"","path":"/b"})", 20), 8 * merge);
}

} // namespace
} // namespace troupe::storage::testing::work_tests
