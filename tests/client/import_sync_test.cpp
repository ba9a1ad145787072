// A sync against a map. tests/process/test_import_sync.py has nodes.

#include "formats/import/summary.hpp"
#include "tests/client/import_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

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
    const options given{.prefix = "p/", .extension = ".csv"};
    prefix_sync run{
        {[this](const auto& range) { return scan(range); }, [this](const auto& what) { return apply(what); }},
        given,
        max_deletes};
    EXPECT_TRUE(run.begin());
    before_reading_();
    const auto read = read_text(file, given);
    if (!read.refusal.empty()) return read.refusal;
    // The files are so short that these are all items.
    for (const auto& one : read.checked.first_items)
      run.add(one);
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

  const std::string first_three_ = "id,v\n1,aa\n2,bb\n3,cc\n";
  std::map<std::string, key_value> keys_;
  std::uint64_t revision_ = 0;
  std::function<void()> before_reading_ = [] {};
  std::function<void()> before_deleting_ = [] {};
  std::optional<std::string> second_reading_;
};

TEST_F(import_sync, keeps_what_is_written_meanwhile) {
  before_reading_ = [this] { put("p/2"); };
  before_deleting_ = [this] { put("p/3"); };
  EXPECT_THAT(sync("id,v\n1,aa\n"), HasSubstr("1 unchanged, 1 deleted; 2 written meanwhile"));
  using testing::Key;
  EXPECT_THAT(keys_, ElementsAre(Key("p"), Key("p/1"), Key("p/2"), Key("p/3"), Key("p0")));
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
                                          {"id,v\n1,aa\n2,\"bb\n3,cc\"\n4,dd\n", "quotation marks join"},
                                          {"1,aa\n\nid,v\n2,bb\n3,cc\n4,dd\n", "above the header"}})
    EXPECT_THAT(sync(file, 100), HasSubstr(why)) << file;
  for (const auto* changed : {"id,v\n1,aa\n", "id,v\n1,x\n"}) {
    second_reading_ = changed;
    EXPECT_THAT(sync(first_three_), HasSubstr("has changed"));
  }
  EXPECT_TRUE(keys_ == before);
}

TEST_F(import_sync, a_last_line_without_a_break_is_known_or_confirmed) {
  EXPECT_THAT(sync("id,v\n1,aa\n2,bb\n3,cc"), HasSubstr("1 deleted"));
  EXPECT_THAT(sync("id,v\n1,aa\n2,b", 1), HasSubstr("1 deleted"));
}

TEST_F(import_sync, deletes_half_unless_told_otherwise) {
  EXPECT_THAT(sync("id,v\n1,aa\n5,x\n6,x\n7,x\n"), HasSubstr("--max-deletes 3"));
  EXPECT_THAT(sync(first_three_, 0), HasSubstr("more than 0"));
  EXPECT_THAT(sync("id,v\n1,aa\n2,bb\n"), HasSubstr("2 deleted"));
  EXPECT_THAT(sync("id,v\n5,x\n", 100), HasSubstr("1 new, 0 changed, 0 unchanged, 2 deleted"));
}

} // namespace
} // namespace troupe::importer::import_sync_tests
