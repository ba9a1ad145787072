// Whichever plan answers a filter, the result is the same, and its work grows with the matches alone.

#include "engine_support.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <random>
#include <set>

namespace troupe::search::engine_plans_tests {
namespace {

using key_set = std::set<std::string>;

engine engine_that_orders_from(std::size_t facts) {
  auto settings = plain_settings(0);
  settings.ordered_facts_min = facts;
  return make_engine(settings);
}

void accept_requests(engine& e) {
  for (const auto& requests : kept_space()->take_requests())
    e.accept(requests);
}

void finish_background_work(engine& e) {
  accept_requests(e);
  while (e.merge_some()) {
  }
}

class engine_plans : public testing::Test {
protected:
  struct condition {
    std::string text;
    key_set keys;
  };

  int below(int end) { return static_cast<int>(random_() % static_cast<unsigned>(end)); }
  std::string value() {
    const auto n = below(60);
    switch (below(10)) {
    case 0: return "\"s" + std::to_string(n) + '"';
    case 1: return "\"2024-06-01T10:00:" + std::to_string(100 + n).substr(1) + "Z\"";
    case 2: return std::to_string(1'717'236'000 + n) + (below(2) == 0 ? "" : "000");
    case 3: return std::to_string(1'717'236'000'000'000'001 + n);
    case 4:
      return n < 5 ? "true" : n < 8 ? '"' + std::string(300 + n, 'x') + '"' : '"' + std::to_string(n) + '"';
    default: return std::to_string(n - 10);
    }
  }
  void change(int count) {
    for (; count > 0; --count) {
      const auto number = below(1'500);
      const auto key = "t" + std::to_string(number % 100) + "/" + std::to_string(number);
      const auto json = "{\"at\":\"2024-06-01T10:" + std::to_string(10 + below(50)) + ":" +
                        std::to_string(10 + below(50)) + (below(2) == 0 ? "Z" : "+00:10") +
                        "\",\"n\":" + std::to_string(below(60) - 10) + ",\"mixed\":" + value() +
                        (below(3) == 0 ? ",\"list\":[" + value() + "," + value() + "]" : "") +
                        ",\"text\":\"w" + std::to_string(below(400)) + " common\"}";
      const bool erases = below(8) == 0;
      ++revision_;
      for (auto* e : {&planned_, &scanning_})
        erases ? static_cast<void>(e->erase(key)) : put_json(*e, key, json, revision_);
      if (below(20) == 0) planned_.merge_some();
    }
  }

  static search_request asking(const std::string& filter, const std::string& query = {}) {
    auto ask = text_ask_of(query.empty() ? "*" : query);
    ask.filter = filter;
    ask.limit = 2'000;
    return ask;
  }
  key_set scanned(const std::string& filter, const std::string& query = {}) const {
    const auto found = keys_of(answer_of(scanning_, asking(filter, query)));
    return {found.begin(), found.end()};
  }
  /// The matches of each comparison come from a scan of its own, and are joined here.
  condition random_condition(int depth) {
    if (depth == 0 || below(3) == 0) {
      const std::string field = std::array{"n", "n", "mixed", "list"}.at(below(4));
      const auto operand = value();
      const bool has_order = operand.ends_with("Z\"") || operand.find_first_of("\"t") == std::string::npos;
      auto text = field + std::array{"=", "=", "=", "!=", "<", "<=", ">", ">="}.at(below(has_order ? 8 : 4)) +
                  operand;
      if (below(8) == 0) text = below(2) == 0 ? field + ":*" : "text:w" + std::to_string(below(400));
      if (below(8) == 0) {
        text = field + " IN [" + value();
        for (int more = below(14); more > 0; --more)
          text += "," + value();
        text += "]";
      }
      return {text, scanned(text)};
    }
    auto [a, b] = std::array{random_condition(depth - 1), random_condition(depth - 1)};
    const auto how = below(5);
    if (how == 0)
      a.keys.merge(b.keys);
    else
      std::erase_if(a.keys,
                    [&, &other = b.keys](const auto& key) { return other.contains(key) == (how == 1); });
    const auto* joint = how == 0 ? " OR " : how == 1 ? " AND NOT " : " ";
    return {"(" + a.text + joint + b.text + ")", a.keys};
  }

  std::mt19937_64 random_{test_seed()};
  engine planned_ = engine_that_orders_from(32);
  engine scanning_ = engine_that_orders_from(SIZE_MAX);
  std::uint64_t revision_ = 0;
};

TEST_F(engine_plans, every_plan_finds_the_same_matches_while_values_change) {
  change(2'000);
  for (int round = 0; round < rounds(250); ++round) {
    accept_requests(planned_);
    change(below(60));
    auto [filter, expected] = random_condition(2);
    const auto query = below(4) == 0 ? "w" + std::to_string(below(400)) : std::string{};
    auto ask = asking(filter, query);
    if (!query.empty() && below(2) == 0) ask.syntax = search_syntax::plain;
    ask.typos = false;
    const auto tenant = "t" + std::to_string(below(100)) + "/";
    if (below(3) == 0) ask.prefix = tenant.substr(0, 1 + below(4));
    const key_ranges readable{{below(4) == 0 ? tenant : ""}};
    const auto with_words = scanned("", query);
    std::erase_if(expected, [&](const auto& key) {
      return !with_words.contains(key) || !key.starts_with(ask.prefix) || !readable.contains(key);
    });
    const auto found = keys_of(planned_.search(ask, &readable, kept_space()));
    ASSERT_EQ((key_set{found.begin(), found.end()}), expected) << filter << ", " << query << " in " << tenant;
  }
}

TEST_F(engine_plans, a_sort_has_the_same_first_hits_with_and_without_an_ordered_index) {
  change(2'000);
  for (int round = 0; round < 150; ++round) {
    accept_requests(planned_);
    change(below(60));
    auto ask = asking(random_condition(0).text);
    ask.sort = std::array{"n", "at", "mixed", "list"}.at(below(4));
    ask.descending = below(2) == 0;
    ask.limit = 1 + below(8);
    ASSERT_EQ(keys_of(answer_of(planned_, ask)), keys_of(answer_of(scanning_, ask)))
        << ask.filter << " by " << ask.sort;
  }
}

TEST(plans, are_shown_with_explain_unless_the_caller_may_read_only_some_keys) {
  using enum plan_step::way;
  using plan = std::vector<plan_step>;
  auto e = engine_that_orders_from(1'024);
  for (int n = 0; n < 8'000; ++n)
    put_json(e, "t" + std::to_string(n % 800) + "/" + std::to_string(n),
             R"({"open":)" + std::to_string(n / 800 % 2) + R"(,"tenant":)" + std::to_string(n % 800) + "}",
             n + 1);
  auto ask = text_ask_of("*");
  ask.filter = "tenant=7 open!=0";
  EXPECT_EQ(answer_of(e, ask).plan, plan{});
  ask.explain = true;
  EXPECT_EQ(answer_of(e, ask).plan, (plan{{scan, "tenant", 10}, {test, "open", 5}}));
  finish_background_work(e);
  EXPECT_EQ(answer_of(e, ask).plan, (plan{{index, "tenant", 10}, {test, "open", 5}}));
  ask.prefix = "t7/";
  ask.filter = "open=1";
  EXPECT_EQ(answer_of(e, ask).plan, (plan{{prefix, "", 10}, {test, "open", 5}}));
  const key_ranges some{{"t7"}};
  EXPECT_EQ(e.search(ask, &some).plan, plan{});
}

class counting_meter final : public work_meter {
public:
  static constexpr std::int64_t step = 100;
  counting_meter() { allow(step); }
  std::int64_t steps = 0;

private:
  void used_up() override {
    ++steps;
    allow(step);
  }
};

TEST(narrow_queries, do_no_more_work_among_ten_times_as_many_values) {
  const key_ranges tenant{{"t7/"}};
  const auto work_among = [&](int count) {
    auto e = engine_that_orders_from(1'024);
    for (int n = 0; n < count; ++n)
      put_json(e, "t" + std::to_string(n % (count / 20)) + "/" + std::to_string(n),
               R"({"open":true,"text":"printer w)" + std::to_string(n) + R"(","tenant":)" +
                   std::to_string(n % (count / 20)) + R"(,"at":)" + std::to_string(1'700'000'000 + 600 * n) +
                   "}",
               n + 1);
    std::vector<std::int64_t> steps;
    for (const auto& [filter, query, readable] :
         std::vector<std::tuple<std::string, std::string, const key_ranges*>>{
             {R"(text="printer w1900")", "", nullptr},
             {"open=true tenant=7", "", nullptr},
             {"at>=1700600000 at<1700612000", "", nullptr},
             {"at>=2023-11-20T00:00:00Z at<2023-11-20T03:00:00Z", "", nullptr},
             {"open=true", "w1900", nullptr},
             {"tenant=7 text:printer", "", nullptr},
             {R"(tenant=7 -text:"printer w8" -text:"printer printer")", "", nullptr},
             {"open=true", "w7 OR (printer -printer)", &tenant},
             {"open=true", "pri*", &tenant}}) {
      auto ask = text_ask_of(query.empty() ? "*" : query);
      ask.filter = filter;
      if (filter.ends_with("=7")) ask.prefix = "t";
      ask.sort = "at";
      ask.facets = {{"open"}};
      ask.distinct = "at";
      e.search(ask, readable, kept_space());
      finish_background_work(e);
      counting_meter meter;
      workspace space{{&meter}};
      e.search(ask, readable, &space);
      meter.steps = 0;
      EXPECT_GT(e.search(ask, readable, &space).total, 0U) << filter;
      steps.push_back(meter.steps);
    }
    return steps;
  };
  const auto few = work_among(2'000);
  const auto many = work_among(20'000);
  for (std::size_t i = 0; i < few.size(); ++i)
    EXPECT_LE(many[i], few[i] * 3 / 2) << "query " << i;
}

} // namespace
} // namespace troupe::search::engine_plans_tests
