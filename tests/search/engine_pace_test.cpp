// Searches that are interrupted, and searches on many threads.

#include "engine_support.hpp"
#include "search/engine/saved_text.hpp"
#include "search/text/saved/saved_stream.hpp"
#include "tests/support/fault_file.hpp"

#include <functional>
#include <thread>
#include <utility>

namespace troupe::search::engine_pace_tests {
namespace {

class interrupter final : public work_meter {
public:
  /// Calls `meanwhile` after each `work`, but not while that runs.
  void interrupt(std::int64_t work, std::function<void()> meanwhile) {
    work_ = work;
    meanwhile_ = std::move(meanwhile);
    allow(work);
  }
  void stop() { allow(INT64_MAX); }

private:
  void used_up() override {
    stop();
    meanwhile_();
    allow(work_);
  }

  std::int64_t work_ = 0;
  std::function<void()> meanwhile_;
};

class interrupted_search : public testing::Test {
protected:
  interrupted_search() {
    auto settings = plain_settings();
    settings.text->words.language = "english";
    settings.vectors->scan_below = 0;
    engine_ = make_engine(settings);
    const std::string names[]{"red running shoes", "blue walking boots", "wi-fi router", "wifi shoe rack"};
    for (std::uint64_t i = 0; i < 300; ++i) {
      const auto key = "k" + std::to_string(1'000 + i);
      put_json(engine_, key, R"({"name":")" + names[i % 4] + R"(","price":)" + std::to_string(i % 37) + "}",
               i + 1);
      put_embedding(engine_, key, i + 1, {1, static_cast<float>(i), 0, 0});
    }
    while (engine_.merge_some()) {
    }
    for (const auto* typed : {"runnign sh", "wifi", "walkn"}) {
      requests_.emplace_back().query = typed;
      requests_.back().as_you_type = true;
    }
    requests_.push_back(text_ask_of(R"("running shoes" OR boo* OR ruoter~1)"));
    requests_.push_back(hybrid_ask_of("shoes", {1, 1, 0, 0}));
    for (std::size_t i = 0, plain = requests_.size(); i < plain; ++i) {
      auto page = requests_[i];
      page.filter = "price<30";
      page.sort = "name";
      page.distinct = "price";
      page.facets = {{"name", 5}};
      requests_.push_back(page);
    }
  }

  interrupter meter_;
  workspace space_{{&meter_}};
  engine engine_ = make_engine();
  std::vector<search_request> requests_;
  const key_ranges readable_{{"k11"}};
};

TEST_F(interrupted_search, finds_the_same_after_its_pauses) {
  for (const auto& request : requests_) {
    const auto wanted = engine_.search(request, &readable_);
    ASSERT_FALSE(wanted.hits.empty()) << request.query;
    std::size_t pauses = 0;
    meter_.interrupt(5'000, [&] { ++pauses; });
    EXPECT_EQ(engine_.search(request, &readable_, &space_), wanted) << request.query;
    EXPECT_GT(pauses, 0U);
  }
}

TEST_F(interrupted_search, a_phrase_pauses_within_a_value_that_repeats_its_word) {
  std::string text;
  for (int i = 0; i < 50'000; ++i)
    text += "ha ";
  put_text(engine_, "long", text, 1'000);
  auto phrase = text_ask_of('"' + text.substr(0, 3 * std::size_t{20}) + '"');
  phrase.highlights = false;
  std::size_t pauses = 0;
  meter_.interrupt(50'000, [&] { ++pauses; });
  EXPECT_EQ(engine_.search(phrase, nullptr, &space_).total, 1U);
  EXPECT_GE(pauses, 20U);
}

/// The thread sanitizer runs this too.
TEST_F(interrupted_search, sixteen_threads_find_the_same_while_the_index_is_saved) {
  std::vector<workspace> spaces(16);
  requests_.push_back(semantic_ask_of({1, 5, 0, 0}));
  requests_.back().limit = 1; // so few that it walks through the graph
  for (std::uint64_t round = 0; round < 3; ++round) {
    for (std::uint64_t i = 0; i < 600; ++i) // enough for the unions of terms to be kept
      put_json(engine_, "k11x" + std::to_string(round * 600 + i), R"({"name":"shirt wifi"})", 1'000 + round);
    std::vector<search_result> wanted;
    for (const auto& request : requests_)
      wanted.insert(wanted.end(), {engine_.search(request), engine_.search(request, &readable_)});
    std::vector<std::jthread> threads;
    threads.reserve(spaces.size());
    for (auto& space : spaces)
      threads.emplace_back([&] {
        for (std::size_t i = 0; i < wanted.size(); ++i)
          EXPECT_EQ(engine_.search(requests_[i / 2], i % 2 == 0 ? nullptr : &readable_, &space), wanted[i]);
      });
    fault_file_system disk;
    ASSERT_TRUE(disk.make_folder("data"));
    block_writer file{disk, "data/text", saved_text_file};
    index_writer out{file, {}};
    EXPECT_FALSE(engine_.text_dependencies().empty());
    engine_.write_text(out);
    EXPECT_TRUE(engine_.save_vectors(disk, "data/vectors"));
  }
}

TEST_F(interrupted_search, a_workspace_frees_its_caches_of_a_destroyed_engine) {
  engine_.search(requests_.front(), &readable_, &space_);
  const auto bytes = space_.trim(UINT64_MAX);
  EXPECT_EQ(space_.trim(bytes), bytes);
  engine_ = make_engine();
  EXPECT_LT(space_.trim(bytes), bytes);
  EXPECT_EQ(space_.trim(1), 0U);
}

TEST_F(interrupted_search, filling_the_cache_of_readable_keys_is_not_charged_to_the_turn_of_the_search) {
  struct short_turns final : work_meter {
    void used_up() override {
      ++(fills_cache() ? while_filling : otherwise);
      begin_turn();
    }
    void begin_turn() { allow(500); }
    int while_filling = 0;
    int otherwise = 0;
  } meter;
  workspace space{{&meter}};
  const auto turns_of_search = [&] {
    meter.begin_turn();
    engine_.search(text_ask_of("router"), &readable_, &space);
    return std::pair{std::exchange(meter.while_filling, 0), std::exchange(meter.otherwise, 0)};
  };
  const auto cold = turns_of_search();
  const auto warm = turns_of_search();
  EXPECT_GT(cold.first, 0);
  EXPECT_EQ(warm.first, 0);
  EXPECT_LE(cold.second, warm.second + 1) << "it also counts the documents of its term once";
}

TEST_F(interrupted_search, a_search_abandoned_at_any_point_leaves_its_workspace_usable) {
  struct given_up {};
  for (const auto& request : requests_) {
    const auto wanted = engine_.search(request, &readable_);
    for (std::int64_t work = 1; work < 10'000; work *= 2) {
      meter_.interrupt(work, [] { throw given_up{}; });
      EXPECT_THROW(engine_.search(request, &readable_, &space_), given_up);
      meter_.stop();
      EXPECT_EQ(engine_.search(request, &readable_, &space_), wanted) << request.query;
    }
  }
}

} // namespace
} // namespace troupe::search::engine_pace_tests
