// Syncs of an import against an in-memory map. tests/process/test_import_sync.py tests them with real nodes.

#include "formats/import/summary.hpp"
#include "tests/formats/import_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

namespace troupe::importer::import_sync_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// Has the records p/1 to p/4, and returns pages of two keys.
class import_sync : public testing::Test {
protected:
  void SetUp() override {
    put("p");
    put("p0");
    sync(first_three_ + "4,dd\n");
  }

  void put(const std::string& key, const blob& value = {}) {
    keys_[key] = {key, value, media_type::json, {}, revision_t{++revision_}};
  }

  query_result scan(const range_query& range) const {
    query_result page;
    page.revision = revision_t{revision_};
    for (auto at = keys_.lower_bound(range.start); at != keys_.lower_bound(range.end); ++at) {
      page.more = page.items.size() == 2;
      if (!page.more) page.items.push_back(at->second);
    }
    return page;
  }

  command_result apply(const transaction& deletions) {
    before_deleting_();
    command_result done;
    for (const auto& one : deletions.success) {
      const auto& guard = std::get<transaction>(one).compares.at(0);
      const bool holds = keys_.at(guard.key).mod_revision.value == guard.number;
      if (holds) keys_.erase(guard.key);
      done.results.emplace_back(transaction_result{holds, {}});
    }
    return done;
  }

  /// Returns the counts, or the refusal.
  std::string sync(const std::string& file, std::optional<std::uint64_t> max_deletes = {}) {
    options given{.prefix = "p/", .types = types_, .extension = file.starts_with('{') ? ".jsonl" : ".csv"};
    prefix_sync run{{[this](const auto& range) { return scan(range); },
                     [this](const auto& what) { return apply(what); }, [] { return collection_table{}; }},
                    given,
                    max_deletes};
    EXPECT_TRUE(run.begin());
    given.each_stored = std::bind_front(&prefix_sync::each_stored, &run);
    before_reading_();
    const auto read = read_text(file, given);
    warnings_ = read.warnings;
    if (!read.refusal.empty()) return read.refusal;
    // The files are so short that these are all items.
    for (const auto& one : read.checked.first_items)
      run.add(one, read.about);
    auto done = run.accept(read.about, read.checked);
    if (done) done = run.plan(read.about);
    if (!done) return done.error().detail;
    const auto again = read_text(second_reading_.value_or(file), given);
    for (const auto& one : again.checked.first_items) {
      const auto wanted = run.must_write(one);
      if (!wanted) return wanted.error().detail;
      if (*wanted) put(one.key(), one.put()->value);
    }
    done = run.delete_absent();
    return done ? sync_text(run.counts(), false) : done.error().detail;
  }

  /// Syncs a table with these cells in its column v, and with the ids 1, 2 and so on.
  std::string sync_cells(const std::vector<std::string>& cells) {
    std::string file = "id,v\n";
    for (std::size_t i = 0; i < cells.size(); ++i)
      file += std::to_string(i + 1) + ",\"" + cells[i] + "\"\n";
    return sync(file);
  }
  void begin_with(const std::vector<std::string>& cells) {
    keys_.clear();
    ASSERT_THAT(sync_cells(cells), HasSubstr(" new, 0 changed"));
  }

  std::vector<type_option> types_;
  std::string warnings_;
  const std::string first_three_ = "id,v\n1,aa\n2,bb\n3,cc\n";
  std::map<std::string, key_value> keys_;
  std::uint64_t revision_ = 0;
  std::function<void()> before_reading_ = [] {};
  std::function<void()> before_deleting_ = [] {};
  std::optional<std::string> second_reading_;
};

TEST_F(import_sync, keys_that_are_written_during_a_sync_are_not_deleted) {
  before_reading_ = [this] { put("p/2"); };
  before_deleting_ = [this] { put("p/3"); };
  EXPECT_THAT(sync("id,v\n1,aa\n"), HasSubstr("1 unchanged, 1 deleted; 2 written meanwhile"));
  using testing::Key;
  EXPECT_THAT(keys_, ElementsAre(Key("p"), Key("p/1"), Key("p/2"), Key("p/3"), Key("p0")));
}

TEST(record_hashes, differ_for_keys_and_values_that_differ_only_in_their_last_digits) {
  std::set<std::uint64_t> keys;
  std::set<std::uint64_t> contents;
  for (int number = 100; number < 1'000; ++number) {
    keys.insert(hashes_of("film/" + std::to_string(number), "{}").key);
    contents.insert(hashes_of("k", R"({"n":)" + std::to_string(number)).content);
  }
  EXPECT_EQ(keys.size(), 900U);
  EXPECT_EQ(contents.size(), 900U);
}

TEST_F(import_sync, a_doubtful_file_changes_nothing_whatever_the_limit) {
  const auto before = keys_;
  for (const auto& [file, why] :
       std::map<std::string, std::string>{{"", "no records"},
                                          {"id,v\n", "no records"},
                                          {"sku,v\n1,aa\n", "--key-field sku"},
                                          {first_three_ + "3,x\n", "duplicate"},
                                          {first_three_ + "4", "cut off"},
                                          {"id,v\n1,aa\n2,bb\n3,c", "no line break"},
                                          {"id,v\n1,aa\n2\n3,cc\n", "fewer cells"},
                                          {"id,v\n1,aa\n2,\"bb\n3,cc\"\n4,dd\n", "swallows"},
                                          {"1,aa\n\nid,v\n2,bb\n3,cc\n4,dd\n", "a table above"}})
    EXPECT_THAT(sync(file, 100), HasSubstr(why)) << file;
  for (const auto* changed : {"id,v\n1,aa\n", "id,v\n1,x\n"}) {
    second_reading_ = changed;
    EXPECT_THAT(sync(first_three_), HasSubstr("has changed"));
  }
  EXPECT_TRUE(keys_ == before);
}

TEST_F(import_sync, a_last_line_without_a_line_break_must_be_unchanged_or_confirmed_by_a_limit) {
  EXPECT_THAT(sync("id,v\n1,aa\n2,bb\n3,cc"), HasSubstr("1 deleted"));
  EXPECT_THAT(sync("id,v\n1,aa\n2,b", 1), HasSubstr("1 deleted"));
}

TEST_F(import_sync, an_unchanged_row_keeps_its_record_whatever_another_row_becomes) {
  // Each case has two unchanged cells, a third one before and after, and the JSON that this gives.
  for (const auto& [a, b, before, after, json] : std::vector<std::array<std::string, 5>>{
           {"10115", "80331", "01067", "20095", R"("20095")"},
           {"10115", "80331", "20095", "01067", R"("01067")"},
           {"yes", "no", "no", "preorder", R"("preorder")"},
           {"yes", "no", "preorder", "no", R"("no")"},
           {"yes", "no", "no", "1", R"("1")"},
           {"no", "no", "yes", "no", "false"},
           {"1", "soon", "2", "later", R"("later")"},
           {"03/04/2024", "05/06/2024", "04/13/2024", "01/02/2024", R"("2024-01-02")"},
           {"03.04.2024", "05.06.2024", "04.13.2024", "01.02.2024", R"("2024-01-02")"},
           {"9,99", "5", "8", "2.5", R"("2.5")"},
           {"03/19/2024", "", "03/20/2024", "21/03/2024", R"("21/03/2024")"},
           {"19/03/2024", "1,250", "19/03/2024", "1,250", R"("1,250")"},
           {"", "", "tbd", "3", "3"},
           {"1.250", "2.500", "1.000,5", "3.000", "3000"},
           {"2024-01-01 10:00:00", "n/a", "2024-01-02", "2024-01-02 10:00:00.5",
            R"("2024-01-02T10:00:00.5Z")"}}) {
    SCOPED_TRACE(after);
    begin_with({a, b, before});
    EXPECT_THAT(sync_cells({a, b, before}), HasSubstr("3 unchanged"));
    EXPECT_THAT(sync_cells({a, b, after}), HasSubstr("1 changed, 2 unchanged"));
    EXPECT_EQ(keys_.at("p/3").value.view(), R"({"id":3,"v":)" + json + "}");
    EXPECT_THAT(sync_cells({a, b, after}), HasSubstr("3 unchanged"));
  }
}

TEST_F(import_sync, a_column_keeps_its_type_also_if_every_row_changes) {
  begin_with({"yes", "no", "no"});
  sync_cells({"no", "yes", "preorder"});
  EXPECT_EQ(keys_.at("p/1").value.view(), R"({"id":1,"v":false})");
  EXPECT_THAT(warnings_, HasSubstr(R"("preorder" in line 4; such cells stay text)"));
}

TEST_F(import_sync, a_date_format_that_is_inferred_from_one_cell_gets_a_warning) {
  begin_with({"04/03/2024", "19/03/2024"});
  sync_cells({"03/04/2024", "01/02/2024"});
  EXPECT_THAT(warnings_, HasSubstr("corrected instead, repeat the import with --type v=date-dmy"));
}

TEST_F(import_sync, an_unchanged_cell_that_gets_a_new_value_from_a_new_date_format_gets_a_warning) {
  begin_with({"03/20/2024", "03/04/2024", "05/06/2024"});
  EXPECT_THAT(sync_cells({"20/03/2024", "04/03/2024", "05/06/2024"}), HasSubstr("1 changed"));
  EXPECT_THAT(warnings_, HasSubstr(R"("05/06/2024" counts as corrected)"));
}

TEST_F(import_sync, a_list_keeps_its_separator) {
  types_ = {{"v", column_type::list}};
  begin_with({"a,b", "c"});
  EXPECT_THAT(sync_cells({"a,b", "c;d"}), HasSubstr("1 changed, 1 unchanged"));
}

TEST_F(import_sync, a_file_that_contradicts_the_stored_number_or_date_format_needs_a_type_option) {
  for (const auto& [same, before, after, option] :
       std::vector<std::array<std::string, 4>>{{"04/03/2024", "13/03/2024", "03/13/2024", "v=date-mdy"},
                                               {"1.250", "2.5", "2,5", "v=decimal-comma"},
                                               {"1.250", "1.000,5", "2.5", "v=number"}}) {
    types_.clear();
    begin_with({same, before});
    EXPECT_THAT(sync_cells({same, after}), HasSubstr("add --type " + option));
    types_ = {parse_type_option(option).value()};
    EXPECT_THAT(sync_cells({same, after}), testing::ContainsRegex("[12] changed"));
  }
  keys_.clear();
  types_ = {{"v", column_type::date}};
  const std::string first = "{\"id\":1,\"v\":\"04/03/2024\"}\n";
  sync(first + R"({"id":2,"v":"13/03/2024"})");
  EXPECT_THAT(sync(first + R"({"id":2,"v":"03/13/2024"})"), HasSubstr("contradicts"));
}

TEST_F(import_sync, a_file_that_matches_the_stored_values_in_two_conflicting_formats_is_refused) {
  // Nothing tells which of the rows has stayed the same, so either reading could change an unchanged one.
  struct respelling {
    std::vector<std::string> before, after;
    std::string option;
  };
  for (const auto& [before, after, option] : std::vector<respelling>{
           {{"03/19/2024", "", "03/20/2024"}, {"03/19/2024", "", "20/03/2024"}, "v=text"},
           {{"19/03/2024", "", "20/03/2024"}, {"19/03/2024", "", "03/20/2024"}, "v=text"},
           {{"03/19/2024", "03/20/2024", "03/21/2024"}, {"03/19/2024", "20/03/2024", "21/03/2024"}, "v=text"},
           {{"1,5", "2,5"}, {"1,5", "2.5"}, "v=text"},
           {{"1.5", "2.5", "3.5"}, {"1.5", "2,5", "3,5"}, "v=text"},
           {{"03/04/2024", "05/06/2024", "01/13/2024"},
            {"03/04/2024", "06/05/2024", "14/01/2024"},
            "v=date-dmy"}}) {
    SCOPED_TRACE(after.back());
    types_.clear();
    begin_with(before);
    const auto stored = keys_;
    EXPECT_THAT(sync_cells(after),
                testing::AllOf(HasSubstr("contradict"), HasSubstr("add --type " + option)));
    EXPECT_TRUE(keys_ == stored);
    types_ = {parse_type_option(option).value()};
    EXPECT_THAT(sync_cells(after), testing::ContainsRegex("[23] changed"));
  }
}

TEST_F(import_sync, one_date_whose_day_and_month_were_swapped_is_a_change) {
  begin_with({"03/04/2024", "05/06/2024", "07/08/2024", "01/13/2024"});
  EXPECT_THAT(sync_cells({"03/04/2024", "05/06/2024", "08/07/2024", "01/13/2024"}),
              HasSubstr("1 changed, 3 unchanged"));
}

TEST_F(import_sync, records_that_lose_their_fields_count_against_the_deletion_limit) {
  const std::string customers = "id,name\n1,a\n2,b\n3,c\n4,d\n";
  EXPECT_THAT(sync(customers, 3), HasSubstr("4 of 4 stored objects"));
  EXPECT_THAT(sync("id,v\n1,\n2,\n3,\n4,dd\n"), HasSubstr("--max-deletes 3"));
  EXPECT_THAT(sync("id,name\n1,a\n2,b\n"), HasSubstr("--max-deletes 4"));
  EXPECT_THAT(sync(customers, 100), HasSubstr("4 changed, 0 unchanged, 0 deleted"));
  EXPECT_THAT(sync("id,name\n1,a\n2,b\n3,\n4,\n"), HasSubstr("2 changed"));
}

TEST_F(import_sync, a_sync_deletes_at_most_half_of_the_keys_unless_a_limit_is_given) {
  EXPECT_THAT(sync("id,v\n1,aa\n5,x\n6,x\n7,x\n"), HasSubstr("--max-deletes 3"));
  EXPECT_THAT(sync(first_three_, 0), HasSubstr("more than 0"));
  EXPECT_THAT(sync("id,v\n1,aa\n2,bb\n"), HasSubstr("2 deleted"));
  EXPECT_THAT(sync("id,v\n5,x\n", 100), HasSubstr("1 new, 0 changed, 0 unchanged, 2 deleted"));
}

} // namespace
} // namespace troupe::importer::import_sync_tests
