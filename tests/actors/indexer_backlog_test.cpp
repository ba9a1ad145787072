// The indexer behind a writer that is faster than it, counted in the turns of the actors.

#include "actors/messages/raft_messages.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "tests/actors/search_samples.hpp"

namespace troupe::test::indexer_backlog_tests {
namespace {

constexpr std::size_t imported = 2'000;

/// Each step of its indexer takes one change.
class indexer_backlog : public testing::Test {
protected:
  void start(backlog_limits limits) {
    apply({{}, {}, raise_feature_level{feature_level_newest}});
    for (const std::string name : {"big", "small"})
      apply({{}, {}, collection_change{name, {{.prefix = name + "/"}}}});
    apply(putting_text("big/gone", "word"));
    apply(putting_text("small/1", "word"));
    indexer_options o;
    o.step_bytes = 1;
    o.scan_bytes = 4'000;
    o.backlog = limits;
    indexer = s.spawn(indexer_behavior, o, storage, embed_worker_actor{}, raft.pointer());
    raft.tell(indexer, at_ms(1'000));
    s.run();
    raft.clear();
  }
  /// No actor runs yet.
  void apply(const command& c) {
    raft.tell(storage, apply_batch{{entry_of(++last, encode_command(c))}});
    copy.apply(c);
  }
  void import_records() {
    transaction bulk;
    bulk.success.emplace_back(delete_operation{"big/gone"});
    for (std::size_t i = 0; i < imported; ++i)
      bulk.success.push_back(storage::testing::put_of("big/" + std::to_string(i), "word", media_type::text));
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

TEST_F(indexer_backlog, a_new_engine_does_not_take_over_without_the_values_whose_changes_were_lost) {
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

TEST_F(indexer_backlog, a_listing_counts_no_half_of_a_transaction) {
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

TEST_F(indexer_backlog, after_an_overflow_the_index_catches_up_and_is_not_discarded) {
  start({.bytes_max = 40'000});
  expect_that_only_its_own_collection_waits_for_an_import();
  raft.tell(indexer, at_ms(3'000));
  s.run();
  for (const auto& report : raft.all<search_report>())
    EXPECT_TRUE(report.status.ready);
}

} // namespace
} // namespace troupe::test::indexer_backlog_tests
