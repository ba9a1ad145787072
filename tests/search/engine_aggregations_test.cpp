// The buckets and statistics of facets.

#include "catalog_support.hpp"
#include "command/check_search.hpp"
#include "command/facet_text.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

#include <format>

#include <numeric>
#include <set>

namespace troupe::search::engine_aggregations_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using texts = std::vector<std::string>;

search_request counting(facet_request facet, std::string filter = {}) {
  search_request asked;
  asked.query = "*";
  asked.filter = std::move(filter);
  asked.limit = 0;
  asked.facets = {std::move(facet)};
  return asked;
}

/// Has one record {"v": VALUE} for each value.
store store_of(const texts& values) {
  store s;
  for (std::size_t i = 0; i < values.size(); ++i)
    s.put("k" + std::to_string(i), R"({"v":)" + values[i] + "}");
  return s;
}

/// Returns "FILTER COUNT" for each entry, and checks that each filter finds what was counted.
texts entries_of(const store& s, const facet_request& facet) {
  const auto found = s.answer(counting(facet));
  EXPECT_TRUE(found.hits.empty());
  texts out;
  for (const auto& one : found.facets.at(0).values) {
    const auto filter = filter_text(facet.field, one);
    EXPECT_EQ(s.answer(counting(facet, filter)).total, one.count) << filter;
    out.push_back(filter + " " + std::to_string(one.count));
  }
  return out;
}

std::string sum_of(const texts& values) {
  const auto s = store_of(values);
  return s.answer(counting({"v"})).facet_stats.at(0).sum;
}

TEST(sums, are_exact_for_decimal_fractions) {
  EXPECT_EQ(sum_of(texts(10'000, "0.1")), "1000");
  EXPECT_EQ(sum_of({"0.1", "0.2"}), "0.3");
  EXPECT_EQ(sum_of({"19.99", "-20", "0.005"}), "-0.005");
  EXPECT_EQ(sum_of({"0.30000000000000004", "1e-20", "5"}), "5.30000000000000004001");
  EXPECT_EQ(sum_of({"1e300", "1", "-1e300"}), "1");
  EXPECT_EQ(sum_of({"999999999999999", "0.000001", "999999999999998"}), "1999999999999997.000001");
}

TEST(sums, of_integers_go_beyond_64_bits) {
  EXPECT_EQ(sum_of({"18446744073709551615", "18446744073709551615", "1"}), "36893488147419103231");
  EXPECT_EQ(sum_of({"-9223372036854775808", "-9223372036854775807"}), "-18446744073709551615");
  EXPECT_EQ(sum_of({"1152921504606846976", "9007199254740993"}), "1161928703861587969");
  EXPECT_EQ(sum_of({"1e308", "1e308"}), "2" + std::string(308, '0'));
}

TEST(sums, count_each_element_of_an_array_although_a_facet_counts_a_value_once) {
  std::string long_array = "[2";
  for (int i = 1; i < 70'000; ++i)
    long_array += ",2";
  const auto s = store_of({"[5,5,7]", long_array + "]"});
  const auto found = s.answer(counting({.field = "v", .stats = {"v"}}));
  EXPECT_EQ(found.facet_stats.at(0).sum, "140017");
  EXPECT_EQ(found.facet_stats.at(0).count, 70'003U);
  EXPECT_THAT(entries_of(s, {"v"}), ElementsAre("v=2 1", "v=5 1", "v=7 1"));
  EXPECT_EQ(found.facets.at(0).values.at(1).stats.at(0).sum, "17");
}

TEST(sums, are_refused_if_an_entry_would_get_the_numbers_of_other_elements) {
  const auto asked = counting({.field = "v.sku", .stats = {"v.n"}});
  const auto apart = store_of({R"({"sku":["a","b"],"n":1})", R"([{"sku":"a","n":[2,3]}])"});
  EXPECT_EQ(apart.answer(asked).facets.at(0).values.at(0).stats.at(0).sum, "6");
  for (const std::string sku : {R"("b")", "null"}) {
    const auto mixed = store_of({R"([{"sku":"a","n":1},{"n":100,"sku":)" + sku + "}]"});
    EXPECT_THAT(search_in(mixed.index, asked).detail, HasSubstr("the other elements"));
  }
}

TEST(sums, are_right_for_the_first_and_the_last_of_very_many_entries) {
  store s;
  constexpr int entries = 17'000;
  for (int i = 0; i < entries; ++i)
    s.put(std::format("a{}", i), std::format(R"({{"v":{0},"n":{0}}})", i));
  s.put("b", R"({"v":0})");
  s.put("c", R"({"v":0,"n":100000})");
  s.put("d", std::format(R"({{"v":{},"n":0.5}})", entries - 1));
  const auto found = s.answer(counting({.field = "v", .limit = 3, .sort = "sum(n):desc"})).facets.at(0);
  texts sums;
  for (const auto& one : found.values)
    sums.push_back(one.value + " " + one.stats.at(0).sum);
  EXPECT_THAT(sums, ElementsAre("0 100000", "16999 16999.5", "16998 16998"));
}

TEST(number_buckets, have_the_decimal_multiples_of_their_width_as_bounds) {
  const auto s = store_of({"0.3", "0.35", "-0.1", "-0.05", "0.7", "[0.71,0.72]", R"("0.3")"});
  EXPECT_THAT(entries_of(s, {.field = "v", .by = "0.1"}),
              ElementsAre("-0.1<=v<0 2", "0.3<=v<0.4 3", "0.7<=v<0.8 2"));
}

TEST(number_buckets, tell_large_integers_apart_and_survive_an_outlier) {
  const auto s = store_of({"9007199254740993", "9007199254740994", "9007199254740995", "1e300"});
  EXPECT_THAT(entries_of(s, {.field = "v", .by = "2"}),
              ElementsAre("9007199254740992<=v<9007199254740994 1", "9007199254740994<=v<9007199254740996 2",
                          "1e+300<=v<1.0000000000000002e+300 1"));
  EXPECT_EQ(entries_of(s, {.field = "v", .by = "9007199254740995"}).at(0), "0<=v<9007199254740995 2");
}

TEST(number_buckets, are_open_below_the_first_bound_and_from_the_last) {
  EXPECT_THAT(entries_of(store_of({"9", "10", "19.5", "50", "1e9"}), {.field = "v", .by = "[10,20,50]"}),
              ElementsAre("v<10 1", "10<=v<20 2", "v>=50 2"));
}

TEST(time_buckets, follow_daylight_saving_time) {
  const auto s = store_of(
      {R"("2024-10-27T00:30:00Z")", R"("2024-10-27T02:30:00+01:00")", "1730070000", "1730069999999"});
  EXPECT_THAT(entries_of(s, {.field = "v", .by = "day", .zone = "Europe/Berlin"}),
              ElementsAre("2024-10-27T00:00:00+02:00<=v<2024-10-28T00:00:00+01:00 3",
                          "2024-10-28T00:00:00+01:00<=v<2024-10-29T00:00:00+01:00 1"));
  const auto hours = entries_of(s, {.field = "v", .by = "hour", .zone = "Europe/Berlin"});
  EXPECT_EQ(hours.at(0), "2024-10-27T02:00:00+02:00<=v<2024-10-27T02:00:00+01:00 1");
  EXPECT_EQ(hours.at(1), "2024-10-27T02:00:00+01:00<=v<2024-10-27T03:00:00+01:00 1");
}

TEST(time_buckets, neither_overlap_nor_leave_gaps_where_clocks_change_oddly) {
  // These zones skip midnight, repeat it, change just after it, move by half an hour, and skip a day.
  for (const auto& [zone, change] : {std::pair{"America/Sao_Paulo", 1'541'300'400},
                                     {"America/Havana", 1'730'610'000},
                                     {"America/St_Johns", 1'289'097'060},
                                     {"Australia/Lord_Howe", 1'712'415'600},
                                     {"Pacific/Apia", 1'325'239'200}}) {
    texts values{std::to_string(change - 1)};
    for (int step = -150; step < 150; ++step)
      values.push_back(std::to_string(change + 601 * step));
    const auto s = store_of(values);
    for (const auto* unit : {"hour", "day"}) {
      SCOPED_TRACE(std::string{zone} + " " + unit);
      const facet_request facet{.field = "v", .by = unit, .zone = zone};
      entries_of(s, facet);
      const auto all = s.answer(counting(facet)).facets.at(0).values;
      for (std::size_t i = 1; i < all.size(); ++i)
        EXPECT_EQ(all[i - 1].to, all[i].value);
    }
  }
}

TEST(time_buckets, begin_on_mondays_and_on_the_first_days_of_quarters_and_years) {
  const auto s = store_of({R"("2023-12-31T23:00:00Z")", R"("not a time")"});
  const auto only = [&](const char* unit) {
    return entries_of(s, {.field = "v", .by = unit, .zone = "-03:30"});
  };
  EXPECT_THAT(only("week"), ElementsAre("2023-12-25T00:00:00-03:30<=v<2024-01-01T00:00:00-03:30 1"));
  EXPECT_THAT(only("quarter"), ElementsAre("2023-10-01T00:00:00-03:30<=v<2024-01-01T00:00:00-03:30 1"));
  EXPECT_THAT(only("year"), ElementsAre("2023-01-01T00:00:00-03:30<=v<2024-01-01T00:00:00-03:30 1"));
}

TEST(time_buckets, leave_plain_dates_on_their_days_in_every_zone) {
  EXPECT_THAT(
      entries_of(store_of({R"("2024-03-01")"}), {.field = "v", .by = "month", .zone = "America/New_York"}),
      ElementsAre("2024-03-01T00:00:00Z<=v<2024-04-01T00:00:00Z 1"));
}

TEST(time_buckets, are_refused_where_a_date_among_times_would_count_for_the_day_before) {
  const auto s = store_of({R"("2024-03-01")", R"("2024-03-05T12:00:00Z")"});
  EXPECT_THAT(search_in(s.index, counting({.field = "v", .by = "month", .zone = "America/New_York"})).detail,
              HasSubstr(R"(dates such as "2024-03-01")"));
  EXPECT_THAT(entries_of(s, {.field = "v", .by = "month", .zone = "Asia/Tokyo"}),
              ElementsAre("2024-03-01T00:00:00+09:00<=v<2024-04-01T00:00:00+09:00 2"));
}

TEST(time_buckets, agree_with_filters_around_1970_and_2106_and_within_a_second_of_a_bound) {
  const auto s = store_of({R"("1969-12-31T23:59:59.5Z")", R"("1970-01-01T00:00:00.5Z")",
                           R"("2024-12-31T23:59:59.999999Z")", R"("2025-01-01T00:00:00Z")",
                           R"("2106-12-31T00:00:00Z")"});
  EXPECT_EQ(entries_of(s, {.field = "v", .by = "year"}).size(), 5U);
  EXPECT_EQ(s.answer(counting({"v"}, "v>2024-12-31T23:59:59.5Z")).total, 3U);
}

TEST(time_buckets, read_dates_of_birth_around_1970_as_milliseconds) {
  const auto s = store_of({"-47347200000", "63072000000"});
  EXPECT_THAT(entries_of(s, {.field = "v", .by = "year"}),
              ElementsAre("1968-01-01T00:00:00Z<=v<1969-01-01T00:00:00Z 1",
                          "1972-01-01T00:00:00Z<=v<1973-01-01T00:00:00Z 1"));
}

TEST(time_buckets, are_open_at_the_ends_of_the_calendar) {
  const auto s = store_of({R"("0001-01-01T00:00:00Z")", R"("9999-12-31T23:59:59Z")", "1e300"});
  EXPECT_THAT(entries_of(s, {.field = "v", .by = "year"}),
              ElementsAre("v<0002-01-01T00:00:00Z 1", "v>=9999-01-01T00:00:00Z 2"));
  EXPECT_EQ(entries_of(s, {.field = "v", .by = "day", .zone = "America/New_York"}).size(), 2U);
}

TEST(facet_options, that_are_wrong_or_without_effect_are_refused_with_their_cause) {
  const auto s = store_of({"1"});
  for (const auto& [facet, cause] : std::vector<std::pair<facet_request, std::string>>{
           {{.field = "v", .by = "fortnight"}, "by must be hour"},
           {{.field = "v", .by = "0"}, "a width above 0"},
           {{.field = "v", .by = "[2,1]"}, "ascending"},
           {{.field = "v", .by = "[]"}, "1 to 1000 bounds"},
           {{.field = "v", .by = "5", .zone = "UTC"}, "zone needs a unit of time"},
           {{.field = "v", .by = "day", .zone = "Europe/Berlim"}, "is unknown"},
           {{.field = "v", .by = "day", .zone = "BST"}, "is unknown"},
           {{.field = "v", .by = "day", .zone = "Etc/Unknown"}, "is unknown"},
           {{.field = "v", .by = "day", .sort = "sum(v)"}, "come in their order"},
           {{.field = "v", .query = "a", .by = "day"}, "no effect beside by"},
           {{.field = "v", .limit = 1'001}, "1 to 1000 values"},
           {{.field = "v", .stats = {"a", "a"}}, "twice"},
           {{.field = "v", .sort = "total(v)"}, "sum(cents):desc"},
           {{.field = "v", .sort = "sum(v):down"}, "sum(cents):desc"}}) {
    const auto asked = counting(facet);
    const auto wrong = check_search(asked);
    EXPECT_THAT((wrong ? *wrong : search_in(s.index, asked)).detail, HasSubstr(cause));
  }
}

TEST(facet_options, that_find_nothing_to_work_on_get_a_warning) {
  const auto s = store_of({R"("12,50")"});
  const auto warnings = [&](const facet_request& facet) { return s.answer(counting(facet)).warnings; };
  EXPECT_THAT(warnings({.field = "v", .stats = {"v"}}), ElementsAre(HasSubstr("no numbers for stats")));
  EXPECT_THAT(warnings({.field = "v", .sort = "sum(cost)"}),
              ElementsAre(HasSubstr("no value has the field")));
  EXPECT_THAT(warnings({.field = "v", .by = "day"}), ElementsAre(HasSubstr("no times")));
}

TEST(facet_options, name_a_string_that_they_leave_out) {
  const auto s = store_of({"1717200000", R"("")", R"("31.12.2024")"});
  for (const auto& facet : std::vector<facet_request>{
           {.field = "v", .by = "day"}, {.field = "v", .by = "10"}, {.field = "v", .stats = {"v"}}})
    EXPECT_THAT(s.answer(counting(facet)).warnings, ElementsAre(HasSubstr(R"(such as "31.12.2024")")));
}

/// Tickets in two collections and outside of them, beside a plain list.
class aggregation_model : public testing::Test {
protected:
  struct ticket {
    int group = 0;
    std::set<int> agents;
    std::vector<int> cents; ///< written as hundredths, and perhaps repeated
  };
  struct entry {
    std::uint64_t count = 0;
    std::vector<int> cents;

    long long sum() const { return std::accumulate(cents.begin(), cents.end(), 0LL); }
  };

  int below(int end) { return static_cast<int>(dice_() % static_cast<unsigned>(end)); }

  void write(int count, int list_max) {
    for (; count > 0; --count) {
      ticket t{below(4), {}, {}};
      std::string agents;
      std::string cents;
      for (int n = below(list_max + 1); n > 0; --n) {
        const int agent = below(50);
        t.agents.insert(agent);
        agents += (agents.empty() ? "" : ",") + std::to_string(agent);
      }
      for (int n = below(list_max + 1); n > 0; --n)
        cents +=
            (cents.empty() ? "" : ",") + std::to_string(t.cents.emplace_back(below(9) * 125 - 300)) + "e-2";
      const auto key = std::string(1, static_cast<char>('a' + below(3))) + "/" + std::to_string(below(300));
      store_.put(key, std::format(R"({{"group":{},"agent":[{}],"price":[{}]}})", t.group, agents, cents));
      tickets_[key] = t;
    }
  }

  /// Returns the entries by their values or lower bounds.
  std::vector<std::pair<int, entry>> expected(int without_group, const std::string& prefix, int width) const {
    std::map<int, entry> all;
    for (const auto& [key, t] : tickets_) {
      if (t.group == without_group || !key.starts_with(prefix)) continue;
      std::set<int> own;
      for (const int agent : t.agents)
        own.insert(agent / width * width);
      for (const int one : own) {
        ++all[one].count;
        all[one].cents.append_range(t.cents);
      }
    }
    return {all.begin(), all.end()};
  }

  void check() {
    const int kind = below(3);
    const int width = kind == 0 ? 1 + below(12) : 1;
    const int without_group = below(5);
    facet_request facet{.field = "agent", .limit = 1 + below(60), .stats = {"price"}};
    if (kind == 0) facet.by = std::to_string(width);
    if (kind == 1) facet.sort = "sum(price):desc";
    auto asked = counting(facet, "group!=" + std::to_string(without_group));
    if (below(2) == 0) asked.prefix = "a/1";
    auto wanted = expected(without_group, asked.prefix, width);
    if (kind != 0)
      std::ranges::stable_sort(wanted, std::greater{}, [&](const auto& one) {
        const auto& e = one.second;
        return std::tuple{kind == 1 && !e.cents.empty(), kind == 1 ? e.sum() : 0, e.count};
      });
    const auto found = store_.answer(asked).facets.at(0);
    EXPECT_EQ(found.cut_from, wanted.size() > *facet.limit ? wanted.size() : 0);
    ASSERT_EQ(found.values.size(), std::min<std::size_t>(wanted.size(), *facet.limit));
    for (std::size_t i = 0; i < found.values.size(); ++i) {
      const auto& [value, e] = wanted[i];
      const auto& numbers = found.values[i].stats.at(0);
      EXPECT_EQ(found.values[i].value, std::to_string(value));
      EXPECT_EQ(found.values[i].count, e.count);
      EXPECT_EQ(numbers.count, e.cents.size());
      EXPECT_EQ(numbers.sum, to_text(static_cast<double>(e.sum()) / 100));
      if (e.cents.empty()) continue;
      EXPECT_EQ(numbers.min, std::ranges::min(e.cents) / 100.0);
      EXPECT_EQ(numbers.max, std::ranges::max(e.cents) / 100.0);
      EXPECT_DOUBLE_EQ(numbers.average,
                       static_cast<double>(e.sum()) / 100 / static_cast<double>(e.cents.size()));
    }
  }

  std::mt19937_64 dice_{test_seed()};
  store store_;
  std::map<std::string, ticket> tickets_;
};

TEST_F(aggregation_model, agrees_with_single_numbers_and_with_arrays) {
  store_.add_collection("a", {}, {});
  store_.add_collection("b", {}, {});
  for (const int list_max : {1, 1, 4, 4}) {
    write(500, list_max);
    for (int i = 0; i < 40 && !HasFailure(); ++i)
      check();
  }
}

} // namespace
} // namespace troupe::search::engine_aggregations_tests
