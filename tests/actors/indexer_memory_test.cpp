// The indexer at the memory limit: when it gives its indexes up, and when it builds them again.

#include "actors/search/indexer_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "tests/actors/captured_log.hpp"
#include "tests/actors/fake_memory.hpp"
#include "tests/actors/search_samples.hpp"
#include "tests/support/fault_file.hpp"

#include <gmock/gmock.h>

namespace troupe::test::indexer_memory_tests {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class indexer_memory_test : public testing::Test {
protected:
  indexer_memory_test() {
    EXPECT_TRUE(disk.make_folder("data"));
    options.files = &disk;
    options.text_file = "data/text.index";
    options.memory = memory;
    options.report = [this](const search_status& now, auto&) { status = now; };
    memory->data_bytes = 1'000;
    write_large_value();
  }
  void start() {
    actor = s.spawn(indexer_behavior, options, manager, embed_worker_actor{}, raft.pointer());
    pass_seconds(1);
  }
  void pass_seconds(int seconds) {
    for (; seconds > 0; --seconds) {
      raft.tell(actor, at_ms(now += 1'000));
      s.run();
    }
  }
  /// Writes a value that is large enough to make the indexer measure its memory.
  void write_large_value() {
    ++written;
    const auto put = putting_text("k" + std::to_string(written), "shoes" + std::string(70'000, ' '));
    raft.tell(manager, apply_batch{{entry_of(written, encode_command(put))}});
    s.run();
  }
  answer ask(std::optional<collections_request> listing = {}) {
    search_batch b{index_t{written}, {}};
    b.searches.push_back({sink.as<answer_sink_actor>(),
                          1,
                          words("shoes"),
                          {now, 60'000},
                          anonymous_caller,
                          std::move(listing)});
    raft.tell(actor, std::move(b));
    s.run();
    return sink.take<answer_batch>().at(0).answers.at(0);
  }
  std::size_t hits() { return std::get<search_result>(ask().body).hits.size(); }

  std::shared_ptr<fake_memory> memory = std::make_shared<fake_memory>();
  fault_file_system disk;
  search_status status;
  std::int64_t now = 0;
  std::uint64_t written = 0;
  stage s;
  probe raft{s};
  probe sink{s};
  captured_log log;
  indexer_options options;
  storage_actor manager =
      s.spawn(storage_behavior, std::make_shared<storage::state_machine>(), storage_options{});
  indexer_actor actor;
};

TEST_F(indexer_memory_test, searches_are_refused_with_the_reason_if_the_indexes_exceed_the_limit) {
  memory->use(95);
  start();
  EXPECT_EQ(memory->indexes, index_state::missing);
  EXPECT_EQ(memory->indexed, UINT64_MAX) << "no write waits for them";
  EXPECT_FALSE(status.ready);
  const auto why = std::get<refusal>(ask().body);
  EXPECT_EQ(why.kind, refusal_kind::not_ready);
  EXPECT_THAT(why.detail, HasSubstr("memory_limit_bytes"));
  EXPECT_TRUE(std::holds_alternative<collection_listing>(ask(collections_request{}).body));
}

TEST_F(indexer_memory_test, a_failed_build_is_repeated_only_when_the_data_has_shrunk) {
  memory->use(95);
  start();
  memory->use(50);
  pass_seconds(5);
  EXPECT_EQ(memory->indexes, index_state::missing);
  memory->data_bytes = 800;
  pass_seconds(1);
  EXPECT_EQ(memory->indexes, index_state::ready);
  EXPECT_EQ(hits(), 1U);
}

TEST_F(indexer_memory_test, indexes_that_outgrow_the_limit_are_dropped_and_rebuilt) {
  start();
  EXPECT_EQ(memory->indexed, 1U);
  memory->use(95);
  write_large_value();
  EXPECT_EQ(memory->indexes, index_state::building);
  EXPECT_EQ(memory->text_index_bytes, 0U);
  memory->use(50);
  pass_seconds(1);
  EXPECT_EQ(hits(), 2U);
}

TEST_F(indexer_memory_test, freed_memory_does_not_count_against_the_limit_of_the_indexes) {
  memory->freed = 90 * fake_memory::percent;
  start();
  EXPECT_EQ(hits(), 1U);
  EXPECT_THAT(log.take(), Not(HasSubstr("do not fit")));
}

TEST_F(indexer_memory_test, the_indexes_are_dropped_for_a_snapshot_and_rebuilt_afterwards) {
  start();
  memory->snapshot_needs_room = true;
  pass_seconds(3);
  EXPECT_EQ(memory->text_index_bytes, 0U);
  EXPECT_EQ(memory->indexed, UINT64_MAX);
  memory->snapshot_needs_room = false;
  pass_seconds(1);
  EXPECT_EQ(hits(), 1U);
}

TEST_F(indexer_memory_test, a_saved_index_that_does_not_fit_is_not_loaded) {
  start();
  caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  s.run();
  ASSERT_EQ(disk.files().size(), 1U);
  memory->use(95);
  start();
  EXPECT_THAT(log.take(), HasSubstr("text.index: it does not fit into the memory"));
  EXPECT_EQ(memory->indexes, index_state::missing);
}

} // namespace
} // namespace troupe::test::indexer_memory_tests
