// Points, keys and headers of several rows: what an import suggests, and what these options do.

#include "formats/import/summary.hpp"
#include "tests/formats/import_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::importer::import_suggestions_tests {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string hints_for(const std::string& file) {
  const auto read = read_text(file);
  return read.refusal + suggestions_text(read.checked);
}

TEST(import_points, a_point_is_read_from_one_cell_in_common_notations) {
  const options given{.types = {{"at", column_type::point}}};
  const auto read = [&](const std::string& cell) { return read_text("id\tat\n1\t" + cell + "\n", given); };
  for (const std::string cell : {"52.52,-13.405", "(52.52, -13.405)", "52,52; -13,405", "52,52 -13,405",
                                 "52.52° N, 13.405° W", "POINT (-13.405 52.52)"}) {
    EXPECT_THAT(read(cell).records, ElementsAre(R"(1 {"id":1,"at":{"lat":52.52,"lng":-13.405}})")) << cell;
    EXPECT_THAT(hints_for("id\tat\n1\t" + cell + "\n"), HasSubstr("--type at=point")) << cell;
  }
  for (const auto* cell : {"91,0", "0,181", "1,2,3", "52.5", "Berlin", "13.4E,52.5N", "-5S,3"})
    EXPECT_THAT(read(cell).refusal, HasSubstr("line 2")) << cell;
  EXPECT_THAT(read_text(R"([{"at":[13.4,52.5]}])", given).refusal, HasSubstr("type point"));
  EXPECT_THAT(read_text(R"([{"at":{"lat":1,"lon":2}}])", given).records,
              ElementsAre(R"(1 {"at":{"lat":1,"lon":2}})"));
}

TEST(import_points, a_point_is_built_from_latitude_and_longitude_columns) {
  const options given{.points = {{"at", "lat", "lng"}}};
  EXPECT_THAT(
      read_text("id;Lat;Lng\n1;52,52;13,4\n2;;NA\n", given).records,
      ElementsAre(R"(1 {"id":1,"Lat":52.52,"Lng":13.4,"at":{"lat":52.52,"lng":13.4}})", R"(2 {"id":2})"));
  EXPECT_THAT(read_text(R"([{"p":{"y":"1.5","x":2}},{}])", {.points = {{"at", "p.y", "p.x"}}}).records,
              ElementsAre(R"(1 {"p":{"y":"1.5","x":2},"at":{"lat":1.5,"lng":2}})", "2 {}"));
  EXPECT_THAT(read_text("lat,lng\n1,2\n3,\n", given).refusal, HasSubstr("line 3"));
  EXPECT_THAT(read_text("lat,lon\n1,2\n", given).refusal, HasSubstr("no column is named"));
  EXPECT_THAT(read_text("lat,lng,at\n1,2,3\n", given).refusal, HasSubstr("exists already"));
  EXPECT_THAT(hints_for("at,stop_lat,stop_lon\nx,1.5,2.5\n"), HasSubstr("--point at_2=stop_lat,stop_lon"));
  EXPECT_EQ(hints_for("lat,long,sizes\n100.5,2.5,\"3,7\"\n"), "");
}

TEST(import_suggestions, a_unique_column_is_offered_but_not_chosen) {
  const std::string shows = "title,kind_id,show_id,rating,note\nA,1,s1,7.5,x\nB,1,s2,8.5,\n";
  EXPECT_THAT(read_text(shows).checked.unique_fields, ElementsAre("show_id", "title"));
  EXPECT_FALSE(read_text(shows).about.key_field);
  EXPECT_THAT(hints_for(shows), HasSubstr("--key-field show_id"));
  EXPECT_THAT(hints_for("id,sku\n1,a\n1,b\n"), HasSubstr("--key-field sku"));
}

TEST(import_suggestions, lists_and_amounts_in_one_currency_are_offered_their_types) {
  EXPECT_THAT(hints_for("id,tags,price\n1,red|blue,$5.50\n2,red,$7\n"),
              testing::AllOf(HasSubstr("--type tags=list"), HasSubstr("--type price=number")));
  EXPECT_THAT(hints_for("id;tags;price\n1;red, blue;5 EUR\n2;red;7 EUR\n3;blue, red, tan;\n"),
              testing::AllOf(HasSubstr("--type tags=list"), HasSubstr("--type price=number")));
  EXPECT_EQ(hints_for("id;at;price;share\n1;Oslo, Norway;$5;5%\n2;Bergen, Norway;£7;6%\n"), "");
}

TEST(import_suggestions, header_rows_are_joined_whichever_is_detected) {
  for (const std::string header : {",Price,\nid,net,gross\n", "id,Price,\n,net,gross\n",
                                   "Our list,,\nid,Price,\n,net,gross\n", "id,Price,Price\nid,net,gross\n"}) {
    EXPECT_THAT(read_text(header + "1,2,3\n", {.header_rows = 2}).records,
                ElementsAre(R"(1 {"id":1,"Price net":2,"Price gross":3})"))
        << header;
    EXPECT_THAT(read_text(header + "1,2,3\n", {.row_numbers = true}).refusal, HasSubstr("--header-rows 2"))
        << header;
  }
  EXPECT_THAT(read_text("a,b\n", {.header_rows = 2}).refusal, HasSubstr("fewer than 2 rows"));
}

} // namespace
} // namespace troupe::importer::import_suggestions_tests
