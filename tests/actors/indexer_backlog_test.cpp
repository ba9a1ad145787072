// The indexer behind a writer that is faster than it, counted in the turns of the actors.

#include "actors/messages/raft_messages.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "tests/actors/search_samples.hpp"

namespace troupe::test::indexer_backlog_tests {
namespace {

constexpr std::size_t imported = 2'000;

class indexer_backlog : public testing::Test {
protected:
  /// By default each step of the indexer takes one change.
  void start(backlog_limits limits, std::size_t step_bytes = 1) {
    apply({{}, {}, raise_feature_level{feature_level_newest}});
    for (const std::string name : {"big", "small"})
      apply({{}, {}, collection_change{name, {{.prefix = name + "/"}}}});
    apply(putting_text("big/gone", "word"));
    apply(putting_text("small/1", "word"));
    indexer_options o;
    o.step_bytes = step_bytes;
    o.scan_bytes = 4'000;
    o.backlog = limits;
    o.memory = memory;
    indexer = s.spawn(indexer_behavior, o, storage, embed_worker_actor{}, raft.pointer());
    raft.tell(indexer, at_ms(1'000));
    s.run();
    raft.clear();
  }
  /// Sends the command to the storage actor, without running any actor.
  void apply(const command& c) {
    raft.tell(storage, apply_batch{{entry_of(++last, encode_command(c))}});
    copy.apply(c);
  }
  void import_records(const std::string& prefix = "big/") {
    transaction bulk;
    bulk.success.emplace_back(delete_operation{prefix + "gone"});
    for (std::size_t i = 0; i < imported; ++i)
      bulk.success.push_back(storage::testing::put_of(prefix + std::to_string(i), "word", media_type::text));
    apply(command_of(std::move(bulk)));
  }
  /// Runs the actors until the search is answered, and counts their turns.
  search_result search(std::string collection, bool is_probe = false) {
    routed_search one{sink.as<answer_sink_actor>(), 1, words("word"), {1'000, 60'000}};
    one.request.collection = std::move(collection);
    one.is_probe = is_probe;
    raft.tell(indexer, search_batch{index_t{last}, {one}});
    for (turns = 0; sink.log().empty() && s.step_in_turn();)
      ++turns;
    return std::get<search_result>(sink.take<answer_batch>().at(0).answers.at(0).body);
  }
  void expect_that_only_its_own_collection_waits_for_an_import() {
    import_records();
    apply(putting_text("small/2", "word"));
    EXPECT_EQ(search("small").total, 2U);
    EXPECT_LT(turns, 50U);
    EXPECT_EQ(search("", true).code, search_outcome::ok) << "the node is ready";
    EXPECT_LT(turns, 50U);
    EXPECT_TRUE(raft.last<index_congestion>().keys.contains("big/1"));
    EXPECT_FALSE(raft.last<index_congestion>().keys.contains("small/1"));
    EXPECT_EQ(search("big").total, imported);
    EXPECT_GT(turns, imported / 2);
    EXPECT_TRUE(raft.last<index_congestion>().keys.empty());
  }

  storage::testing::driver copy{.time_ms = 0}; ///< It has applied the same commands.
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
  stage s;
  probe raft{s};
  probe sink{s};
  storage_actor storage =
      s.spawn(storage_behavior, std::make_shared<storage::state_machine>(), storage_options{});
  indexer_actor indexer;
  std::uint64_t last = 0;
  std::size_t turns = 0;
};

TEST_F(indexer_backlog, an_import_holds_up_only_the_searches_of_its_own_collection) {
  start({.congested_bytes = 10'000});
  expect_that_only_its_own_collection_waits_for_an_import();
}

TEST_F(indexer_backlog, the_node_learns_how_many_bytes_wait_to_be_indexed) {
  start({});
  import_records();
  apply(putting_text("small/2", "word"));
  search("small");
  EXPECT_LT(memory->indexed, last - 1);
  EXPECT_EQ(memory->fetched, last);
  EXPECT_GT(memory->queued_bytes, imported * 100);
  s.run();
  EXPECT_EQ(memory->queued_bytes, 0U);
}

TEST_F(indexer_backlog, changes_that_were_lost_count_as_unindexed_until_their_keys_are_compared) {
  start({.bytes_max = 40'000});
  import_records();
  apply(putting_text("small/2", "word"));
  search("small");
  EXPECT_EQ(memory->fetched, last);
  EXPECT_GT(memory->queued_bytes, imported * 100);
  s.run();
  EXPECT_EQ(memory->queued_bytes, 0U);
}

TEST_F(indexer_backlog, searches_miss_no_value_while_an_installed_snapshot_causes_a_rebuild) {
  start({});
  copy.apply({{}, {}, collection_change{"small", {{.prefix = "small/", .language = "german"}}}});
  raft.tell(storage, state_install{std::make_shared<storage::state_machine>(
                         storage::testing::copy_of(copy.m).value())});
  routed_search stale{sink.as<answer_sink_actor>(), 1, words("word"), {1'000, 60'000}};
  stale.request.collection = "small";
  stale.request.freshness = consistency::stale;
  for (int i = 0; i < 100; ++i) {
    raft.tell(indexer, search_batch{{}, {stale}});
    for (int turn = 0; turn < 5; ++turn)
      s.step_in_turn();
  }
  s.run();
  const auto batches = sink.take<answer_batch>();
  ASSERT_EQ(batches.size(), 100U);
  for (const auto& batch : batches)
    EXPECT_EQ(std::get<search_result>(batch.answers.at(0).body).total, 1U);
}

TEST_F(indexer_backlog, a_listing_never_counts_a_partly_indexed_transaction) {
  start({});
  import_records();
  for (int turn = 0; turn < 100; ++turn)
    s.step_in_turn();
  routed_search earlier{sink.as<answer_sink_actor>(), 1, {}, {1'000, 60'000}};
  earlier.listing = collections_request{"big"};
  raft.tell(indexer, search_batch{index_t{last - 1}, {earlier}});
  s.run();
  const auto listing = std::get<collection_listing>(sink.last<answer_batch>().answers.at(0).body);
  EXPECT_EQ(listing.collections.at(0).documents, imported);
}

TEST_F(indexer_backlog, a_probe_that_tolerates_lag_succeeds_after_half_of_its_timeout) {
  start({});
  routed_search strict{sink.as<answer_sink_actor>(), 1, words("word"), {1'000, 1'000}};
  strict.is_probe = true;
  auto lenient = strict;
  lenient.may_lag = true;
  raft.tell(indexer, search_batch{index_t{last + 1}, {strict, lenient}});
  const auto answers_at = [&](std::int64_t ms) {
    raft.tell(indexer, at_ms(ms));
    s.run();
    std::vector<search_outcome> codes;
    for (const auto& batch : sink.take<answer_batch>())
      codes.push_back(std::get<search_result>(batch.answers.at(0).body).code);
    return codes;
  };
  EXPECT_TRUE(answers_at(1'100).empty());
  EXPECT_EQ(answers_at(1'600), std::vector{search_outcome::ok});
  EXPECT_EQ(answers_at(2'100), std::vector{search_outcome::not_yet});
}

TEST_F(indexer_backlog, after_an_overflow_the_index_catches_up_and_is_not_discarded) {
  start({.bytes_max = 40'000});
  expect_that_only_its_own_collection_waits_for_an_import();
  raft.tell(indexer, at_ms(3'000));
  s.run();
  for (const auto& report : raft.all<search_report>())
    EXPECT_TRUE(report.status.ready);
}

/// Its index worker is busy with a large value of the collection "big" until the test runs all actors.
class busy_index_worker : public indexer_backlog {
protected:
  busy_index_worker() {
    start({}, 1'000);
    apply(putting_text("big/large", "word" + std::string(2'000, ' ')));
    s.run_without({worker});
  }
  routed_search search_of(std::string collection) const {
    routed_search one{sink.as<answer_sink_actor>(), 1, words("word"), {1'000, 60'000}};
    one.request.collection = std::move(collection);
    return one;
  }
  /// Returns whether it is answered while the worker is busy.
  bool ask(routed_search one) {
    sink.clear();
    raft.tell(indexer, search_batch{index_t{last}, {std::move(one)}});
    s.run_without({worker});
    return !sink.log().empty();
  }
  template <class Body = search_result>
  Body last_answer() const {
    return std::get<Body>(sink.last<answer_batch>().answers.at(0).body);
  }

  static constexpr std::string_view worker = "index_worker";
};

TEST_F(busy_index_worker, a_busy_worker_delays_no_change_or_search_of_another_collection) {
  EXPECT_FALSE(ask(search_of("big")));
  EXPECT_FALSE(ask(search_of(""))) << "it reads all collections";
  apply(putting_text("small/2", "word"));
  ASSERT_TRUE(ask(search_of("small")));
  EXPECT_EQ(last_answer().total, 2U);
  auto readiness = search_of("");
  readiness.is_probe = true;
  EXPECT_TRUE(ask(readiness));
  sink.clear();
  s.run();
  std::multiset<std::uint64_t> totals;
  for (const auto& batch : sink.take<answer_batch>())
    totals.insert(std::get<search_result>(batch.answers.at(0).body).total);
  EXPECT_EQ(totals, (std::multiset<std::uint64_t>{2, 4}));
}

TEST_F(busy_index_worker, a_busy_worker_does_not_delay_the_search_of_an_empty_collection) {
  apply(deleting_key("small/1"));
  ASSERT_TRUE(ask(search_of("small")));
  EXPECT_EQ(last_answer().total, 0U);
}

TEST_F(busy_index_worker, a_busy_worker_delays_only_the_listings_that_include_its_collection) {
  auto listing = search_of("");
  listing.listing = collections_request{"small"};
  EXPECT_TRUE(ask(listing));
  listing.listing = collections_request{};
  EXPECT_FALSE(ask(listing));
  s.run();
  EXPECT_EQ(last_answer<collection_listing>().collections.at(0).documents, 2U);
}

TEST_F(busy_index_worker, index_sizes_are_reported_only_after_the_worker_has_finished_its_step) {
  raft.clear();
  raft.tell(indexer, at_ms(3'000));
  s.run_without({worker});
  EXPECT_TRUE(raft.all<search_report>().empty());
  s.run();
  EXPECT_EQ(raft.last<search_report>().status.documents, 3U);
}

TEST_F(busy_index_worker, a_busy_worker_does_not_lower_the_indexed_revision_of_another_collection) {
  s.run();
  // The indexer fetches the first of these by itself, and then the other two together.
  apply(putting_text("small/2", "word"));
  apply(putting_text("big/larger", "word" + std::string(3'000, ' ')));
  apply(putting_text("small/3", "word"));
  s.run_without({worker, "indexer"});
  s.run_without({worker});
  ASSERT_TRUE(ask(search_of("small")));
  EXPECT_EQ(last_answer().indexed_revision, copy.m.revision());
}

/// A user may read one collection, and is then allowed to read the other, whose import is not indexed yet.
class growing_permissions : public busy_index_worker {
protected:
  growing_permissions() {
    change({access_role{"reader", {}, {}}});
    change({put_user{"user", std::vector<std::string>{"reader"}}});
    change({add_token{token, "user", "t", 0, 100}});
    change({reset_administrator{{token_hash{{5, 6, 7, 8}}, "admin", "t", 0, 100}}});
    of_user.caller = token.id();
  }
  void change(const access_change& what) {
    ASSERT_EQ(access.apply(what, index_t{++changes}), outcome::applied);
  }
  void allow(std::vector<std::string> prefixes) {
    change({access_role{"reader", std::move(prefixes), {}}});
    raft.tell(indexer, search_batch{{}, {}, access});
  }

  const token_hash token{{1, 2, 3, 4}};
  storage::access_table access;
  std::uint64_t changes = 0;
  routed_search of_user = search_of("");
};

TEST_F(growing_permissions, a_search_queued_at_the_gate_waits_for_newly_permitted_keys) {
  allow({"small/"});
  import_records("big/");
  // The first two take both threads.
  raft.tell(indexer, search_batch{index_t{last}, {of_user, of_user, of_user}});
  s.run_without({worker, "search_worker"});
  allow({"big/", "small/"});
  s.run_without({worker});
  s.run();
  EXPECT_EQ(last_answer().total, imported + 2);
}

TEST_F(growing_permissions, a_search_blocked_by_the_index_worker_waits_for_newly_permitted_keys) {
  allow({"big/"});
  import_records("small/");
  s.run_without({worker});
  EXPECT_FALSE(ask(of_user));
  allow({"big/", "small/"});
  s.run_without({worker});
  s.run();
  EXPECT_EQ(last_answer().total, imported + 2);
}

} // namespace
} // namespace troupe::test::indexer_backlog_tests
