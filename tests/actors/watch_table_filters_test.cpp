// Watches with filters: what they see, and how often a value is analysed for them.

#include "tests/actors/watch_table_fixture.hpp"

namespace troupe::test::watch_table_tests {
namespace {

TEST(watch_table, a_filtered_watch_reports_when_a_value_starts_and_stops_matching) {
  watched_state s;
  auto cheap = prefix_watch("p/", 1);
  cheap.filter = "price<20";
  s.ask(1, cheap);
  auto price = [&](int n) {
    s.d.apply(command_of(
        {{}, {put_operation{"p/1", blob{"{\"price\":" + std::to_string(n) + "}"}, media_type::json}}, {}}));
  };
  for (int n : {50, 10, 15, 30, 40, 5})
    price(n);
  s.d.apply(deleting("p/1"));
  s.settle();
  std::vector<std::pair<std::uint64_t, key_event::match>> seen;
  for (auto r = s.answer(1); r; r = s.answer(1)) {
    for (auto& events : *r->events)
      seen.emplace_back(events.revision.value, events.changes.at(0).matching);
    if (r->revision == s.d.m.revision()) break;
    cheap.from = r->revision + 1;
    s.ask(1, cheap);
    s.settle();
  }
  using enum key_event::match;
  EXPECT_EQ(seen, (std::vector<std::pair<std::uint64_t, key_event::match>>{
                      {2, begins}, {3, changes}, {4, ends}, {6, begins}, {7, ends}}));
  cheap.filter = "price<";
  s.ask(2, cheap);
  EXPECT_EQ(s.answer(2)->code, watch_outcome::bad_filter);
}

TEST(watch_table, refuses_words_in_a_field_once_the_collection_does_not_search_it) {
  watched_state s;
  auto branded = prefix_watch("p/", 1);
  branded.filter = "-brand:acme";
  s.ask(1, branded);
  EXPECT_FALSE(s.answer(1));
  collection_table collections;
  std::vector<std::string> embed_anew;
  collections.apply({"p", collection_settings{.prefix = "p/", .fields = {"name"}}}, index_t{1}, embed_anew);
  s.table.use(collections);
  s.ask(2, branded);
  EXPECT_EQ(s.answer(2).value().code, watch_outcome::bad_filter);
}

TEST(watch_table, filters_match_each_value_independently_of_earlier_values) {
  watched_state s;
  const std::vector<std::pair<std::string, names>> filters{
      {"owner=ada", {"a"}}, {"-owner=ada", {"b", "c"}}, {"due>=2024-06-01", {"b"}}, {"has:due", {"a", "b"}}};
  transaction t{{},
                {put_of("a", R"({"owner":"ada","due":"2024-06-01T01:00:00+02:00"})", media_type::json),
                 put_of("b", R"({"owner":"bob","due":"2024-06-01T00:00:00Z"})", media_type::json),
                 put_of("c", R"({"owner":"eve"})", media_type::json)},
                {}};
  for (std::uint64_t revision = 1; revision < 400;
       ++revision) { // the index of the filters is replaced meanwhile
    auto w = prefix_watch("", revision);
    for (std::size_t i = 0; i < filters.size(); ++i) {
      w.filter = filters[i].first;
      s.ask(i, w);
    }
    s.d.apply(command_of(t));
    s.settle();
    for (std::size_t i = 0; i < filters.size(); ++i)
      ASSERT_EQ(keys_in(s.answer(i)), filters[i].second) << filters[i].first;
  }
}

TEST(watch_table, a_value_is_analysed_once_for_all_filters_including_later_watches) {
  watched_state s;
  const auto filtered = [](std::uint64_t least, std::uint64_t from) {
    auto w = prefix_watch("item/", from);
    w.filter = "n>=" + std::to_string(least);
    return w;
  };
  const auto put = [&](std::uint64_t n) {
    const auto json = R"({"n":)" + std::to_string(n) + "}";
    s.d.apply(command_of({{}, {put_of("item/" + std::to_string(n), json, media_type::json)}, {}}));
    s.settle();
  };
  for (std::uint64_t id = 1; id <= 100; ++id)
    s.ask(id, filtered(id, 1));
  for (const std::uint64_t n : {100U, 101U, 50U})
    put(n);
  for (std::uint64_t id = 1; id <= 100; ++id) {
    EXPECT_EQ(keys_in(s.answer(id)), names{"item/100"});
    s.ask(id, filtered(id, 2));
    s.settle();
    EXPECT_EQ(keys_in(s.answer(id)).size(), id <= 50 ? 2U : 1U);
  }
  EXPECT_EQ(s.table.analysed(), 3U);
}

} // namespace
} // namespace troupe::test::watch_table_tests
