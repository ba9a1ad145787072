// When the indexer saves its text index, how it starts from the file, and how it rests between writes.

#include "actors/search/indexer_actor.hpp"
#include "actors/search/save_schedule.hpp"
#include "actors/storage/storage_actor.hpp"
#include "command/vectors.hpp"
#include "tests/actors/captured_log.hpp"
#include "tests/actors/search_samples.hpp"
#include "tests/support/fault_file.hpp"

namespace troupe::test::indexer_saved_text_tests {
namespace {

constexpr auto path = "data/text.index";

class indexer_saved_text : public testing::Test {
protected:
  indexer_saved_text() {
    EXPECT_TRUE(disk.make_folder("data"));
    options.files = &disk;
    options.text_file = path;
    options.cluster = [this] { return cluster; };
    options.report = [this](const search_status& now, auto&) { status = now; };
  }
  /// Starts the indexer as a node does: from an empty snapshot, with the log not applied yet.
  void start() {
    machine = std::make_shared<storage::state_machine>();
    manager = s.spawn(storage_behavior, machine, storage_options{});
    options.log_end = index_t{entries.size()};
    status = {};
    actor = s.spawn(indexer_behavior, options, manager, embed_worker_actor{}, raft.pointer());
    pass(1'000);
  }
  void stop(caf::exit_reason reason = caf::exit_reason::user_shutdown) {
    caf::anon_send_exit(actor, reason);
    s.run();
  }
  void pass(std::int64_t ms) {
    raft.tell(actor, at_ms(now += ms));
    s.run();
  }
  void apply_log() {
    raft.tell(manager, apply_batch{entries});
    s.run();
  }
  void write(const command& c) {
    entries.push_back(entry_of(entries.size() + 1, encode_command(c)));
    apply_log();
  }
  /// Runs a stale search, and returns the keys of its hits.
  std::vector<std::string> find(const std::string& query, std::int64_t waiting_ms = 0) {
    search_batch b{index_t{}, {}};
    b.searches.push_back({sink.as<answer_sink_actor>(), 1, words(query), {now, 60'000}});
    raft.tell(actor, std::move(b));
    s.run();
    if (waiting_ms != 0) pass(waiting_ms);
    return keys_of(std::get<search_result>(sink.take<answer_batch>().at(0).answers.at(0).body));
  }
  void save_two_values() {
    start();
    write(putting_text("a", "red shoes"));
    write(putting_text("b", "blue shoes"));
    stop();
    log.take();
  }
  void write_with_vector() {
    write({{}, {}, set_embedding{test_model()}});
    write(putting_text("a", "red shoes"));
    std::vector<float> vector(test_model().dimension, 1);
    write(command_of(transaction{
        {},
        {put_embedding_operation{"a", machine->revision(), machine->embedding().id,
                                 embedding_outcome::embedded, encode_vectors({{{0, 1}}, vector})}},
        {}}));
  }
  void expect_logged(const std::string& part) {
    const auto text = log.take();
    EXPECT_NE(text.find(part), std::string::npos) << text;
  }
  using keys = std::vector<std::string>;

  fault_file_system disk;
  cluster_id cluster{1, 2};
  search_status status;
  std::int64_t now = 0;
  stage s;
  probe raft{s};
  probe sink{s};
  captured_log log;
  indexer_options options;
  std::vector<entry> entries;
  std::shared_ptr<storage::state_machine> machine;
  storage_actor manager;
  indexer_actor actor;
};

TEST_F(indexer_saved_text, the_start_waits_for_the_log_and_indexes_only_later_writes) {
  save_two_values();
  entries.push_back(entry_of(3, encode_command(putting_text("c", "green shoes"))));
  entries.push_back(entry_of(4, encode_command(deleting_key("a"))));
  disk.set_content(std::string{path} + ".tmp", "of a save that was killed");
  start();
  EXPECT_FALSE(status.ready);
  apply_log();
  expect_logged("the saved text index had 1 of 2 values");
  EXPECT_EQ(find("shoes"), (keys{"b", "c"}));
  EXPECT_EQ(disk.files(), keys{path});
}

TEST_F(indexer_saved_text, without_a_file_no_value_is_read_before_the_committed_log_is_replayed) {
  options.log_replayed = index_t{2};
  start();
  write(putting_text("a", "red shoes"));
  EXPECT_FALSE(status.ready);
  write(deleting_key("a"));
  expect_logged("indexer: ready revision=2 documents=0 terms=0");
}

TEST_F(indexer_saved_text, without_a_leader_the_snapshot_is_searched) {
  save_two_values();
  start();
  pass(60'000);
  EXPECT_FALSE(status.ready) << "as long as nobody asks, the file is kept whole";
  EXPECT_EQ(find("shoes", 1'000), keys{});
  apply_log();
  EXPECT_EQ(find("shoes"), (keys{"a", "b"}));
}

TEST_F(indexer_saved_text, an_unusable_index_file_is_logged_with_the_cause_and_removed) {
  save_two_values();
  const auto file = disk.content(path);
  const auto expect_rebuild = [&](const std::string& content, const std::string& cause) {
    disk.set_content(path, content);
    start();
    apply_log();
    expect_logged(std::string{"warning indexer: rebuilding the text index: "} + path + ": " + cause);
    EXPECT_EQ(find("shoes").size(), entries.size());
    stop(caf::exit_reason::kill);
    EXPECT_EQ(disk.files(), keys{});
  };
  expect_rebuild(file.substr(0, file.size() - 1), "before offset");
  expect_rebuild(std::string{file}.replace(8, 1, "\x7f"), "written by another version");
  cluster = {3, 4};
  expect_rebuild(file, "it is of another cluster");
  cluster = {1, 2};
  entries.pop_back();
  expect_rebuild(file, "it is ahead of the log");
}

TEST_F(indexer_saved_text, the_index_is_saved_after_enough_writes_and_a_failed_save_is_retried) {
  start();
  expect_logged("there is no data/text.index");
  const auto wait = [&](int seconds) {
    for (int i = 0; i < seconds; ++i)
      pass(1'000);
  };
  write(putting_text("a", "red shoes"));
  wait(100);
  EXPECT_EQ(disk.files(), keys{});
  for (const auto* key : {"b", "c"})
    write(putting_text(key, "shoes" + std::string(600'000, ' ')));
  disk.fail(file_op::write, 2, errc::disk_full);
  wait(5);
  expect_logged("warning indexer: the text index was not saved");
  EXPECT_EQ(disk.files(), keys{});
  EXPECT_EQ(find("shoes").size(), 3u);
  wait(301);
  expect_logged("the text index was saved index=3 documents=3");
  const auto operations = disk.operations();
  wait(100);
  stop();
  EXPECT_EQ(disk.operations(), operations);
}

TEST_F(indexer_saved_text, disabling_the_index_of_a_collection_removes_its_words_from_the_file) {
  const auto set_collection = [&](bool index) {
    collection_settings settings{.prefix = "private/"};
    settings.index = index;
    command c;
    c.body = collection_change{"private", settings};
    write(c);
  };
  start();
  command level;
  level.body = raise_feature_level{feature_level_newest};
  write(level);
  set_collection(true);
  write(putting_text("private/a", "secret"));
  stop();
  ASSERT_NE(disk.content(path).find("secret"), std::string::npos);
  start();
  apply_log();
  set_collection(false);
  pass(1'000);
  pass(4'000);
  EXPECT_EQ(disk.content(path).find("secret"), std::string::npos);
  const auto operations = disk.operations();
  pass(100'000);
  pass(100'000);
  EXPECT_EQ(disk.operations(), operations);
}

TEST_F(indexer_saved_text, the_text_index_file_is_removed_if_the_disk_is_nearly_full) {
  options.log_room_bytes = 1 << 20;
  save_two_values();
  start();
  apply_log();
  disk.set_capacity(options.log_room_bytes);
  pass(1'000);
  expect_logged("the disk is nearly full");
  write(putting_text("c", "green shoes"));
  stop();
  EXPECT_EQ(disk.files(), keys{});
}

TEST_F(indexer_saved_text, the_vector_graph_is_kept_on_disk_only_if_the_log_has_enough_space) {
  options.text_file.clear();
  options.vector_file = "data/vectors.index";
  options.save_after_changes = 1;
  options.log_room_bytes = 1 << 20;
  disk.set_capacity(2 << 20);
  start();
  write_with_vector();
  pass(1'000);
  ASSERT_EQ(status.vectors, 1U);
  pass(save_schedule::quiet_ms);
  expect_logged("the vector graph was not saved");
  EXPECT_EQ(disk.files(), keys{});
  disk.set_capacity(fault_file_system::unlimited);
  pass(options.save_period_ms);
  EXPECT_EQ(disk.files(), keys{options.vector_file});
  disk.set_capacity(options.log_room_bytes);
  pass(1'000);
  EXPECT_EQ(disk.files(), keys{});
}

TEST_F(indexer_saved_text, a_stop_saves_the_vector_graph_too) {
  options.vector_file = "data/vectors.index";
  start();
  write_with_vector();
  stop();
  start();
  apply_log();
  expect_logged("the vector graph of revision 1 was loaded");
}

TEST_F(indexer_saved_text, indexing_pauses_between_writes_until_a_search_arrives) {
  options.rest_ms = 5'000;
  start();
  write(putting_text("a", "red shoes"));
  write(putting_text("b", "blue shoes"));
  pass(1'000);
  EXPECT_EQ(status.documents, 1u);
  pass(4'000);
  pass(1'000);
  EXPECT_EQ(status.documents, 2u);
  write(putting_text("c", "green shoes"));
  EXPECT_EQ(find("shoes").size(), 3u) << "a search ends the rest, and waits for what it has missed";
  write(putting_text("d", "old shoes"));
  write(putting_text("e", "new shoes"));
  pass(1'000);
  EXPECT_EQ(status.documents, 5u);
}

TEST(save_schedule, a_save_is_due_after_enough_writes_and_then_a_pause_or_a_minute) {
  constexpr std::uint64_t size = std::uint64_t{320} << 20;
  constexpr std::uint64_t enough = size / 32;
  save_schedule schedule;
  EXPECT_FALSE(schedule.is_due(1'000, enough - 1, size));
  EXPECT_FALSE(schedule.is_due(900'000, enough - 1, size));
  EXPECT_FALSE(schedule.is_due(901'000, enough, size));
  EXPECT_TRUE(schedule.is_due(904'000, enough, size));
  schedule.ended(904'000, 909'000, true);
  EXPECT_FALSE(schedule.is_due(910'000, enough + 1, size));
  EXPECT_FALSE(schedule.is_due(920'000, enough + 1, size)) << "the last save took five seconds";
  EXPECT_FALSE(schedule.is_due(1'009'000, enough + 2, size));
  EXPECT_TRUE(schedule.is_due(1'010'000, enough + 3, size));
}

} // namespace
} // namespace troupe::test::indexer_saved_text_tests
