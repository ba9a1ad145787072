// A transaction that is refused leaves no trace, and of several refusals always the same one wins.

#include "storage/snapshots/state_hash.hpp"
#include "storage/state/state_machine_parts.hpp"
#include "tests/storage/state_model.hpp"

#include <gtest/gtest.h>

#include <tuple>

namespace troupe::storage::testing::write_transaction_tests {
namespace {

/// Returns the observable state, including the derived parts that a snapshot does not contain.
auto everything_of(const state_machine& m) {
  std::vector<std::pair<std::size_t, std::size_t>> leased;
  for (const auto& [id, lease] : m.leases())
    leased.emplace_back(lease.keys, lease.key_bytes);
  const auto& parts = m.parts();
  return std::tuple{m.run(range_query{}),
                    m.keys(),
                    parts.keys->count({}, {}),
                    parts.keys->count("k", "l"),
                    m.logical_bytes(),
                    m.history_bytes(),
                    m.next_end_ms(),
                    leased,
                    m.pending_after({}, {}, SIZE_MAX),
                    m.failed_vectors(),
                    m.changes_after({}, SIZE_MAX).items,
                    parts.feed.bytes()};
}

TEST(write_transaction, a_rollback_undoes_every_side_effect) {
  generator random{test_seed()};
  model guide; // tells the generator which leases and revisions exist
  driver refusing;
  driver spared; // gets no-ops in place of the refused transactions
  const auto both = [&](const command& c) {
    const auto r = spared.apply(c);
    EXPECT_EQ(refusing.apply(c), r);
    guide.apply(c);
  };
  for (auto* d : {&refusing, &spared}) {
    d->apply(raising());
    d->apply(setting(embedding_provider::builtin, "m@1", 2));
  }
  guide.skip_entry();
  guide.skip_entry();
  const auto id = spared.m.embedding().id;
  for (int step = 0; step < 400 && !HasFailure(); ++step) {
    both(random.next(guide));
    if (const auto waiting = spared.m.pending_after({}, {}, 1); !waiting.empty() && step % 2 == 0) {
      for (auto* d : {&refusing, &spared})
        d->put_embedding(embedded_as(waiting[0].key, waiting[0].mod_revision.value, 1));
      guide.skip_entry();
    }
    transaction doomed;
    while (doomed.success.size() < 8) {
      const auto c = random.next(guide);
      if (const auto* t = std::get_if<transaction>(&c.body); t && !c.idempotency)
        doomed.success.insert(doomed.success.end(), t->success.begin(), t->success.end());
    }
    doomed.success.push_back(put_of("text", "no number"));
    doomed.success.emplace_back(embedded_as("text", 0, 2, id));
    doomed.success.emplace_back(increment_operation{"text"});
    ASSERT_NE(refusing.apply(command_of(doomed)).code, outcome::applied);
    spared.m.apply(spared.next(entry_kind::noop, {}));
    guide.skip_entry();
    for (auto* d : {&refusing, &spared})
      d->m.compact_some(SIZE_MAX);
    ASSERT_TRUE(everything_of(refusing.m) == everything_of(spared.m)) << "step " << step;
    ASSERT_EQ(digest_of(refusing.m), digest_of(spared.m)) << "step " << step;
  }
}

class refusals : public ::testing::Test {
protected:
  refusals() {
    d.apply(raising());
    d.apply(putting("text", "no number"));
    d.apply(putting("largest", std::to_string(INT64_MAX)));
    d.apply({{}, {}, grant_lease{lease_id{7}, 1'000}});
  }
  outcome of(std::vector<operation> operations) {
    return d.apply(command_of({{}, std::move(operations), {}})).code;
  }
  static std::string long_key(std::size_t n) {
    auto key = "long/" + std::to_string(n);
    key.resize(limits::key_bytes_max, 'k');
    return key;
  }
  static operation leased(std::string key, std::uint64_t lease) {
    return put_operation{std::move(key), {}, {}, key_end::with(lease_id{lease})};
  }
  /// Fills lease 7. The keys are more than one transaction may delete as a range.
  void fill() {
    for (std::size_t n = 0; n < limits::lease_bytes_max / limits::key_bytes_max; ++n)
      ASSERT_EQ(of({leased(long_key(n), 7)}), outcome::applied);
  }

  driver d;
  const operation no_number = increment_operation{"text"};
  const operation overflow = increment_operation{"largest"};
  const operation large_range = delete_range_operation{"long/", "long0"};
};

TEST_F(refusals, range_errors_take_precedence_over_lease_errors_and_these_over_counter_errors) {
  fill();
  EXPECT_EQ(of({no_number, overflow}), outcome::not_a_number);
  EXPECT_EQ(of({overflow, no_number}), outcome::counter_overflow);
  EXPECT_EQ(of({no_number, leased("k", 8)}), outcome::lease_unknown);
  EXPECT_EQ(of({increment_operation{"text", 1, key_end::with(lease_id{8})}}), outcome::lease_unknown);
  EXPECT_EQ(of({touch_operation{"absent", key_end::with(lease_id{7})}}), outcome::lease_full);
  EXPECT_EQ(of({leased("k", 8), leased("k", 7)}), outcome::lease_unknown);
  EXPECT_EQ(of({leased("k", 7), leased("k", 8)}), outcome::lease_full);
  EXPECT_EQ(of({no_number, leased("k", 8), large_range}), outcome::range_too_large);
}

TEST_F(refusals, limits_count_the_keys_as_they_were_before_the_transaction) {
  fill();
  EXPECT_EQ(of({delete_operation{long_key(0)}, leased("k", 7)}), outcome::lease_full);
  EXPECT_EQ(of({put_of(long_key(0), ""), leased("k", 7)}), outcome::lease_full);
  EXPECT_EQ(of({delete_range_operation{"long/0", "long/1"}, leased("k", 7)}), outcome::lease_full);
  EXPECT_EQ(of({delete_operation{long_key(0)}, leased(long_key(0), 7)}), outcome::applied);
  std::vector<operation> nearly_all;
  nearly_all.reserve(201);
  for (std::size_t n = 0; n < 200; ++n)
    nearly_all.emplace_back(delete_operation{long_key(n)});
  nearly_all.push_back(large_range);
  EXPECT_EQ(of(nearly_all), outcome::range_too_large);
}

} // namespace
} // namespace troupe::storage::testing::write_transaction_tests
