// An import takes the reading of a table that loses nothing, and stops where two readings are plausible.

#include "tests/formats/import_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::importer::import_layout_tests {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

read_input read_csv(const std::string& text, const options& given = {}) {
  return read_text(text, given, "table.csv");
}

/// Each case has a table, and what its refusal says.
void expect_refusals(const std::vector<std::pair<std::string, std::string>>& cases) {
  for (const auto& [table, advice] : cases)
    EXPECT_THAT(read_csv(table).refusal, HasSubstr(advice)) << table;
}

TEST(import_layout, groups_of_rows_with_empty_rows_between_them_are_one_table) {
  for (const auto* table : {"item,owner,cost\nChairs,Ann,\nTables,Bob,\n\nLights,Cy,tbd\nSound,Di,400\n",
                            "item,cost\nChairs,TBD\nTables,?\n,\nLights,tbd\nSound,400\n",
                            "item,cost\nChairs,5\nTables,6\n\nLights,free\nSound,400\n",
                            "item,cost\nChairs,5\n\nGarden,\nTables,6\n\nSound,\n"}) {
    const auto read = read_csv(table);
    EXPECT_THAT(read.records, SizeIs(4)) << table << read.refusal;
    EXPECT_EQ(read.about.header_line, 1U);
  }
}

TEST(import_layout, a_second_table_above_or_below_stops_the_import) {
  const std::string wide = "id,name,price\n1,Lamp,5\n2,Desk,6\n3,Sofa,7\n";
  expect_refusals({{"land,sum\nNO,5\n\n" + wide, "--header-line 4"},
                   {"name,city\nAda,Paris\n\n" + wide, "--header-line 4"},
                   {"name,size,w\nAda,small,x\n\nBob,large,y\nCy,5,z\n", "--header-line 1"},
                   {"Account,12345\nOwner,Ann\n\n" + wide, "--header-line 4"},
                   {"1,aa\n\nid,v\n2,bb\n", "--header-line 3"},
                   {wide + "\nland,sum\nNO,5\n", "--header-line 6"},
                   {wide + "\nTotals\nland,sum,n,m\nNO,5,6,7\n", "--header-line 7"}});
  EXPECT_THAT(read_csv("land,sum\nNO,5\n\n" + wide, {.header_line = 4}).records, SizeIs(3));
}

TEST(import_layout, notes_below_a_table_are_no_records) {
  const std::string table = "town,mm\nOslo,763\nNew York,1200\n";
  for (const auto* notes :
       {"\nSource: the weather service\n", "Source: SSB, 2024, table 3", ",\n* not final,\n",
        "\nAll figures are provisional, and may change.\n", "\nNotes\nRounded\n", "(2 rows)\n"}) {
    const auto read = read_csv(table + notes);
    EXPECT_THAT(read.records, SizeIs(2)) << notes << read.refusal;
    EXPECT_THAT(read.warnings, HasSubstr("the notes from line"));
  }
  for (const auto* record : {"Bergen,\n", "\nBergen,\n", "Rio de Janeiro,\n", "* Bergen,2250\n", "Notes,\n",
                             ",\nSanta Cruz de la Sierra,\n", "Note: ,call back\n"})
    EXPECT_THAT(read_csv(table + record).records, SizeIs(3)) << record;
  EXPECT_THAT(read_csv(table + "\nSt. Anton a. A.,\n", {.types = {{"town", column_type::text}}}).records,
              SizeIs(3));
  EXPECT_THAT(read_csv(table + "\nSource: SSB\nRome,800\n").records, SizeIs(4));
}

TEST(import_layout, a_title_is_dropped_although_it_has_the_delimiter) {
  for (const auto* title :
       {"Rainfall in Oslo, Norway\n", "Rainfall in Oslo, Norway, 2024\n", "Rainfall, by year\n\n"})
    EXPECT_THAT(read_csv(title + std::string{"year,mm\n2020,763\n"}).records,
                ElementsAre(R"(1 {"year":2020,"mm":763})"))
        << title;
  EXPECT_THAT(read_csv("first name, last name\nAda,Lee\n").records, SizeIs(1));
  EXPECT_THAT(read_csv("People,,\nname,city,land\nAda,Paris,France\n").records, SizeIs(1));
}

TEST(import_layout, a_row_that_may_be_a_title_a_header_or_a_record_stops_the_import) {
  expect_refusals({{"AB-1001,Lamp\nAB-1002,Desk\nCD-2001,Sofa\n", "--columns"},
                   {"Ada,a@example.com\nBob,b@example.com\n", "--columns"},
                   {"Ada,Paris\nBob,Paris\n", "--columns"},
                   {"town,rain\nname,mm\nOslo,763\n", "--header-rows 2"},
                   {"day,heat,rain\n,°C,mm\n2024-03-19,5,6\n", "--header-rows 2"},
                   {",Details,\nid,name,n\n1,a,5\n", "--header-rows 2"},
                   {"People in Oslo, Norway\nname,job\nAda,cook\n", "--header-line 2"},
                   {"name\nSmith, Ada\nJones, Bob\nMiller, Cy\n", "--delimiter tab"},
                   {"Staff list, March\nname,city\nAnn,Oslo\nBob,Rome\n", "--header-line 2"},
                   {"id,Tea?,Milk?,Age\n,Response,Response,Response\n7,often,never,old\n", "--header-rows 2"},
                   {"Sales report,Q1,draft\n\nname,city,land\nAda,Paris,France\n", "--header-line 3"}});
  EXPECT_THAT(read_csv("col1,col2\nval1,val2\n").records, SizeIs(1));
  EXPECT_THAT(read_csv("sku,price\nA-1,ask\nA-2,5\n").records, SizeIs(2));
}

TEST(import_layout, a_bar_divides_the_cells_although_each_row_has_a_comma) {
  const std::string rows = "C01|A|LEE, ANN|OSLO|400\nC02|B|KIM, BO|ROME|500\n";
  EXPECT_THAT(read_csv(rows).refusal, HasSubstr("--columns"));
  EXPECT_THAT(read_csv(rows, {.columns = {"id", "kind", "name", "town", "sum"}}).records,
              ElementsAre(HasSubstr(R"("name":"LEE, ANN")"), HasSubstr(R"("sum":500)")));
}

TEST(import_layout, quotation_marks_that_swallow_rows_are_text_in_tsv_and_refused_in_csv) {
  EXPECT_THAT(read_text("id\tv\n1\t\"Big Al\n2\tx\n3\tSingle 12\"\n4\ty\n").records,
              ElementsAre(HasSubstr(R"("\"Big Al")"), HasSubstr("2 {"), HasSubstr(R"("Single 12\"")"),
                          HasSubstr("4 {")));
  const std::string table = "id,v,w\n1,\"said hi,a\n2,x,b\n3,height 5\",c\n4,y,d\n";
  EXPECT_THAT(read_csv(table).refusal,
              AllOf(HasSubstr("line 2"), HasSubstr("line 4"), HasSubstr("--type v=text")));
  EXPECT_THAT(read_csv(table, {.types = {{"v", column_type::text}}}).records, SizeIs(2));
  EXPECT_THAT(read_csv("id,v\n1,\"Dear Ada,\nhello\"\n2,\"Elm Road\nOslo, Norway\"\n").records, SizeIs(2));
}

TEST(import_layout, a_file_that_is_cut_in_its_last_row_is_refused) {
  expect_refusals({{"id,name,price\n1,Lamp,5\n2,De", "line 3 lacks cells"}});
  EXPECT_THAT(read_csv("id,name,price\n1,Lamp\n2,Desk").records, SizeIs(2));
}

TEST(import_layout, the_backslashes_of_mysql_escape_quotation_marks) {
  const std::string rows = R"(1,"say \"hi\", ok","C:\\x"
2,"12\"",\N
)";
  EXPECT_THAT(read_csv("id,v,w\n" + rows).records,
              ElementsAre(R"(1 {"id":1,"v":"say \"hi\", ok","w":"C:\\x"})", R"(2 {"id":2,"v":"12\""})"));
  std::string late = "id,v,w\n";
  for (int i = 3; i < 300; ++i)
    late += std::to_string(i) + ",x,y\n";
  EXPECT_THAT(read_csv(late + rows).records, SizeIs(299));
  EXPECT_THAT(read_csv("id,v\n1,\"C:\\dir\\\"\n").records, ElementsAre(R"(1 {"id":1,"v":"C:\\dir\\"})"));
}

} // namespace
} // namespace troupe::importer::import_layout_tests
