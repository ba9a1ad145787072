// Searches that are interrupted, while others use the same engine.

#include "engine_support.hpp"
#include "search/engine/readable_views.hpp"

#include <functional>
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
    settings.text->pacing = settings.vectors->pacing = {&meter_};
    engine_ = make_engine(settings);
    const std::string names[]{"red running shoes", "blue walking boots", "wi-fi router", "wifi shoe rack"};
    for (std::uint64_t i = 0; i < 300; ++i) {
      const auto key = "k" + std::to_string(1'000 + i);
      put_json(engine_, key, R"({"name":")" + names[i % 4] + R"(","price":)" + std::to_string(i % 37) + "}",
               i + 1);
      put_embedding(engine_, key, i + 1, {1, static_cast<float>(i % 11), 0, 0});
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
  engine engine_ = make_engine();
  std::vector<search_request> requests_;
  const key_ranges readable_{{"k11"}};
};

TEST_F(interrupted_search, finds_the_same_whatever_is_searched_meanwhile) {
  for (const auto& request : requests_) {
    const auto wanted = engine_.search(request, &readable_);
    ASSERT_FALSE(wanted.hits.empty()) << request.query;
    std::size_t others = 0;
    meter_.interrupt(5'000, [&] {
      // So many callers push the view of the interrupted one out.
      for (std::size_t i = 0; i <= (others < 100 ? readable_views::views_max : 0); ++i, ++others) {
        const key_ranges own{{"k" + std::to_string(1'000 + others % 300)}};
        engine_.search(requests_[others % requests_.size()], &own);
      }
    });
    EXPECT_EQ(engine_.search(request, &readable_), wanted) << request.query;
    meter_.stop();
    EXPECT_GT(others, 0U);
  }
}

TEST_F(interrupted_search, can_be_given_up_anywhere) {
  struct given_up {};
  for (const auto& request : requests_) {
    const auto wanted = engine_.search(request, &readable_);
    for (std::int64_t work = 1; work < 10'000; work *= 2) {
      meter_.interrupt(work, [] { throw given_up{}; });
      EXPECT_THROW(engine_.search(request, &readable_), given_up);
      EXPECT_EQ(engine_.search(request, &readable_), wanted) << request.query;
    }
  }
}

} // namespace
} // namespace troupe::search::engine_pace_tests
