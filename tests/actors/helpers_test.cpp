// The tables and policies that the actors decide with.

#include "actors/answer_collector.hpp"
#include "actors/raft/requests/pending_writes.hpp"
#include "actors/raft/resources/history_policy.hpp"
#include "actors/storage/waiting_reads.hpp"
#include "base/proposal_number.hpp"
#include "tests/actors/actor_stage.hpp"

namespace troupe::test::helpers_tests {
namespace {

pending_write write_of(std::size_t bytes) {
  pending_write w;
  w.id = bytes;
  w.command = blob{std::string(bytes, 'x')};
  w.no_leader = {0, 100};
  w.due = {0, 1'000};
  return w;
}

TEST(pending_writes, numbers_grow_and_are_never_reused) {
  pending_writes p;
  auto first = p.add(write_of(1), {});
  auto second = p.add(write_of(2), {});
  ASSERT_TRUE(first && second);
  EXPECT_GT(*first, 0u) << "0 in a proposal id means that nobody waits";
  EXPECT_GT(*second, *first);
  EXPECT_TRUE(p.remove(*second));
  EXPECT_GT(*p.add(write_of(3), {}), *second);
}

TEST(pending_writes, numbers_say_from_where_on_an_entry_can_stand_in_the_log) {
  constexpr auto step = proposal_number::entries_per_step;
  pending_writes p;
  auto first = *p.add(write_of(1), index_t{3 * step + 5});
  EXPECT_EQ(proposal_number::index_before(first), index_t{3 * step});
  auto second = *p.add(write_of(1), index_t{9 * step});
  EXPECT_EQ(second, first + 1) << "what is outstanding may be proposed again, and must not be too old then";
  p.remove(first);
  p.remove(second);
  EXPECT_EQ(proposal_number::index_before(*p.add(write_of(1), index_t{9 * step})), index_t{9 * step});
}

TEST(pending_writes, numbers_are_used_again_only_if_they_are_in_no_log) {
  constexpr auto step = proposal_number::entries_per_step;
  pending_writes p;
  // As after a million refused writes: the numbers have run ahead of the log.
  auto unresolved = *p.add(write_of(1), {});
  p.find(unresolved)->unresolved_attempts = 1;
  auto refused = *p.add(write_of(1), {});
  p.remove(refused);
  p.remove(unresolved);
  auto ahead = *p.add(write_of(1), index_t{step});
  EXPECT_FALSE(p.add(write_of(1), index_t{step - 1})) << "not while another is outstanding";
  p.remove(ahead);
  EXPECT_EQ(*p.add(write_of(1), index_t{step - 1}), unresolved + 1);
}

TEST(pending_writes, numbers_that_the_cluster_has_forgotten_are_given_up_under_load) {
  constexpr auto step = proposal_number::entries_per_step;
  pending_writes p;
  auto old = *p.add(write_of(1), {});
  EXPECT_EQ(p.add(write_of(1), index_t{9 * step}), old + 1) << "one is outstanding";
  p.renew_numbers();
  auto next = *p.add(write_of(1), index_t{9 * step});
  EXPECT_EQ(proposal_number::index_before(next), index_t{9 * step});
  EXPECT_EQ(p.add(write_of(1), index_t{12 * step}), next + 1);
}

TEST(pending_writes, a_write_is_removed_once) {
  pending_writes p;
  auto n = *p.add(write_of(5), {});
  ASSERT_NE(p.find(n), nullptr);
  EXPECT_EQ(p.remove(n)->id, 5u);
  EXPECT_FALSE(p.remove(n));
  EXPECT_EQ(p.find(n), nullptr);
}

TEST(pending_writes, waiting_writes_come_in_order) {
  pending_writes p;
  std::vector<std::uint64_t> expected;
  for (int i = 0; i < 500; ++i)
    expected.push_back(*p.add(write_of(1), {}));
  p.find(expected[3])->state = pending_write::phase::proposed;
  expected.erase(expected.begin() + 3);
  EXPECT_EQ(p.waiting(), expected);
}

TEST(pending_writes, without_their_leader_all_wait_again) {
  pending_writes p;
  auto first = *p.add(write_of(1), {});
  auto second = *p.add(write_of(2), {});
  p.find(first)->state = pending_write::phase::forwarded;
  p.find(second)->state = pending_write::phase::proposed;
  EXPECT_TRUE(p.waiting().empty());
  p.leader_lost();
  EXPECT_EQ(p.waiting(), (std::vector{first, second}));
}

TEST(pending_writes, what_was_never_sent_is_certainly_not_applied) {
  pending_writes p;
  p.add(write_of(1), {});
  EXPECT_TRUE(p.remove_overdue(50).empty());
  EXPECT_TRUE(p.remove_overdue(149).empty());
  auto over = p.remove_overdue(150);
  ASSERT_EQ(over.size(), 1u);
  EXPECT_TRUE(over[0].not_applied);
  EXPECT_EQ(p.size(), 0u);
}

TEST(pending_writes, what_was_once_sent_is_unknown_at_its_deadline) {
  pending_writes p;
  auto n = *p.add(write_of(1), {});
  p.find(n)->unresolved_attempts = 1;
  p.find(n)->state = pending_write::phase::forwarded;
  p.leader_lost();
  EXPECT_TRUE(p.remove_overdue(50).empty());
  EXPECT_TRUE(p.remove_overdue(1'049).empty()) << "it waits for its outcome, not for a leader";
  auto over = p.remove_overdue(1'050);
  ASSERT_EQ(over.size(), 1u);
  EXPECT_FALSE(over[0].not_applied);
}

routed_query read_of(std::uint64_t id, std::int64_t timeout_ms = 1'000) {
  return {answer_sink_actor{}, id, get_query{"k", {}}, {0, timeout_ms}};
}
std::vector<std::uint64_t> ids_of(const std::vector<routed_query>& reads) {
  std::vector<std::uint64_t> out;
  for (auto& q : reads)
    out.push_back(q.id);
  return out;
}
using ids = std::vector<std::uint64_t>;

TEST(waiting_reads, come_out_when_index_or_revision_is_reached) {
  waiting_reads w;
  w.until_index(index_t{5}, read_of(1));
  w.until_index(index_t{6}, read_of(2));
  w.until_revision(revision_t{3}, read_of(3));
  w.until_revision(revision_t{4}, read_of(4));
  EXPECT_TRUE(w.ready(index_t{4}, revision_t{2}).empty());
  EXPECT_EQ(ids_of(w.ready(index_t{5}, revision_t{3})), (ids{1, 3}));
  EXPECT_EQ(ids_of(w.ready(index_t{100}, revision_t{100})), (ids{2, 4}));
  EXPECT_TRUE(w.ready(index_t{100}, revision_t{100}).empty());
}

TEST(waiting_reads, overdue_ones_leave) {
  waiting_reads w;
  w.until_index(index_t{5}, read_of(1, 100));
  w.until_revision(revision_t{3}, read_of(2, 200));
  EXPECT_TRUE(w.overdue(50).empty());
  EXPECT_TRUE(w.overdue(149).empty());
  EXPECT_EQ(ids_of(w.overdue(150)), ids{1});
  EXPECT_EQ(ids_of(w.overdue(250)), ids{2});
  EXPECT_TRUE(w.ready(index_t{9}, revision_t{9}).empty());
}

TEST(history_policy, young_history_stays) {
  history_policy h{{1'000, 1'000}};
  for (std::int64_t t = 0; t < 1'000; t += 50)
    EXPECT_FALSE(h.due(t, revision_t{static_cast<std::uint64_t>(t)}, revision_t{}));
}

TEST(history_policy, what_is_older_than_the_time_goes) {
  history_policy h{{1'000, 1'000'000}};
  EXPECT_FALSE(h.due(0, revision_t{10}, revision_t{}));
  EXPECT_FALSE(h.due(500, revision_t{20}, revision_t{}));
  EXPECT_EQ(h.due(1'000, revision_t{30}, revision_t{}), revision_t{10});
  EXPECT_FALSE(h.due(1'001, revision_t{30}, revision_t{10}));
  EXPECT_EQ(h.due(1'500, revision_t{30}, revision_t{10}), revision_t{20});
}

TEST(history_policy, keeps_every_revision_that_was_current_within_the_time) {
  history_policy h{{10'000, 1'000'000}};
  revision_t compacted;
  for (std::int64_t t = 0; t < 60'000; t += 100) {
    auto current = static_cast<std::uint64_t>(t / 10);
    if (auto target = h.due(t, revision_t{current}, compacted)) {
      EXPECT_GT(*target, compacted);
      // The revision that was current ten seconds ago can still be read.
      EXPECT_LE(target->value, static_cast<std::uint64_t>((t - 10'000) / 10));
      compacted = *target;
    }
  }
  EXPECT_GT(compacted.value, 4'500u) << "history is not compacted in time";
}

/// One key is written over and over, and each compaction is applied some writes after it was due.
TEST(history_policy, history_is_bounded_in_bytes) {
  constexpr std::uint64_t keep = 1'000'000;
  for (std::uint64_t size : {100, 9'000, 700'000, 3'000'000}) {
    history_policy h{{1'000'000, 1'000'000'000, keep}};
    std::uint64_t ever = 0;
    revision_t compacted{}, next{};
    std::uint64_t compactions = 0;
    for (std::uint64_t r = 1; r <= 50'000; ++r) {
      ever += size;
      if (r % 10 == 0 && next > compacted) compacted = std::exchange(next, {});
      auto held = (r - compacted.value) * size;
      ASSERT_LE(held, keep + 21 * size) << r;
      auto due = h.due_by_bytes(ever, held, revision_t{r}, compacted);
      if (!due || next) continue;
      ASSERT_GT(*due, compacted);
      ASSERT_LE(*due, revision_t{r});
      EXPECT_GE((r - due->value) * size + 2 * size, size < keep / 2 ? keep / 2 : 0)
          << "no more than has to go";
      next = *due;
      ++compactions;
    }
    EXPECT_LE(compactions, 50'000 * size / (keep / 8) + 1) << size;
  }
}

TEST(history_policy, a_node_that_begins_knows_how_much_there_is) {
  history_policy h{{1'000'000, 1'000'000'000, 1'000}};
  EXPECT_FALSE(h.due_by_bytes(900, 900, revision_t{50}, revision_t{20}));
  EXPECT_EQ(h.due_by_bytes(1'001, 1'001, revision_t{60}, revision_t{20}), revision_t{50});
  EXPECT_FALSE(h.due_by_bytes(1'001, 1'001, revision_t{60}, revision_t{50})) << "it is freed later";
}

TEST(history_policy, too_many_revisions_go_in_steps) {
  history_policy h{{1'000'000, 100}};
  EXPECT_FALSE(h.due(0, revision_t{100}, revision_t{}));
  EXPECT_FALSE(h.due(1, revision_t{105}, revision_t{}));
  EXPECT_EQ(h.due(2, revision_t{150}, revision_t{}), revision_t{50});
  EXPECT_FALSE(h.due(3, revision_t{155}, revision_t{50}));
}

TEST(answer_collector, sends_one_message_to_each_caller) {
  stage s;
  probe a{s};
  probe b{s};
  probe self{s};
  answer_collector c;
  c.add(a.as<answer_sink_actor>(), answer{1, snapshot_result{}});
  c.refuse(b.as<answer_sink_actor>(), 2, refusal{refusal_kind::no_leader, 0, ""});
  c.add(a.as<answer_sink_actor>(), answer{3, snapshot_result{}});
  caf::scoped_actor sender{s.system};
  c.flush(sender.ptr());
  c.flush(sender.ptr());
  ASSERT_EQ(a.count<answer_batch>(), 1u);
  ASSERT_EQ(b.count<answer_batch>(), 1u);
  auto to_a = a.last<answer_batch>().answers;
  ASSERT_EQ(to_a.size(), 2u);
  EXPECT_EQ(to_a[0].id, 1u);
  EXPECT_EQ(to_a[1].id, 3u);
  EXPECT_EQ(b.last<answer_batch>().answers[0].id, 2u);
}

} // namespace
} // namespace troupe::test::helpers_tests
