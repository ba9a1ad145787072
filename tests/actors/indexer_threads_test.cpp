// The indexer with real threads and very short turns, so that all searches and saves pause often.

#include "actors/search/indexer_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "tests/actors/search_samples.hpp"

#include <filesystem>
#include <set>

namespace troupe::test::indexer_threads_tests {
namespace {

constexpr std::uint64_t values = 200;
constexpr std::chrono::seconds patience{120};

class indexer_threads : public testing::Test {
protected:
  indexer_threads() {
    directory =
        std::filesystem::temp_directory_path() / ("troupe-indexer-threads-" + std::to_string(::getpid()));
    std::filesystem::create_directories(directory);
    options.threads = 16;
    options.own_threads = true;
    options.turns = {5'000, 20'000, 1'000};
    options.files = &real_file_system();
    options.text_file = directory / "text.index";
    write_all("first");
  }
  ~indexer_threads() override {
    stop(caf::exit_reason::kill);
    caf::anon_send_exit(storage, caf::exit_reason::kill);
    std::filesystem::remove_all(directory);
  }
  void start() {
    options.log_end = index_t{entries};
    indexer = system.spawn<caf::detached>(indexer_behavior, options, storage, embed_worker_actor{},
                                          caf::strong_actor_ptr{});
  }
  void stop(caf::exit_reason reason) {
    self->send_exit(indexer, reason);
    self->wait_for(indexer);
  }
  void apply(const command& c) {
    caf::anon_send(storage, apply_batch{{entry_of(++entries, encode_command(c))}});
  }
  /// Overwrites all values in one transaction. Each then contains `word` and a word that names the revision.
  void write_all(const std::string& word, std::size_t padding = 0) {
    transaction all;
    ++entries;
    for (std::uint64_t i = 0; i < values; ++i)
      all.success.emplace_back(storage::testing::put_of(
          "k" + std::to_string(i), word + " common r" + std::to_string(entries) + std::string(padding, ' '),
          media_type::text));
    caf::anon_send(storage, apply_batch{{entry_of(entries, encode_command(command_of(std::move(all))))}});
  }
  void ask(search_request request, std::size_t times = 1, std::int64_t timeout_ms = 1'000'000'000) {
    request.limit = values;
    search_batch batch{index_t{entries}, {}};
    for (std::size_t i = 0; i < times; ++i)
      batch.searches.push_back({caf::actor_cast<answer_sink_actor>(self), i, request, {now_ms, timeout_ms}});
    caf::anon_send(indexer, std::move(batch));
  }
  void pass(std::int64_t ms) { caf::anon_send(indexer, tick{now_ms += ms}); }
  decltype(answer::body) next_answer() {
    decltype(answer::body) body;
    self->receive([&](answer_batch& batch) { body = std::move(batch.answers.at(0).body); },
                  caf::after(patience) >> [] { throw std::runtime_error("no answer"); });
    return body;
  }
  void expect_one_revision(std::uint64_t least) {
    const auto found = std::get<search_result>(next_answer());
    ASSERT_EQ(found.hits.size(), values) << found.detail;
    EXPECT_GE(found.indexed_revision.value, least);
    for (const auto& hit : found.hits)
      ASSERT_EQ(hit.mod_revision, found.indexed_revision);
  }

  struct configuration : caf::actor_system_config {
    configuration() { set("scheduler.max-threads", 2); }
  } config;
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  storage_actor storage =
      system.spawn(storage_behavior, std::make_shared<storage::state_machine>(), storage_options{});
  std::filesystem::path directory;
  indexer_options options;
  indexer_actor indexer;
  std::uint64_t entries = 0;
  std::int64_t now_ms = 0;
};

TEST_F(indexer_threads, each_search_sees_one_fresh_revision_while_the_index_changes_and_is_saved) {
  start();
  for (int round = 0; round < 4; ++round) {
    const auto least = entries;
    ask(words("common"), 100); // more than may be slow at a time
    for (int i = 0; i < 100; ++i) {
      if (i % 10 == 0) write_all("other", 1'000);
      if (i % 20 == 0) pass(100'000);
      expect_one_revision(least);
    }
  }
  write_all("last");
  ask(words("last"));
  expect_one_revision(entries);
  stop(caf::exit_reason::user_shutdown);
  ASSERT_TRUE(std::filesystem::exists(options.text_file));
  start();
  ask(words("last"));
  expect_one_revision(entries);
}

TEST_F(indexer_threads, a_collection_is_searched_while_another_changes_and_both_are_saved) {
  apply({{}, {}, raise_feature_level{feature_level_newest}});
  apply({{}, {}, collection_change{"busy", {{.prefix = "k"}}}});
  apply({{}, {}, collection_change{"quiet", {{.prefix = "q"}}}});
  for (int i = 0; i < 100; ++i)
    apply(putting_text("q" + std::to_string(i), "running common"));
  start();
  auto elsewhere = words("runs");
  elsewhere.collection = "quiet";
  for (int round = 0; round < 20; ++round) {
    write_all("running" + std::to_string(round), 1'000);
    ask(elsewhere, 10);
    pass(100'000);
    for (int i = 0; i < 10; ++i)
      ASSERT_EQ(std::get<search_result>(next_answer()).total, 100U);
  }
}

TEST_F(indexer_threads, slow_searches_miss_no_hit_while_other_collections_are_reconfigured) {
  apply({{}, {}, raise_feature_level{feature_level_newest}});
  apply({{}, {}, collection_change{"slow", {{.prefix = "k"}}}});
  apply(putting_text("q", "running"));
  options.turns = {100, 100, 1'000};
  start();
  auto slow = words("first common");
  slow.collection = "slow";
  auto elsewhere = words("running");
  elsewhere.prefix = "q";
  for (const auto* language : {"german", "", "english", "french", ""}) {
    ask(slow, 8);
    if (*language == '\0')
      apply({{}, {}, collection_change{"other", std::nullopt}});
    else
      apply({{}, {}, collection_change{"other", {{.prefix = "q", .language = language}}}});
    ask(elsewhere);
    std::multiset<std::uint64_t> totals;
    for (int i = 0; i < 9; ++i)
      totals.insert(std::get<search_result>(next_answer()).total);
    EXPECT_EQ(totals.count(values), 8U);
    EXPECT_EQ(totals.count(1), 1U);
  }
}

TEST_F(indexer_threads, a_search_ends_at_its_deadline_between_two_turns) {
  // A millisecond passes whenever the indexer asks, as it does before each turn.
  options.now_ms = [now = std::int64_t{0}]() mutable { return ++now; };
  options.turns = {100, 100, 1'000};
  start();
  ask(words("first"), 1, 50);
  EXPECT_EQ(std::get<refusal>(next_answer()).detail, "the search took longer than its timeout");
  ask(words("first"));
  expect_one_revision(entries);
}

TEST_F(indexer_threads, the_indexer_runs_a_search_itself_only_if_that_and_the_last_ones_are_light) {
  options.turns = {.light = 100'000};
  start();
  const auto is_answered_by_indexer = [this](const std::string& word, std::uint64_t total) {
    ask(words(word));
    bool is_indexer = false;
    self->receive([&](answer_batch& batch) {
      is_indexer = self->current_sender() == caf::actor_cast<caf::strong_actor_ptr>(indexer);
      EXPECT_EQ(std::get<search_result>(batch.answers.at(0).body).total, total);
    });
    return is_indexer;
  };
  EXPECT_FALSE(is_answered_by_indexer("1", 0));
  // A worker answers before it reports to the indexer, so the next search may find it busy.
  int tries = 0;
  while (!is_answered_by_indexer("1", 0))
    ASSERT_LT(++tries, 100'000);
  EXPECT_FALSE(is_answered_by_indexer("common", values)); // Its highlights take long.
  EXPECT_FALSE(is_answered_by_indexer("1", 0));
}

TEST_F(indexer_threads, workers_that_wait_for_a_turn_end_with_the_indexer) {
  start();
  ask(words("first"), 1'000);
  expect_one_revision(entries);
  stop(caf::exit_reason::kill); // the actor system then waits for all threads
}

} // namespace
} // namespace troupe::test::indexer_threads_tests
