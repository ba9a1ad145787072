// Which unapplied log entries the renewal of a lease has to wait for, and which it may overtake.

#include "actors/raft/leases/renewal_answers.hpp"

#include "actors/storage/entry_applier.hpp"
#include "tests/actors/actor_samples.hpp"

#include <gtest/gtest.h>

namespace troupe::test::renewal_answers_tests {
namespace {

using storage::testing::deleting;

constexpr lease_id held{1}, other{2}, unknown{3};

command attaching(std::string key, lease_id lease) {
  return command_of({{}, {put_operation{std::move(key), blob{"v"}, {}, key_end::with(lease)}}, {}});
}

/// The lease `held` has the key "lock".
class renewal_answers_test : public testing::Test {
protected:
  renewal_answers_test() {
    commit({{}, {}, raise_feature_level{feature_level_newest}});
    for (const auto id : {held, other})
      commit({{}, {}, grant_lease{id, 2'000}});
    commit(attaching("lock", held));
    apply_all();
  }
  void commit(const command& c) {
    const std::vector entries{entry_of(++last, encode_command(c))};
    answers.applying(entries);
    applier.add(entries);
  }
  void apply_all() {
    while (applier.has_work())
      if (!applier.apply_some()) applier.apply_long_entry();
    answers.applied(applier.take_notice().value());
  }
  renewal_answers::verdict renew(lease_id id) {
    return answers.judge({id}, index_t{last}, *machine.access().rights_of(anonymous_caller), {});
  }
  bool waits(lease_id id) { return std::holds_alternative<renewal_answers::must_wait>(renew(id)); }
  /// Expects that an answer given before the waiting entries are applied equals the answer after them.
  void expect_answer_of_the_state(lease_id id) {
    const auto early = renew(id);
    apply_all();
    lease_query asked;
    asked.ids = {id};
    const auto expected = machine.run(asked).leases;
    for (const auto& verdict : {early, renew(id)}) {
      const auto* found = std::get_if<query_result>(&verdict);
      if (found == nullptr) continue;
      ASSERT_EQ(found->leases.size(), expected.size());
      if (expected.empty()) continue;
      EXPECT_EQ(found->leases[0].keys, expected[0].keys);
      EXPECT_EQ(found->leases[0].ttl_ms, expected[0].ttl_ms);
    }
    EXPECT_TRUE(std::holds_alternative<query_result>(renew(id)));
  }

  storage_options options;
  storage::state_machine machine;
  pending_hashes hashes;
  entry_applier applier{options, machine, hashes};
  renewal_answers answers;
  std::uint64_t last = 0;
};

TEST_F(renewal_answers_test, a_renewal_does_not_wait_for_entries_of_other_keys_and_leases) {
  commit(putting("records/1", "v"));
  commit(command_of({{}, {delete_range_operation{"records/", "records0"}}, {}}));
  commit(attaching("another lock", other));
  commit({{}, {}, revoke_lease{other}});
  commit({{}, {}, collection_change{"records", {{.prefix = "records/"}}}});
  EXPECT_FALSE(waits(held));
  expect_answer_of_the_state(held);
}

TEST_F(renewal_answers_test, a_renewal_waits_for_each_entry_that_could_affect_its_answer) {
  expire_keys expiry;
  expiry.leases = {held};
  const std::vector<command> affecting{
      attaching("second", held),
      deleting("second"),
      command_of({{}, {delete_range_operation{"a", "m"}}, {}}),
      {{}, {}, access_change{access_role{"shop", {"shop/"}, {"shop/"}}}},
      {{}, {}, expiry},
      {{}, {}, revoke_lease{held}},
      {{}, {}, grant_lease{held, 500}},
  };
  for (const auto& one : affecting) {
    commit(one);
    EXPECT_TRUE(waits(held)) << "entry " << last;
    expect_answer_of_the_state(held);
  }
}

TEST_F(renewal_answers_test, many_waiting_entries_are_examined_over_several_turns) {
  for (int i = 0; i < 3; ++i)
    commit(putting("records/1", std::string(unapplied_entries::turn_bytes, 'v')));
  int turns = 1;
  for (; turns < 9 && waits(held); ++turns)
    answers.begin_turn();
  EXPECT_EQ(turns, 3);
}

TEST_F(renewal_answers_test, a_renewal_of_an_unknown_lease_waits_for_an_unapplied_grant) {
  commit({{}, {}, grant_lease{{}, 500}});
  EXPECT_TRUE(waits(unknown));
  EXPECT_FALSE(waits(held));
}

TEST_F(renewal_answers_test, a_renewal_waits_for_entries_that_this_node_does_not_know_yet) {
  ++last;
  EXPECT_TRUE(waits(held));
}

} // namespace
} // namespace troupe::test::renewal_answers_tests
