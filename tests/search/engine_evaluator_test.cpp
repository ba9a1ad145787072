// Searches, tokens, watches and changes agree with a plain evaluator of the stored bytes: on what a filter
// finds, on its order, on sums and on pages.

#include "catalog_support.hpp"
#include "command/sort_text.hpp"
#include "random_records.hpp"
#include "search/engine/watch_filters.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"

#include <ctime>
#include <fstream>
#include <ranges>

namespace troupe::search::engine_evaluator_tests {
namespace {

using plain::condition;

engine_settings with_early_ordered_indexes() {
  auto settings = plain_settings(2);
  settings.ordered_facts_min = 16;
  return settings;
}

/// Random records of two tenants in one collection, and of a third outside of it.
struct world {
  struct entry {
    key_value stored;
    std::optional<plain::json> root;
  };

  explicit world(std::uint64_t seed) : random(seed) {
    indexed.add_collection("c", {}, {});
    for (int i = 0; i < 90; ++i)
      change();
    prefix = random.one_of({"", "c/", "c/1/"});
  }

  std::string any_key() { return absl::StrCat(random.one_of({"c/1/", "c/2/", "d/"}), random.below(30)); }
  void put(const std::string& key, const random_records::record& value) {
    auto& one =
        entries[key] = {{key, blob{value.bytes}, value.type, {}, {}}, plain::read_record(value.bytes)};
    one.stored.mod_revision = revision_t{++indexed.entries};
    indexed.index.put(key, one.stored.value, value.type, one.stored.mod_revision);
    ASSERT_TRUE(indexed.index.put_embedding(key, one.stored.mod_revision, {{0, 9}}, std::vector{1.F, 0.F}));
  }
  void erase(const std::string& key) {
    entries.erase(key);
    indexed.index.erase(key);
  }
  void change() {
    const auto key = any_key();
    random.below(10) == 0 ? erase(key) : put(key, random.next());
  }

  search_request request_for(const condition& filter) const {
    search_request asked;
    asked.query = "*";
    asked.filter = filter.text;
    asked.prefix = prefix;
    asked.limit = 100;
    asked.highlights = false;
    return asked;
  }
  search_result search(const search_request& asked) {
    for (const auto& requests : kept_space()->take_requests())
      indexed.index.accept(requests);
    while (indexed.index.merge_some()) {
    }
    return search_in(indexed.index, asked, nullptr, kept_space());
  }

  keys matches(const condition& filter) const {
    keys out;
    for (const auto& [key, one] : entries)
      if (key.starts_with(prefix) && (filter.text.empty() || (one.root && filter.holds(*one.root))))
        out.push_back(key);
    return out;
  }
  plain::values values_in(const keys& some, const std::string& field) const {
    plain::values out;
    for (const auto& key : some)
      if (const auto& root = entries.at(key).root) out.append_range(plain::at(*root, field));
    return out;
  }
  bool has_doubtful_unit(const condition& filter) const {
    return std::ranges::any_of(filter.time_fields, [&](const std::string& field) {
      return std::ranges::any_of(std::array{"c/", "d/"}, [&](std::string_view collection) {
        auto own = matches({});
        std::erase_if(own, [&](const std::string& key) { return !key.starts_with(collection); });
        return plain::has_doubtful_unit(values_in(own, field));
      });
    });
  }
  bool sorts_by_number(const std::string& field) const {
    const auto all = values_in(matches({}), field);
    const auto is_string = [](const plain::json* one) { return one->is(plain::string); };
    return std::ranges::any_of(all, is_string) &&
           std::ranges::all_of(all, [&](auto* one) { return !is_string(one) || plain::is_number(*one); });
  }
  /// Returns whether one entry precedes another in a search that is sorted by this key.
  auto order_by(const sort_key& key) const {
    return [key, by_number = sorts_by_number(key.field)](const entry& a, const entry& b) {
      const auto value_of = [&](const entry& one) {
        return one.root ? plain::sorted_by(*one.root, key.field, key.descending, by_number) : nullptr;
      };
      const auto order = plain::compare_for_sort(value_of(a), value_of(b), key.descending, by_number);
      return std::is_eq(order) ? a.stored.key < b.stored.key : std::is_lt(order);
    };
  }
  /// Returns the first value that only one of the lists has at its place.
  std::string first_difference(const keys& a, const keys& b) const {
    const auto [in_a, in_b] = std::ranges::mismatch(a, b);
    const auto shown = [&](const keys& all, auto at) {
      return at == all.end()
                 ? ""
                 : "\n" + *at + " " + std::string{entries.at(*at).stored.value.view().substr(0, 250)};
    };
    return shown(a, in_a) + shown(b, in_b);
  }

  random_records random;
  store indexed{catalog::make(with_early_ordered_indexes()).value()};
  std::map<std::string, entry> entries;
  std::string prefix;
};

/// Calls check(world) so many times for each of many worlds, until the test has failed.
void in_random_worlds(int times, const std::function<void(world&)>& check) {
  std::mt19937_64 seeds{test_seed()};
  for (int round = 0; round < rounds(40) && !testing::Test::HasFailure(); ++round) {
    world made{seeds()};
    for (int i = 0; i < times && !testing::Test::HasFailure(); ++i) {
      check(made);
      made.change();
    }
  }
}

void expect_keys(const world& w, const keys& found, const keys& wanted, const std::string& asked) {
  EXPECT_TRUE(found == wanted) << asked << w.first_difference(found, wanted);
}

keys passing(const world& w, const std::function<bool(const key_value&)>& passes) {
  auto all = w.matches({});
  std::erase_if(all, [&](const std::string& key) { return !passes(w.entries.at(key).stored); });
  return all;
}

TEST(plain_evaluator, agrees_with_a_search_which_is_refused_only_where_a_unit_is_in_doubt) {
  in_random_worlds(30, [](world& w) {
    const auto filter = w.random.filter();
    const auto found = w.search(w.request_for(filter));
    ASSERT_EQ(found.code != search_outcome::ok, w.has_doubtful_unit(filter)) << filter.text << found.detail;
    if (found.code == search_outcome::ok) expect_keys(w, keys_of(found), w.matches(filter), filter.text);
  });
}

TEST(plain_evaluator, agrees_with_a_token_in_searches_and_in_gets) {
  auto of_gets = value_filter::for_tokens();
  in_random_worlds(10, [&](world& w) {
    const auto filter = w.random.filter();
    auto asked = w.request_for({});
    asked.token_filter = filter.text;
    expect_keys(w, keys_of(w.search(asked)), w.matches(filter), "search: " + filter.text);
    of_gets.forget_values();
    const auto tree = of_gets.parse(filter.text).value();
    expect_keys(w, passing(w, [&](auto& one) { return of_gets.matches(tree, one); }), w.matches(filter),
                "get: " + filter.text);
  });
}

TEST(plain_evaluator, agrees_with_a_watch) {
  in_random_worlds(5, [](world& w) {
    watch_filters watch{*plain_settings(0).text};
    const auto filter = w.random.filter();
    auto parsed = watch.parse(filter.text).value();
    expect_keys(w, passing(w, [&](auto& one) { return watch.matches(parsed, one); }), w.matches(filter),
                filter.text);
  });
}

TEST(plain_evaluator, agrees_with_a_change_unless_that_is_refused) {
  int changes = 0;
  in_random_worlds(10, [&](world& w) {
    if (w.prefix.empty()) w.prefix = "c/";
    const auto filter = w.random.filter();
    auto asked = w.request_for(filter);
    asked.matches_from = "";
    const auto found = w.search(asked);
    if (found.code != search_outcome::ok) return;
    ++changes;
    EXPECT_FALSE(w.has_doubtful_unit(filter)) << filter.text;
    expect_keys(w, keys_of(found), w.matches(filter), filter.text);
  });
  EXPECT_GT(changes, rounds(200));
}

TEST(plain_evaluator, agrees_with_the_pages_of_a_sorted_search_between_which_values_change) {
  in_random_worlds(4, [](world& w) {
    const auto filter = w.random.filter(1);
    if (!filter.time_fields.empty()) return;
    const sort_key key{w.random.one_of({"a", "b", "items.a"}), w.random.below(2) == 0};
    auto asked = w.request_for(filter);
    asked.sort = key.field;
    asked.descending = key.descending;
    asked.paged = true;
    asked.limit = static_cast<std::uint32_t>(1 + w.random.below(20));
    const auto precedes = w.order_by(key);
    for (std::optional<world::entry> last;; w.change()) {
      auto wanted = w.matches(filter);
      std::erase_if(wanted, [&](auto& one) { return last && !precedes(*last, w.entries.at(one)); });
      std::ranges::sort(
          wanted, precedes, [&](auto& one) -> auto& { return w.entries.at(one); });
      wanted.resize(std::min<std::size_t>(wanted.size(), asked.limit));
      const auto page = w.search(asked);
      expect_keys(w, keys_of(page), wanted, filter.text + " by " + key.field + page.detail);
      if (wanted.empty() || testing::Test::HasFailure()) return;
      last = w.entries.at(wanted.back());
      asked.after = {page.hits.back().position};
    }
  });
}

/// A number with more digits than a double or an integer of 64 bits has is rounded for a sum.
void expect_statistics(const facet_range& found, const plain::values& all, const std::string& asked) {
  EXPECT_EQ(found.count, std::ranges::count_if(all, [](auto* one) { return plain::is_number(*one); }))
      << asked;
  const auto is_rounded = [](auto* one) {
    return plain::is_number(*one) && std::abs(std::stod(one->text)) > 2e19;
  };
  if (std::ranges::any_of(all, is_rounded)) return;
  EXPECT_TRUE(std::is_eq(plain::compare_numbers(found.sum.empty() ? "0" : found.sum, plain::sum_of(all))))
      << asked << ": " << found.sum << " instead of " << plain::sum_of(all);
}

/// Returns the condition that a field has a number in the bucket.
condition in_bucket(const std::string& field, const facet_value& bucket) {
  return plain::some("in the bucket", field, [=](const plain::json& one) {
    return plain::is_number(one) &&
           (bucket.value.empty() || std::is_gteq(plain::compare_numbers(one.text, bucket.value))) &&
           (bucket.to->empty() || std::is_lt(plain::compare_numbers(one.text, *bucket.to)));
  });
}

TEST(plain_evaluator, agrees_with_buckets_and_their_sums) {
  in_random_worlds(5, [](world& w) {
    const auto filter = w.random.filter(1);
    if (!filter.time_fields.empty()) return;
    auto asked = w.request_for(filter);
    asked.facets = {{.field = "a", .by = "[0, 10, 50, 1e20]", .stats = {"b"}}};
    const auto found = w.search(asked);
    ASSERT_EQ(found.code, search_outcome::ok) << found.detail;
    expect_statistics(found.facet_stats.empty() ? facet_range{} : found.facet_stats.front(),
                      w.values_in(w.matches(filter), "a"), "all of " + filter.text);
    std::set<std::string> counted;
    for (const auto& bucket : found.facets.at(0).values) {
      const auto members = w.matches(plain::joined(filter, in_bucket("a", bucket), true));
      counted.insert_range(members);
      EXPECT_EQ(bucket.count, members.size()) << bucket.value;
      expect_statistics(bucket.stats.at(0), w.values_in(members, "b"), bucket.value);
    }
    EXPECT_EQ(counted.size(),
              w.matches(plain::joined(filter, in_bucket("a", {.value = {}, .to = ""}), true)).size());
  });
}

TEST(plain_evaluator, agrees_with_the_sums_for_elements_unless_they_are_refused) {
  int answered = 0;
  in_random_worlds(10, [&](world& w) {
    auto asked = w.request_for({});
    asked.keys = {w.any_key(), w.any_key()};
    asked.facets = {
        {.field = "items.a", .by = "[0, 10]", .stats = {w.random.one_of({"items.a", "items.b"})}}};
    const auto found = w.search(asked);
    if (found.code != search_outcome::ok) return;
    for (const auto& bucket : found.facets.at(0).values) {
      ++answered;
      plain::values own;
      for (const auto* element : w.values_in(keys_of(found), "items"))
        if (in_bucket("a", bucket).holds(*element))
          own.append_range(plain::at(*element, bucket.stats.at(0).field.substr(std::strlen("items."))));
      expect_statistics(bucket.stats.at(0), own, w.first_difference(keys_of(found), {}));
    }
  });
  EXPECT_GT(answered, rounds(20));
}

TEST(plain_evaluator, agrees_that_a_sum_and_a_count_without_hits_are_of_the_values_with_all_words) {
  in_random_worlds(5, [](world& w) {
    const auto first = w.random.word(), second = w.random.word();
    auto asked = w.request_for({});
    asked.query = first + " " + second;
    asked.typos = false;
    asked.limit = w.random.below(2) == 0 ? 0 : 10;
    asked.facets = {{.field = "text", .limit = 100, .stats = {"a"}}, {.field = "b"}};
    // A text that is no record has words too.
    const auto complete = passing(w, [&](const key_value& one) {
      return (w.entries.at(one.key).root || (one.type == media_type::text && is_utf8(one.value.view()))) &&
             one.value.view().contains(first) && one.value.view().contains(second);
    });
    const auto found = w.search(asked);
    EXPECT_TRUE(asked.limit > 0 || found.total == complete.size()) << asked.query << ": " << found.total;
    facet_range of_a{.field = {}, .sum = "0"};
    for (const auto& entry : found.facets.at(0).values) {
      of_a.count += entry.stats.at(0).count;
      of_a.sum = decimal_sum(of_a.sum, entry.stats.at(0).sum).value();
    }
    expect_statistics(of_a, w.values_in(complete, "a"), asked.query);
    expect_statistics(found.facet_stats.empty() ? facet_range{} : found.facet_stats.front(),
                      w.values_in(complete, "b"), asked.query);
  });
}

/// Returns the refusal and the warnings, up to the examples in them. Which value serves as one may differ.
keys remarks_of(const search_result& found) {
  auto all = found.warnings;
  all.push_back(found.detail);
  for (auto& one : all)
    one.resize(std::min({one.size(), one.find(", but "), one.find("in doubt"), one.find("such as")}));
  return all;
}

TEST(plain_evaluator, agrees_that_the_keys_outside_of_a_prefix_change_no_answer) {
  in_random_worlds(1, [](world& w) {
    w.prefix = "c/1/";
    std::vector<search_request> all;
    for (int i = 0; i < 30; ++i) {
      auto& asked = all.emplace_back(w.request_for(w.random.filter(1)));
      if (i % 3 == 0) asked.keys = {w.any_key()};
      if (i % 3 == 1) asked.like = w.any_key();
      if (i % 3 == 1) asked.mode = search_mode::semantic;
      if (i % 3 == 2) asked.sort = "a";
      if (i % 6 == 5) asked.matches_from = "";
      asked.strict = asked.matches_from.has_value();
    }
    std::vector<search_result> before;
    before.reserve(all.size());
    for (const auto& asked : all)
      before.push_back(w.search(asked));
    for (const auto& key : w.entries | std::views::keys | std::ranges::to<keys>())
      if (!key.starts_with(w.prefix)) w.erase(key);
    for (const auto& [asked, first] : std::views::zip(all, before)) {
      const auto second = w.search(asked);
      EXPECT_EQ(std::pair(remarks_of(first), first.total), std::pair(remarks_of(second), second.total))
          << asked.filter;
      EXPECT_EQ(keys_of(first), keys_of(second)) << asked.filter;
    }
  });
}

/// Returns the day of a Unix time in a zone, as the C library knows it.
std::string day_in(const std::string& zone, std::time_t time) {
  setenv("TZ", zone.c_str(), 1); // NOLINT(concurrency-mt-unsafe)
  tzset();
  std::tm local{};
  std::string day(11, ' ');
  day.resize(std::strftime(day.data(), day.size(), "%F", localtime_r(&time, &local)));
  return day;
}

TEST(plain_evaluator, agrees_with_the_days_of_each_time_zone_of_the_system) {
  world w{test_seed()};
  w.prefix = "times/";
  std::vector<std::time_t> times(400);
  for (std::size_t i = 0; i < times.size(); ++i) {
    times[i] = 1'600'000'000 + w.random.below(300'000'000);
    w.put(w.prefix + std::to_string(i), {absl::StrCat(R"({"at":)", times[i], "}")});
  }
  std::ifstream table{"/usr/share/zoneinfo/zone1970.tab"};
  int zones = 0;
  for (std::string line; std::getline(table, line);) {
    if (line.starts_with('#')) continue;
    ++zones;
    const auto zone = std::vector<std::string>(absl::StrSplit(line, '\t')).at(2);
    std::map<std::string, std::uint64_t> wanted, found;
    for (const auto time : times)
      ++wanted[day_in(zone, time)];
    auto asked = w.request_for({});
    asked.limit = 0;
    asked.facets = {{.field = "at", .by = "day", .zone = zone}};
    for (const auto& facet : w.search(asked).facets)
      for (const auto& bucket : facet.values)
        found[bucket.value.substr(0, 10)] += bucket.count;
    EXPECT_TRUE(found == wanted) << zone;
  }
  unsetenv("TZ"); // NOLINT(concurrency-mt-unsafe)
  EXPECT_GT(zones, 300);
}

} // namespace
} // namespace troupe::search::engine_evaluator_tests
