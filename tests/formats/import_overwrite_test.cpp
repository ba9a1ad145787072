// What an import does about the records that are stored already, which are in a map here.

#include "formats/import/overwrite_check.hpp"
#include "formats/json/dump_line.hpp"
#include "tests/formats/import_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::importer::import_overwrite_tests {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class import_overwrites : public testing::Test {
protected:
  void put(const std::string& key, const std::string& value, media_type type = media_type::json) {
    keys_[key] = {key, blob{value}, type, {}, {}};
  }
  std::string at(const std::string& key) const { return std::string{keys_.at(key).value.view()}; }

  query_result scan(const range_query& range) {
    query_result page;
    for (auto at = keys_.lower_bound(range.start); at != keys_.end() && at->first < range.end && !page.more;
         ++at) {
      page.more = page.items.size() == range.limit;
      if (page.more) break;
      if (at->first == with_ttl_) page.ends.push_back({static_cast<std::uint32_t>(page.items.size()), 5, {}});
      if (range.vectors) page.vectors.push_back({blob{at->first == with_vector_ ? "v" : ""}, false, true});
      page.items.push_back(at->second);
    }
    read_items_ += page.items.size();
    return page;
  }

  /// Stores a file of at most five records under p/, or returns its refusal.
  std::string import(const std::string& file, options given = {}) {
    given.prefix = "p/";
    given.parse_dump_line = [](std::string_view line) {
      return net::read_dump_line(line).value().operations;
    };
    overwrite_check check{[this](const range_query& range) { return scan(range); }, rights_, given};
    EXPECT_TRUE(check.begin());
    const auto read = read_text(file, given);
    if (!read.refusal.empty()) return read.refusal;
    for (const auto& one : read.checked.first_items)
      if (const auto added = check.add(one, read.about); !added) return added.error().detail;
    if (const auto harmless = check.finish(read.about, read.checked); !harmless)
      return harmless.error().detail;
    for (const auto& one : read.checked.first_items)
      put(one.key(), std::string{one.put()->value.view()}, one.put()->type);
    return "";
  }

  const options replace_{.existing = existing_records::replace};
  const options merge_{.existing = existing_records::merge};
  user_rights rights_;
  std::map<std::string, key_value> keys_;
  std::string with_ttl_;
  std::string with_vector_;
  std::size_t read_items_ = 0;
};

TEST_F(import_overwrites, row_numbers_overwrite_only_the_same_records) {
  const std::string january = "n,day,sum\n1,mon,5\n2,tue,6\n";
  ASSERT_EQ(import(january), "");
  EXPECT_EQ(import(january + "3,wed,7\n"), "");
  const std::string february = "n,day,sum\n1,mon,5\n2,fri,9\n";
  EXPECT_THAT(import(february), AllOf(HasSubstr("line 3"), HasSubstr("p/2"), HasSubstr("--replace")));
  EXPECT_THAT(import("id,n,day,sum\n1,1,sat,2\n"), HasSubstr("seems to be a row number"));
  EXPECT_THAT(import(february, merge_), HasSubstr("--key-field"));
  EXPECT_EQ(import(february, replace_), "");
}

TEST_F(import_overwrites, a_record_is_updated_unless_it_would_lose_a_field_that_the_file_lacks) {
  ASSERT_EQ(import("id,title,price\na,Lamp,5\nb,Desk,6\n"), "");
  EXPECT_EQ(import("id,price,title,stock\na,7,,3\n"), "");
  EXPECT_THAT(import("id,price\nc,1\nb,8\n"), AllOf(HasSubstr("line 3"), HasSubstr("\"title\""),
                                                    HasSubstr("--merge"), HasSubstr("--replace")));
  EXPECT_EQ(import("id,price\nb,8\n", merge_), "");
  put("p/n", R"({"id":"n","size":{"w":1,"h":2},"note":null})");
  EXPECT_THAT(import(R"([{"id":"n","size":{"w":3}}])"), HasSubstr("\"size.h\""));
  EXPECT_THAT(import("id,size.w\nn,3\n", merge_), HasSubstr("cannot be merged"));
  EXPECT_EQ(import(R"([{"id":"n","size":{"w":3,"h":4}}])"), "");
  put("p/t", "a letter", media_type::text);
  for (const auto& given : {options{}, merge_})
    EXPECT_THAT(import("id,price\nt,1\n", given), HasSubstr("no JSON object"));
  EXPECT_THAT(import(R"({"key":"t","value":1})"), HasSubstr("another value"));
  EXPECT_EQ(import(R"({"key":"t","value":"a letter"})"), "");
}

TEST_F(import_overwrites, a_user_who_may_only_write_has_to_ask_for_replacing) {
  rights_ = {"ada", key_ranges{{"p/a"}}};
  EXPECT_EQ(import("id,v\na,1\n"), "");
  EXPECT_THAT(import("id,v\na,1\nb,1\n"), AllOf(HasSubstr("may not read \"p/b\""), HasSubstr("--replace")));
  EXPECT_EQ(import("id,v\nb,1\n", replace_), "");
}

TEST_F(import_overwrites, a_later_file_gets_the_key_column_and_the_types_of_the_stored_records) {
  ASSERT_EQ(
      import("sku,zip,tags,price\nA-1,01067,red;blue,$5.50\n",
             {.key_field = "sku", .types = {{"tags", column_type::list}, {"price", column_type::number}}}),
      "");
  ASSERT_EQ(import("sku,zip,tags,price\nA-2,80331,green;red,7\n"), "");
  EXPECT_EQ(at("p/A-2"), R"({"sku":"A-2","zip":"80331","tags":["green","red"],"price":7})");
  EXPECT_THAT(import("code,zip\nA-2,1\n"), AllOf(HasSubstr("keys in \"sku\""), HasSubstr("--key-field")));
}

TEST_F(import_overwrites, stored_numbers_do_not_change_the_codes_amounts_and_versions_of_a_later_file) {
  ASSERT_EQ(import("id,zip,fee,v\na,10115,5,3.9\n"), "");
  ASSERT_EQ(import("id,zip,fee,v\nb,01067,¥500,3.1\nc,+1555,¥7,3.10\n"), "");
  EXPECT_EQ(at("p/b"), R"({"id":"b","zip":"01067","fee":"¥500","v":"3.1"})");
}

TEST_F(import_overwrites, ttls_vectors_and_places_are_lost_only_on_request) {
  ASSERT_EQ(import("id,lat,lng\na,52,13\n", {.points = {{"spot", "lat", "lng"}}}), "");
  EXPECT_THAT(import("id,lat,lng\na,48,11\n", merge_), HasSubstr("--point spot=lat,lng"));
  ASSERT_EQ(import("id,v,w\nb,1,x\nc,1,y\n"), "");
  EXPECT_THAT(import("id,v,w\nb,1\n"), HasSubstr("would erase the field \"w\""));
  with_ttl_ = "p/b";
  EXPECT_THAT(import("id,v,w\nb,1,x\n"), AllOf(HasSubstr("TTL"), HasSubstr("--merge")));
  with_vector_ = "p/c";
  EXPECT_EQ(import("id,v,w\nc,1,y\n"), "");
  for (const auto& given : {options{}, replace_})
    EXPECT_THAT(import("id,v,w\nc,2,y\n", given), HasSubstr("--keep-vector"));
  EXPECT_EQ(import("id,v,w\nc,2,y\n", {.vector = former_vector::keep}), "");
}

TEST_F(import_overwrites, a_small_file_reads_little_of_a_large_prefix) {
  for (int i = 10'000; i < 30'000; ++i)
    put("p/" + std::to_string(i), R"({"v":1,"w":2})");
  EXPECT_THAT(import("id,v\n10001,1\n20000,1\n29999,1\n"), HasSubstr("3 stored values"));
  EXPECT_LT(read_items_, 1'100U);
}

TEST_F(import_overwrites, an_export_of_the_console_that_a_spreadsheet_has_saved_is_read_as_its_records) {
  ASSERT_EQ(import("troupe_key;size.w;a\\.b;tags;code;price\np/a;3;TRUE;[1,2];'12;9,99\n"), "");
  EXPECT_EQ(at("p/a"), R"({"size":{"w":3},"a.b":true,"tags":[1,2],"code":"12","price":9.99})");
  EXPECT_THAT(import("troupe_key,size.w\np/a,4\n"), HasSubstr("--merge"));
}

} // namespace
} // namespace troupe::importer::import_overwrite_tests
