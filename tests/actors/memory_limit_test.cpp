// Which writes wait or are refused for the resident memory of a node, and when the alarm is on.

#include "actors/raft/requests/admission.hpp"
#include "actors/raft/requests/client_writes.hpp"
#include "actors/raft/resources/memory_space.hpp"
#include "tests/actors/fake_memory.hpp"
#include "tests/actors/raft_group.hpp"
#include "tests/actors/search_samples.hpp"

#include <gmock/gmock.h>

namespace troupe::test::memory_limit_tests {
namespace {

using ::testing::HasSubstr;
constexpr auto percent = fake_memory::percent;
/// The size of a value that is too large for the reserve for small writes.
constexpr auto not_small = write_admission::small_bytes_max;

/// A cluster of three nodes whose leader, n1, has a memory limit.
class memory_limit_test : public testing::Test {
protected:
  memory_limit_test() {
    auto options = n1.ctx.options;
    options.memory = memory;
    n1.ctx.memory = memory_guard{options, n1.ctx.facts};
    group.elect("n1");
    n1.ctx.facts.applied = n1.ctx.core->last_index();
    n1.applied.clear();
    use(10);
  }
  void use(std::uint64_t live_percent) {
    memory->use(live_percent);
    tick();
  }
  void tick() {
    n1.ctx.memory.measure();
    writes.refuse_overdue();
    space.applied();
    apply();
  }
  void accept(const request& r) {
    if (auto why = refuse_at_once(n1.ctx, stall, r)) return n1.ctx.answers.refuse({}, r.id, *why);
    writes.accept(r, std::get<write_request>(r.body), {});
    writes.submit_accepted();
  }
  void put(std::uint64_t id, std::size_t bytes) {
    accept(put_request(id, "k", std::string(bytes, 'v'), 5'000));
  }
  void erase(std::uint64_t id) { accept({id, 5'000, write_request{encode_command(deleting_key("k"))}}); }
  /// Applies what is committed now. Every command grows the state by its size.
  void apply() {
    group.settle();
    auto& facts = n1.ctx.facts;
    std::vector<std::pair<std::uint64_t, command_result>> results;
    for (const auto& e : std::exchange(n1.applied, {})) {
      facts.applied = e.index;
      facts.logical_bytes += e.payload.size();
      const auto decoded = decode_command(e.payload.view());
      if (const auto* alarm = decoded ? std::get_if<set_memory_alarm>(&decoded->body) : nullptr)
        facts.memory_alarm = alarm->on;
      if (e.from.number != 0) results.emplace_back(e.from.number, command_result{});
    }
    n1.ctx.memory.state_changed();
    writes.applied(results);
  }
  bool is_applied(std::uint64_t id) {
    const auto a = n1.answer_to(id);
    return a && std::holds_alternative<command_result>(a->body);
  }
  std::string why_refused(std::uint64_t id) {
    return std::get<refusal>(n1.answer_to(id).value().body).detail;
  }
  void report(const char* peer, std::uint64_t resident, std::uint64_t limit, bool full) {
    node_report said;
    said.usage.resident_bytes = resident * percent;
    said.usage.memory.limit_bytes = limit * percent;
    said.usage.memory.full = full;
    space.peer_reported(node_id{peer}, {false, 0, said});
    tick();
  }

  std::shared_ptr<fake_memory> memory = std::make_shared<fake_memory>();
  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  client_writes writes{n1.ctx};
  memory_space space{n1.ctx};
  disk_stall stall{n1.ctx};
};

TEST_F(memory_limit_test, a_full_node_refuses_puts_with_its_memory_usage_and_accepts_deletes) {
  memory->text_index_bytes = 50 * percent;
  use(77);
  EXPECT_TRUE(n1.ctx.facts.memory_alarm);
  put(1, 10);
  erase(2);
  apply();
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::memory_full);
  EXPECT_THAT(why_refused(1), HasSubstr("n1 uses 77 MiB of 100 MiB (text index 50 MiB, other 26 MiB)"));
  EXPECT_TRUE(is_applied(2));
}

TEST_F(memory_limit_test, the_alarm_clears_only_well_below_its_threshold) {
  use(77);
  use(73);
  EXPECT_TRUE(n1.ctx.facts.memory_alarm);
  use(71);
  EXPECT_FALSE(n1.ctx.facts.memory_alarm);
  put(1, 10);
  apply();
  EXPECT_TRUE(is_applied(1));
}

TEST_F(memory_limit_test, fragmented_memory_counts_as_free_up_to_a_bound) {
  memory->holes = 10 * percent;
  use(70);
  EXPECT_FALSE(n1.ctx.memory.verdict().full);
  memory->holes = 40 * percent;
  use(49);
  EXPECT_TRUE(n1.ctx.memory.verdict().full);
}

TEST_F(memory_limit_test, freed_memory_and_caches_are_given_back_only_under_pressure) {
  use(60);
  EXPECT_EQ(memory->releases_asked, 0U);
  EXPECT_EQ(memory->cache_room(64 * percent), 64 * percent);
  const auto for_requests = memory->request_room();
  use(70);
  EXPECT_GT(memory->releases_asked, 0U);
  EXPECT_LT(memory->cache_room(64 * percent), 4 * percent);
  EXPECT_LT(memory->request_room(), for_requests);
}

TEST_F(memory_limit_test, the_alarm_stays_on_while_the_indexes_are_being_rebuilt) {
  use(77);
  memory->indexes = index_state::building;
  use(30);
  EXPECT_TRUE(n1.ctx.facts.memory_alarm);
  memory->indexes = index_state::missing;
  tick();
  EXPECT_FALSE(n1.ctx.facts.memory_alarm) << "keys come before indexes";
}

TEST_F(memory_limit_test, puts_wait_for_a_lagging_indexer_and_deletes_overtake_them) {
  memory->indexed = 0;
  for (std::uint64_t id = 1; id <= 9; ++id) {
    put(id, percent);
    apply();
  }
  EXPECT_TRUE(is_applied(6));
  EXPECT_FALSE(n1.answer_to(7)) << "twelve times seven are more than lies between 10 and 82";
  erase(10);
  apply();
  EXPECT_TRUE(is_applied(10));
  memory->indexed = n1.ctx.facts.applied.value;
  for (int ticks = 0; ticks < 3; ++ticks)
    tick();
  EXPECT_TRUE(is_applied(9));
}

TEST_F(memory_limit_test, only_the_queued_bytes_of_a_lagging_indexer_count_against_new_puts) {
  memory->indexed = 0;
  memory->queued_bytes = percent;
  for (std::uint64_t id = 1; id <= 9; ++id) {
    put(id, percent);
    apply();
    memory->fetched = n1.ctx.facts.applied.value;
    tick();
  }
  EXPECT_TRUE(is_applied(9));
  memory->queued_bytes = 7 * percent;
  tick();
  put(10, not_small);
  apply();
  EXPECT_FALSE(n1.answer_to(10));
}

TEST_F(memory_limit_test, overwritten_values_do_not_delay_puts_while_the_indexer_lags) {
  memory->indexed = 0;
  for (std::uint64_t id = 1; id <= 9; ++id) {
    put(id, percent);
    n1.ctx.facts.history_bytes = n1.ctx.facts.history_bytes_ever = n1.ctx.facts.logical_bytes;
    apply();
  }
  EXPECT_TRUE(is_applied(9));
}

TEST_F(memory_limit_test, small_puts_overtake_waiting_puts_until_their_reserve_is_used_up) {
  memory->indexed = 0;
  put(1, 7 * percent);
  apply();
  put(2, percent);
  const std::uint64_t last = 3 + n1.ctx.memory.room(3).reserve_bytes / 1'000;
  for (std::uint64_t id = 3; id <= last; ++id) {
    put(id, 1'000);
    apply();
  }
  EXPECT_FALSE(n1.answer_to(2));
  EXPECT_TRUE(is_applied(3) && is_applied(last - 3));
  EXPECT_FALSE(n1.answer_to(last));
  memory->indexed = n1.ctx.facts.applied.value;
  for (int ticks = 0; ticks < 3; ++ticks)
    tick();
  EXPECT_TRUE(is_applied(2) && is_applied(last));
}

TEST_F(memory_limit_test, a_large_deletion_overtakes_large_puts_that_wait_for_memory) {
  memory->indexed = 0;
  put(1, 7 * percent);
  apply();
  put(2, 2 * percent);
  put(3, 2 * percent);
  transaction many;
  for (int i = 0; i < 10'000; ++i)
    many.success.emplace_back(delete_operation{"k" + std::to_string(i)});
  accept({4, 5'000, write_request{encode_command(command_of(std::move(many)))}});
  apply();
  EXPECT_FALSE(n1.answer_to(2) || n1.answer_to(3));
  EXPECT_TRUE(is_applied(4));
}

TEST_F(memory_limit_test, waiting_puts_are_bounded_and_refused_when_memory_becomes_full) {
  memory->indexed = 0;
  put(1, 7 * percent);
  apply();
  put(2, 4 * percent);
  put(3, 4 * percent);
  EXPECT_FALSE(n1.answer_to(2));
  EXPECT_EQ(n1.refusal_of(3), refusal_kind::overloaded);
  use(80);
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::memory_full);
}

TEST_F(memory_limit_test, a_put_that_waits_for_memory_past_its_deadline_is_refused_as_overloaded) {
  memory->indexed = 0;
  put(1, 7 * percent);
  apply();
  put(2, not_small);
  for (const auto ms : {1, 6'000}) {
    n1.ctx.now_ms = ms;
    tick();
  }
  EXPECT_EQ(n1.refusal_of(2), refusal_kind::overloaded);
  EXPECT_THAT(why_refused(2), HasSubstr("indexing"));
}

TEST_F(memory_limit_test, a_write_too_large_for_the_free_memory_is_refused_without_an_alarm) {
  use(70);
  put(1, 5 * percent);
  put(2, 3 * percent);
  apply();
  EXPECT_EQ(n1.refusal_of(1), refusal_kind::memory_full);
  EXPECT_TRUE(is_applied(2));
  EXPECT_FALSE(n1.ctx.facts.memory_alarm);
}

TEST_F(memory_limit_test, the_write_budget_without_known_members_is_that_of_a_single_node) {
  EXPECT_EQ(n1.ctx.memory.room(0).bytes, n1.ctx.memory.room(1).bytes);
}

TEST_F(memory_limit_test, a_full_member_raises_the_alarm_and_a_non_member_does_not) {
  report("n9", 80, 100, true);
  EXPECT_FALSE(n1.ctx.facts.memory_alarm);
  report("n3", 80, 100, true);
  EXPECT_TRUE(n1.ctx.facts.memory_alarm);
  put(1, 10);
  EXPECT_THAT(why_refused(1), HasSubstr("n3 uses 80 MiB of 100 MiB"));
  report("n3", 50, 100, false);
  EXPECT_FALSE(n1.ctx.facts.memory_alarm);
}

TEST_F(memory_limit_test, a_member_with_less_memory_limits_the_writes_between_its_reports) {
  report("n3", 35, 50, false);
  put(1, percent);
  apply();
  put(2, not_small);
  apply();
  EXPECT_TRUE(is_applied(1));
  EXPECT_FALSE(n1.answer_to(2));
  report("n3", 36, 50, false);
  EXPECT_TRUE(is_applied(2));
}

} // namespace
} // namespace troupe::test::memory_limit_tests
