#include "actors/raft/requests/waiting_callers.hpp"

#include "tests/actors/raft_group.hpp"

namespace troupe::test::waiting_callers_tests {
namespace {

struct nothing {};

TEST(waiting_callers, callers_are_bounded_in_count_and_weight_and_a_timeout_frees_their_share) {
  raft_group group{"n1"};
  auto& n1 = group.at("n1");
  waiting_callers<nothing> callers{n1.ctx, 2, 10};
  const auto* heavy = callers.add({}, 1, 0, {}, 7);
  ASSERT_TRUE(heavy);
  const auto old_number = heavy->number;
  callers.renumber(*heavy);
  EXPECT_FALSE(callers.find(old_number));
  EXPECT_FALSE(callers.add({}, 2, 100, {}, 4));
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::overloaded);
  EXPECT_TRUE(callers.add({}, 3, 100, {}, 3));
  EXPECT_FALSE(callers.has_room());

  n1.ctx.now_ms = 1;
  callers.refuse_overdue([](auto&) { return refusal{refusal_kind::timed_out, 0, ""}; });
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::timed_out);
  EXPECT_FALSE(n1.answer_to(3));
  EXPECT_TRUE(callers.has_room(7));
  EXPECT_FALSE(callers.has_room(8));
}

} // namespace
} // namespace troupe::test::waiting_callers_tests
