// Tables, JSON and directories as people have them.

#include "tests/formats/import_fixture.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace troupe::importer::import_formats_tests {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using texts = std::vector<std::string>;

options typed(const std::string& option) {
  return {.types = {parse_type_option(option).value()}};
}

/// Imports a table whose column v has these cells.
read_input read_column(const texts& cells, const options& given = {}) {
  std::string table = "v,w\n";
  for (const auto& cell : cells)
    table += "\"" + cell + "\",x\n";
  auto with_header = given;
  with_header.header_line = 1;
  return read_text(table, with_header);
}

/// Returns the imported values of column v, each followed by a bar, or the refusal.
std::string values_of(const texts& cells, const options& given = {}) {
  const auto read = read_column(cells, given);
  std::string values;
  for (const auto& record : read.records) {
    const auto begin = record.find("\"v\":");
    if (begin != std::string::npos) values += record.substr(begin + 4, record.rfind(",\"w\"") - begin - 4);
    values += '|';
  }
  return values + read.refusal;
}

TEST(import_types, numbers_with_signs_grouping_and_decimal_commas_become_json_numbers) {
  EXPECT_EQ(values_of({"1", "-2.50", "+3", ".5", "1.2E+03", "\u22124"}), "1|-2.50|3|0.5|1.2e03|-4|");
  EXPECT_EQ(values_of({"1,234", "1,234,567.5", "12,34,567", "1'234"}), "1234|1234567.5|1234567|1234|");
  EXPECT_EQ(values_of({"1,234", "7,5", "1.234", "1\u00A0234,5"}), "1.234|7.5|1234|1234.5|");
  EXPECT_EQ(values_of({"1.234", "5"}), "1.234|5|");
  EXPECT_EQ(values_of({"18446744073709551615", "-9223372036854775808", "9007199254740993"}),
            "18446744073709551615|-9223372036854775808|9007199254740993|");
}

TEST(import_types, codes_keep_their_whole_column_as_text) {
  for (const std::string code : {"007", "18446744073709551616", "-9223372036854775809", "+15550100123"}) {
    EXPECT_EQ(values_of({"12", code}), "\"12\"|\"" + code + "\"|");
    EXPECT_THAT(read_column({"12", code}).warnings, HasSubstr("in line 3"));
  }
  EXPECT_EQ(values_of({"192.168.100.200", "10.100.100.100"}), R"("192.168.100.200"|"10.100.100.100"|)");
  EXPECT_EQ(values_of({"1.2.10", "2024.1.5", "1e999"}), R"("1.2.10"|"2024.1.5"|"1e999"|)");
  EXPECT_EQ(values_of({"007", "12"}, typed("v=number")), "7|12|");
}

TEST(import_types, units_are_dropped_only_on_request) {
  EXPECT_EQ(values_of({"$5", "$1,200.50"}), R"("$5"|"$1,200.50"|)");
  EXPECT_THAT(read_column({"12%"}).warnings, HasSubstr("--type v=number"));
  EXPECT_EQ(values_of({"5 \u20AC", "1.200,50 \u20AC"}, typed("v=number")), "5|1200.50|");
}

TEST(import_types, a_column_becomes_boolean_only_if_its_cells_are_unambiguous) {
  EXPECT_EQ(values_of({"TRUE", "false", "Yes", "no", "WAHR"}), "true|false|true|false|true|");
  EXPECT_EQ(values_of({"yes", "no", "maybe"}), R"("yes"|"no"|"maybe"|)");
  EXPECT_EQ(values_of({"NO", "NA"}), R"("NO"|"NA"|)");
  EXPECT_EQ(values_of({"1", "0", "t"}, typed("V=boolean")), "true|false|true|");
}

TEST(import_types, dates_and_times_in_common_formats_become_iso_8601) {
  for (const auto* day : {"2024-03-19", "2024/3/19", "19.03.2024", "19/03/2024", "3/19/2024", "19 Mar 2024",
                          "19-MAR-2024", "March 19th, 2024", "Tue, 19 Mar 2024"})
    EXPECT_EQ(values_of({day}), "\"2024-03-19\"|") << day;
  for (const auto* time : {"2024-03-19 21:30", "2024-03-19T21:30:00Z", "3/19/2024 9:30:00 PM",
                           "2024-03-20 03:00:00+05:30", "2024-03-19 20:30:00-01", "2024-03-19 21:30 UTC"})
    EXPECT_EQ(values_of({time}), "\"2024-03-19T21:30:00Z\"|") << time;
  EXPECT_EQ(values_of({"03/04/2024", "04/13/2024"}), R"("2024-03-04"|"2024-04-13"|)");
  EXPECT_EQ(values_of({"03.04.2024"}), R"("2024-04-03"|)");
  EXPECT_EQ(values_of({"2024-03-19 12:00 AM", "2024-03-19 00:00:00.25"}),
            R"("2024-03-19T00:00:00.00Z"|"2024-03-19T00:00:00.25Z"|)");
  EXPECT_EQ(values_of({"2023-02-29"}), R"("2023-02-29"|)");
}

TEST(import_types, ambiguous_numbers_and_dates_are_refused_until_a_type_is_given) {
  for (const auto& cells : {texts{"1,234", "12"}, texts{"1.5", "2,5", "1.234"}, texts{"03/04/2024"},
                            texts{"13/04/2024", "04/13/2024", "03/04/2024"}, texts{"13/04/24"}})
    EXPECT_THAT(values_of(cells), AllOf(HasSubstr("--type v="), HasSubstr("line 2"))) << cells.front();
  EXPECT_THAT(read_text("a;b\nx;1.234\n").refusal, HasSubstr("--type b=decimal-comma"));
  EXPECT_THAT(read_text("a\tb\nx\t1.234\n").warnings, HasSubstr("--type b=decimal-comma"));
  EXPECT_THAT(read_text("a,it's due\nx,3/4/2024\n").refusal, HasSubstr(R"(--type 'it'\''s due=date-dmy')"));
  EXPECT_EQ(values_of({"1,234"}, typed("v=number")), "1234|");
  EXPECT_EQ(values_of({"1,234"}, typed("v=decimal-comma")), "1.234|");
  EXPECT_EQ(values_of({"1,234"}, typed("*=text")), "\"1,234\"|");
  EXPECT_EQ(values_of({"03/04/2024", "3/4/99"}, typed("v=date-dmy")), R"("2024-04-03"|"1999-04-03"|)");
  EXPECT_EQ(values_of({"03/04/2024"}, typed("v=date-mdy")), R"("2024-03-04"|)");
  EXPECT_THAT(values_of({"1", "one"}, typed("v=number")), HasSubstr("line 3, column \"v\": \"one\""));
  EXPECT_THAT(values_of({"1"}, typed("u=number")), HasSubstr("no column is named \"u\"; there are \"v\""));
}

TEST(import_types, a_typing_mistake_does_not_decide_the_decimal_mark) {
  EXPECT_THAT(values_of({"1,234", "2,500", "12,000", "1,000", "12,34"}),
              AllOf(HasSubstr("\"12,34\" in line 6"), HasSubstr("--type v=number")));
  EXPECT_THAT(values_of({"1.234", "2.500", "12,34"}), HasSubstr("\"12,34\" in line 4"));
  EXPECT_THAT(read_text("v;w\n1.234;x\n2.500;x\n12.34;x\n").refusal, HasSubstr("\"12.34\" in line 4"));
  EXPECT_EQ(values_of({"1.234", "2.345", "3.5"}), "1.234|2.345|3.5|");
  EXPECT_EQ(values_of({"1,234", "2,500", "3.5"}), "1234|2500|3.5|");
  EXPECT_EQ(values_of({"1.234", "2.500", "1.000,5"}), "1234|2500|1000.5|");
  for (const auto* table : {"v;w\n1,234;x\n2,345;x\n3,5;x\n", "v\tw\n1,234\t1,5\n2,345\t2\n3,5\t3\n"})
    EXPECT_THAT(read_text(table).records, testing::Contains(HasSubstr(R"({"v":1.234,)"))) << table;
}

TEST(import_types, the_whole_file_decides_what_a_comma_means) {
  const auto first = [](const std::string& table) {
    const auto read = read_text(table);
    return read.records.empty() ? read.refusal : read.records.front();
  };
  const std::string sizes = "sizes,price\n\"3,7\",9.99\n5,1.50\n";
  EXPECT_EQ(first(sizes), R"(1 {"sizes":"3,7","price":9.99})");
  EXPECT_THAT(read_text(sizes).warnings, HasSubstr("--type sizes=list"));
  EXPECT_EQ(first("sizes\tprice\n3,7\t9.99\n"), R"(1 {"sizes":"3,7","price":9.99})");
  EXPECT_EQ(first("sizes,w\n\"3,7\",x\n\"4,8\",x\n\"1,2,3\",x\n"), R"(1 {"sizes":"3,7","w":"x"})");
  EXPECT_EQ(first("a,b\n\"15,224\",\"2,639,808\"\n"), R"(1 {"a":15224,"b":2639808})");
  EXPECT_EQ(first("a;b\n15.224;2.639.808\n"), R"(1 {"a":15224,"b":2639808})");
  EXPECT_EQ(first("price;version\n3,7;1.5\n"), R"(1 {"price":3.7,"version":1.5})");
  EXPECT_EQ(first("price,w\n\"3,7\",x\n"), R"(1 {"price":3.7,"w":"x"})");
  EXPECT_THAT(first("a,b\n\"3,7\",1.234\n"), HasSubstr("two ways"));
  EXPECT_EQ(first("sizes,price\n\"3,7\",$9.99\n"), R"(1 {"sizes":"3,7","price":"$9.99"})");
  EXPECT_EQ(first("rooms,price\n\"101,102\",9.99\n\"7,8,9\",1\n\"200,300\",2\n"),
            R"(1 {"rooms":"101,102","price":9.99})");
  EXPECT_THAT(first("rooms,price\n\"101,102\",9.99\n\"7,8\",1\n\"200,300\",2\n"),
              HasSubstr("--type rooms=list"));
}

TEST(import_types, the_list_type_splits_cells_at_separators_and_reads_bracketed_lists) {
  const auto list = typed("v=list");
  EXPECT_EQ(values_of({"red|blue", "a, b", " x | | y "}, list), R"(["red","blue"]|["a, b"]|["x","y"]|)");
  EXPECT_EQ(values_of({"red, blue", "", "3,7"}, list), R"(["red","blue"]||["3","7"]|)");
  EXPECT_EQ(values_of({"['a, b', 'it\\'s']", "[1, 2]", "[]"}, list), R"(["a, b","it's"]|[1,2]|[]|)");
  EXPECT_EQ(values_of({R"({vip,""late fee""})", "{}", "{{a,NULL},{b,c}}"}, list),
            R"(["vip","late fee"]|[]|["a","b","c"]|)");
  EXPECT_THAT(read_text(R"([{"v":"a;b"},{"v":["c"]}])", list).records,
              ElementsAre(R"(1 {"v":["a","b"]})", R"(2 {"v":["c"]})"));
}

TEST(import_tables, markdown_sql_and_prose_are_not_read_as_tables) {
  const std::string even = "Hello, world\nBye, now\n";
  const std::vector<std::pair<std::string, std::string>> cases{
      {"notes.md", even},
      {"notes.md", "[a, b](c)\n"},
      {"dump.SQL", even},
      {"input", "# Notes\n\n" + even},
      {"input", "Dear Ann, how are you?\nI am fine, thank you.\nSee you soon, Bob\n"},
      {"input", "-- dump, of today\nINSERT INTO t VALUES (a, b);\nINSERT INTO t VALUES (c, d);\n"},
      {"misnamed.csv", "CREATE TABLE t (a, b);\n"},
      {"input", "| a | b |\n|---|---|\n| x | y |\n"},
      {"notes.txt", "# Notes\n\nMilk, eggs, and bread.\nCall Ada.\nThen, rest.\nGood night.\n"},
      {"input", "Well, one, two, three.\nFour, five.\nSix, seven, eight.\nNine, ten.\n"},
  };
  for (const auto& [name, text] : cases)
    EXPECT_THAT(read_text(text, {}, name).refusal, HasSubstr("troupe put KEY --file")) << text;
  EXPECT_EQ(read_text(even, {.form = format::csv}, "notes.md").records.size(), 1U);
  EXPECT_EQ(read_text("name, no.\nAda, 1\nBob, 2\n").records.size(), 2U);
  EXPECT_EQ(read_text("set,query\na,b\nc,INSERT INTO t\n").records.size(), 2U);
}

TEST(import_tables, text_that_is_not_utf_8_is_refused_until_its_encoding_is_named) {
  const std::string western = "a,b\nCaf\351 5 \200,x\n";
  EXPECT_THAT(read_text(western).refusal, AllOf(HasSubstr("line 2, column 4"),
                                                HasSubstr("--encoding windows-1252 is what Excel writes")));
  EXPECT_THAT(read_text(western, {.encoding = "latin1"}).records, ElementsAre(HasSubstr("Café 5 €")));
  const std::string wide{"a\0,\0b\0\n\0x\0,\0y\0\n\0", 16};
  EXPECT_THAT(read_text(wide).refusal, HasSubstr("--encoding utf-16le"));
  EXPECT_THAT(read_text(wide, {.encoding = "utf-16le"}).records, ElementsAre(R"(1 {"a":"x","b":"y"})"));
}

TEST(import_types, codes_say_nothing_about_the_decimal_mark_of_quantities) {
  EXPECT_THAT(read_text("article,kg\n704.123.580,1.250\n").records,
              ElementsAre(R"(1 {"article":"704.123.580","kg":1.250})"));
  EXPECT_THAT(read_text("a\tkg\n704.123.580\t1.250\n102.334.001\t3\n").records,
              ElementsAre(R"(1 {"a":"704.123.580","kg":1.250})", R"(2 {"a":"102.334.001","kg":3})"));
  EXPECT_THAT(read_text("article;kg\n704.123.580;1.250\n").refusal, HasSubstr("--type kg=number"));
  EXPECT_THAT(read_text("article;kg;price\n704.123.580;1.250;12,50\n").records,
              ElementsAre(R"(1 {"article":"704.123.580","kg":1250,"price":12.50})"));
  EXPECT_THAT(read_text("kg,art\n1.250,704.123.580\n2.500,4.123.581\n").refusal,
              HasSubstr("--type kg=number"));
  EXPECT_THAT(read_text("pop;a\n1.234.567;x\n2.345.678;y\n").records,
              testing::Contains(HasSubstr(":1234567,")));
  EXPECT_THAT(read_text("version,n\n3.10,\"1,250\"\n").refusal, HasSubstr("--type n=number"));
}

TEST(import_types, versions_stay_text_and_prices_stay_numbers) {
  EXPECT_EQ(values_of({"3.1", "3.9", "3.10"}), R"("3.1"|"3.9"|"3.10"|)");
  EXPECT_EQ(values_of({"3.9", "3.10", "3.11"}), R"("3.9"|"3.10"|"3.11"|)");
  EXPECT_THAT(read_text("apiVersion,w\n1.20,x\n").records, ElementsAre(HasSubstr(R"("1.20")")));
  EXPECT_EQ(values_of({"3.10", "4.20", "12"}), "3.10|4.20|12|");
  EXPECT_EQ(values_of({"3.1", "3.10", "3.99"}), "3.1|3.10|3.99|");
  EXPECT_THAT(read_text("price,w\n3.1,x\n3.10,y\n").records, testing::Contains(HasSubstr(":3.10,")));
}

TEST(import_types, the_last_cell_of_a_long_column_can_decide_its_date_format) {
  texts cells(5'000, "03/04/2024");
  cells.emplace_back("04/13/2024");
  EXPECT_THAT(values_of(cells), testing::StartsWith("\"2024-03-04\"|"));
}

TEST(import_types, a_few_non_numeric_cells_in_a_number_column_get_a_warning) {
  const texts cells{"1", "2", "about 3", "", "N/A", "4"};
  EXPECT_EQ(values_of(cells), "1|2|\"about 3\"|||4|");
  EXPECT_THAT(read_column(cells).warnings,
              AllOf(HasSubstr("\"about 3\" in line 4"), HasSubstr("\"N/A\" in line 6")));
  EXPECT_EQ(values_of({"1917", "Up", "Heat"}), R"("1917"|"Up"|"Heat"|)");
}

TEST(import_tables, finds_the_header) {
  const std::string table = "id,name,n\n1,a,5\n2,b,6\n";
  for (const std::string above :
       {"", "Films\n", "Films; all, by name\n\n", "Films,,\n,,\n", "sep=,\n", "Exported,2024-03-19\nBy,Ada\n",
        "By:,Ada,\n", "Films of Oslo, Norway, and more\n", "# by x, y, z\n# two\n",
        "Sales report,Q1 2024,draft\n\n"}) {
    const auto read = read_text(above + table);
    EXPECT_THAT(read.records, ElementsAre(R"(1 {"id":1,"name":"a","n":5})", R"(2 {"id":2,"name":"b","n":6})"))
        << above << read.refusal;
    EXPECT_EQ(read.warnings, "");
  }
  EXPECT_EQ(read_text("Exported,2024-03-19\n\nid,n\n1,5\n").about.header_line, 3u);
  EXPECT_THAT(read_text("land,2019,2020\nx,5,6\n").records,
              ElementsAre(R"(1 {"land":"x","2019":5,"2020":6})"));
  EXPECT_THAT(read_text(",a\n0,x\n").records, ElementsAre(R"(1 {"column_1":0,"a":"x"})"));
  EXPECT_THAT(read_text("a,b\nc,d\ne,f\n", {.header_line = 2}).records,
              ElementsAre(R"(1 {"c":"e","d":"f"})"));
}

TEST(import_tables, line_breaks_in_cells_do_not_favour_another_delimiter) {
  const auto read = read_text("id;v\nx,a;\"b\n,c\n,d\"\ny,e;f\n");
  EXPECT_EQ(read.about.delimiter, ';');
  EXPECT_EQ(read.records.size(), 2u);
}

TEST(import_tables, a_table_without_a_header_is_refused_unless_columns_are_named) {
  EXPECT_THAT(read_text("1,a\n2,b\n").refusal, HasSubstr("--columns"));
  EXPECT_THAT(read_text("a,1815\nb,\nc,1900\n").refusal, HasSubstr("--columns"));
  EXPECT_THAT(read_text("7,a\n", {.columns = {"id", "s"}}).records, ElementsAre(R"(7 {"id":7,"s":"a"})"));
}

TEST(import_tables, a_table_with_one_column_needs_a_known_format) {
  EXPECT_THAT(read_text("c\nv\na;b\n", {}, "one.CSV").records,
              ElementsAre(R"(1 {"c":"v"})", R"(2 {"c":"a;b"})"));
  EXPECT_EQ(read_text("c\nLee, A\nKim, B\n", {}, "one.tsv").records.size(), 2u);
  EXPECT_THAT(read_text("c\nv\nLee, A\nw\n", {}, "one.csv").refusal, HasSubstr("line 3 has 2 cells"));
  EXPECT_THAT(read_text("Dear Ada\nhello\n").refusal, HasSubstr("--format csv"));
}

TEST(import_tables, irregular_column_names_and_rows_get_warnings_and_surplus_cells_are_refused) {
  const auto read = read_text("a,a,,b.c,\"d\ne\",\nv,w,x,y,z,\nq,r\n");
  EXPECT_THAT(read.records, ElementsAre(R"(1 {"a":"v","a_2":"w","column_3":"x","b.c":"y","d e":"z"})",
                                        R"(2 {"a":"q","a_2":"r"})"));
  EXPECT_THAT(read.warnings, AllOf(HasSubstr("\"a_2\""), HasSubstr("\"column_3\""), HasSubstr("line 4")));
  EXPECT_THAT(read_text("a,b\nx,1\nTotal,1\n").warnings, HasSubstr("line 3 looks like a row of totals"));
  for (const auto* table : {"a,b\nx,1,2\ny,3,4\n", "a,b\nx,y,z\nu,v,w\n", "a,b\nx,y,z\nu,v\n"})
    EXPECT_THAT(read_text(table).refusal, HasSubstr("line 2 has 3 cells, but the header in line 1 has 2"));
}

TEST(import_tables, repeated_headers_of_concatenated_exports_are_skipped_with_a_warning) {
  const auto read = read_text("id,v\n=\"007\",a\nid,v\n=\"008\",b\n");
  EXPECT_THAT(read.records, ElementsAre(R"(007 {"id":"007","v":"a"})", R"(008 {"id":"008","v":"b"})"));
  EXPECT_THAT(read.warnings, HasSubstr("repeat the header are left out, first in line 3"));
}

TEST(import_tables, quoted_cells_are_read_and_misplaced_quotes_are_refused_with_their_position) {
  EXPECT_THAT(read_text("a;b\nx;\"Al\" Lee, A\ny;Kim, B\nz;Ng, C\n").refusal, HasSubstr("line 2, column 8"));
  EXPECT_EQ(read_text("All, by name\n\"a\";b\nx;1\ny;2\n").about.delimiter, ';');
  EXPECT_THAT(read_text("a,b\n5\" disk, \" x, \"\"y\"\" \" \n").records,
              ElementsAre(R"(1 {"a":"5\" disk","b":" x, \"y\" "})"));
  EXPECT_THAT(read_text("a,b\n\"Al\" Lee,x\n\"y\",z\n").refusal, HasSubstr("line 2, column 6"));
  EXPECT_THAT(read_text("a,b\nx,\"y\nu,v\n").refusal, HasSubstr("line 2, cell 2: the quotation mark"));
  EXPECT_THAT(read_text("a\tb\n\"Al\" Lee\tx\n").records, ElementsAre(R"(1 {"a":"\"Al\" Lee","b":"x"})"));
  std::string late = "a\tb\n";
  for (int i = 0; i < 300; ++i)
    late += "x\ty\n";
  EXPECT_EQ(read_text(late + "\"open\tz\nx\ty\n").records.size(), 302u);
  EXPECT_THAT(read_text(late + "\"two\nlines\"\tz\n\"a\"b\tz\n").refusal, HasSubstr("line 304, column 4"));
}

TEST(import_tables, a_row_with_too_many_cells_is_refused) {
  EXPECT_THAT(read_text("a,b\n" + std::string(20'000, ',') + "x\n", {}, "t.csv").refusal,
              HasSubstr("line 2: the row has more than 20000 cells"));
}

TEST(import_keys, the_key_is_the_id_column_unless_another_field_or_row_numbers_are_chosen) {
  const std::string table = "Key,ID,name\nk,7.0,a\n";
  const auto key_with = [&](const options& given) {
    const auto record = read_text(table, given).records.at(0);
    return record.substr(0, record.find(' '));
  };
  EXPECT_EQ(key_with({.prefix = "p/"}), "p/7");
  EXPECT_EQ(key_with({.key_field = "NAME"}), "a");
  EXPECT_EQ(key_with({.row_numbers = true}), "1");
  EXPECT_THAT(read_text("KEY,v\n1.0,a\n1.1,b\n").records,
              ElementsAre(HasSubstr("1.0 {"), HasSubstr("1.1 {")));
  EXPECT_THAT(read_text(table, {.key_field = "title"}).refusal, HasSubstr("\"Key\", \"ID\", \"name\""));
}

TEST(import_keys, duplicate_and_empty_keys_are_refused_with_their_lines) {
  EXPECT_THAT(read_text("id,v\na,\"x\ny\"\n,x\n a ,x\n", {.prefix = "p/"}).refusal,
              AllOf(HasSubstr("empty in line 4"), HasSubstr("\"p/a\" in line 2 and line 5")));
  EXPECT_THAT(read_text(R"([{"v":0},{"id":1},{"id":"1"},{"id":null}])").refusal,
              AllOf(HasSubstr("empty in line 1 (record 1); line 1 (record 4)"),
                    HasSubstr("line 1 (record 2) and line 1 (record 3)")));
}

TEST(import_json, records_keep_their_values) {
  const std::string record = R"({"id":"a\"}","n":12345678901234567890123,"vector":["x"],"e":{"k":[{},","]}})";
  for (const auto& text : {"[\n " + record + " ]", record + "\n\n", "[][" + record + "]"})
    EXPECT_THAT(read_text(text).records, ElementsAre("a\"} " + record)) << text;
  EXPECT_THAT(read_text("{\n \"a\": \"x y\"\n}\n{}").records, ElementsAre(R"(1 {"a":"x y"})", "2 {}"));
}

TEST(import_json, the_records_option_selects_an_array_inside_an_object) {
  const std::string page =
      R"({"links":[{"a":"]}"}], "data": {"n":1,"goods": [{"id":1},{"id":2}], "x.y":[{"id":3}]},"z":0})";
  EXPECT_THAT(read_text(page).refusal, HasSubstr("--records data.goods"));
  for (const auto* path : {"data.goods", ".data.goods[]", "$.data.goods[*]"})
    EXPECT_THAT(read_text(page, {.records = path}).records, ElementsAre(R"(1 {"id":1})", R"(2 {"id":2})"));
  EXPECT_THAT(read_text(page, {.records = "data.x.y"}).records, ElementsAre(R"(3 {"id":3})"));
  EXPECT_EQ(read_text("{\"a\":[{}]}\n{\"a\":[{},{}]}", {.records = "a"}).records.size(), 3U);
  EXPECT_THAT(read_text(page, {.records = "data.n"}).refusal, HasSubstr("try --records data.goods"));
  EXPECT_THAT(read_text(page.substr(0, page.size() - 1), {.records = "data.goods"}).refusal,
              HasSubstr("ends before"));
  EXPECT_THAT(read_text("a,b\nx,1\n", {.records = "a"}).refusal, HasSubstr("--records does not apply"));
  EXPECT_THAT(read_text(R"({"id":7,"a":{"b":[{}]}})").warnings, HasSubstr("--records a.b"));
  EXPECT_THAT(read_text(page, {.bounds = {.record_bytes_max = 60}}).refusal,
              HasSubstr("--records data.goods"));
}

TEST(import_json, each_geojson_feature_becomes_a_record) {
  const std::string feature = R"({"geometry":null,"properties":{"name":"Inn"},"type":"Feature"})";
  for (const auto& text : {R"({"type": "FeatureCollection", "name": "x", "features": [)" + feature + "]}",
                           R"({"features":[)" + feature + R"(],"type":"FeatureCollection"})"}) {
    EXPECT_THAT(read_text(text, {.key_field = "properties.name"}).records, ElementsAre("Inn " + feature));
    EXPECT_THAT(read_text(text, {.form = format::jsonl}).records,
                ElementsAre(HasSubstr("FeatureCollection")));
  }
}

TEST(import_json, a_nested_field_takes_a_type) {
  const std::string records = R"([{"p":{"n":1,"tags":",a,b,"},"tags":"c,d"},{"p":{"tags":""}},{"p":7}])";
  EXPECT_THAT(
      read_text(records, typed("p.tags=list")).records,
      ElementsAre(R"(1 {"p":{"n":1,"tags":["a","b"]},"tags":"c,d"})", R"(2 {"p":{}})", R"(3 {"p":7})"));
  EXPECT_THAT(read_text(records, typed("p.tags=number")).refusal, HasSubstr("does not have the type"));
  EXPECT_THAT(read_text(records, typed("p.tag=list")).refusal, HasSubstr("no column is named"));
}

TEST(import_json, a_nested_field_is_the_key) {
  const std::string record = R"({"_id":{"$oid":"5f"}})";
  EXPECT_THAT(read_text(record, {.key_field = "_id.$oid"}).records, ElementsAre("5f " + record));
  EXPECT_THAT(read_text(record, {.key_field = "_id"}).refusal, HasSubstr("--key-field '_id.$oid'"));
  EXPECT_THAT(read_text(record + "{}", {.key_field = "_id.$oid"}).refusal, HasSubstr("empty in line 1"));
  EXPECT_THAT(read_text(record, {.key_field = "_id.oid"}).refusal, HasSubstr("no column is named"));
}

TEST(import_json, types_are_converted_only_on_request) {
  const std::string lines = "{\"id\":1,\"p\":\"7,5\",\"z\":2}\n{\"id\":2,\"p\":1.25,\"z\":null}\n";
  EXPECT_THAT(read_text(lines).warnings, HasSubstr("--type p=number"));
  EXPECT_THAT(read_text(R"({"d":"19.03.2024"})").warnings, HasSubstr("--type d=date"));
  EXPECT_EQ(read_text(R"({"d":"2024-03-19"})").warnings, "");
  auto given = typed("p=number");
  given.types.push_back({"z", column_type::text});
  EXPECT_THAT(read_text(lines, given).records,
              ElementsAre(R"(1 {"id":1,"p":7.5,"z":"2"})", R"(2 {"id":2,"p":1.25,"z":null})"));
}

TEST(import_json, malformed_input_is_refused_with_its_position_and_cause) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"[{\"a\":1},\n]", "line 2, column 1: a trailing comma"},
      {"[{\"a\":1}\n {\"a\":2}]", "line 2, column 2: a comma or ] is missing"},
      {"[{\"a\":1}", "ends before the ]"},
      {"[1]", "line 1, column 2: a record has to be an object"},
      {"{\"a\":1}\n{\"a\":NaN}", "line 2, column 6"},
      {"{\"a\":1}\n{\"a\":1\n{\"a\":1}\n", "the record of line 2"},
      {"{\"a\":1},\n{\"a\":2}", "line 1, column 8: a comma between records"},
      {"{\"id\":[1]}", "neither a string nor a number"},
      {"{\"films\":[{\"id\":1}]}", "the array \"films\""},
      {"```json\n[]\n```", "code fence"},
      {"<?xml version=\"1.0\"?>", "XML"},
  };
  for (const auto& [text, cause] : cases)
    EXPECT_THAT(read_text(text).refusal, HasSubstr(cause)) << text;
}

TEST(import_json, dump_lines_are_told_from_records) {
  options given;
  given.parse_dump_line = [](std::string_view) {
    return std::vector<operation>{put_operation{"k", blob{std::string_view{"dump"}}}};
  };
  for (const auto* line : {R"({"key":"k","value":1})", R"({"delete":"k"})", R"({"key":"k","mod_revision":3})",
                           R"({"value":1,"ttl":"1h","key":"k"})"})
    EXPECT_THAT(read_text(line, given, "named.csv").records, ElementsAre("k dump")) << line;
  EXPECT_THAT(read_text(R"({"ID":5,"key":"k","value":1})", given).records, ElementsAre(HasSubstr("5 {")));
  EXPECT_THAT(read_text(R"({"key":"k","name":1})", given).records, ElementsAre(HasSubstr("k {")));
  const std::string either = R"({"key":"k","value":1,"tll":"1h"})";
  EXPECT_THAT(read_text(either, given).refusal, AllOf(HasSubstr("\"tll\""), HasSubstr("--format jsonl")));
  EXPECT_THAT(read_text("{\"key\":\"k\",\"valeu\":1}\n{\"key\":\"l\",\"value\":1}", given).refusal,
              HasSubstr("line 2 is a dump line"));
  given.form = format::jsonl;
  EXPECT_THAT(read_text(either, given).records, ElementsAre("k " + either));
}

TEST(import_directory, text_files_are_imported_in_order_and_other_files_are_skipped_with_a_warning) {
  namespace fs = std::filesystem;
  const auto root = fs::path{testing::TempDir()} / ("import-directory-" + std::to_string(::getpid()));
  fs::create_directories(root / "a" / ".git");
  const auto save = [&](const char* name, const std::string& bytes) { std::ofstream{root / name} << bytes; };
  save("b.md", "\xEF\xBB\xBFone\r\n");
  save("a/empty", "");
  save("a/.git/config", "hidden");
  save("a/photo.png", {"\x89PNG\r\n\x1A\n\0\0", 10});
  save("a/data.bin", {"\xFF\x01\0\0\0\x07\x09", 7});
  fs::create_directory_symlink(root, root / "a" / "loop");
  fs::create_symlink("b.md", root / "c.md");
  const auto read = read_all_of(open_source(root.string() + "/", {.prefix = "n/"}));
  EXPECT_THAT(read.records, ElementsAre("n/a/empty ", "n/b.md one\r\n", "n/c.md one\r\n")) << read.refusal;
  for (const auto* left_out : {"a/.git", "a/photo.png", "a/data.bin", "a/loop"})
    EXPECT_THAT(read.warnings, HasSubstr(left_out));
  save("d.txt", "caf\xE9");
  EXPECT_THAT(read_all_of(open_source(root.string(), {})).refusal,
              AllOf(HasSubstr("d.txt: line 1, column 4"), HasSubstr("--encoding")));
  EXPECT_THAT(read_all_of(open_source(root.string(), {.encoding = "nonsense"})).refusal,
              HasSubstr("nonsense"));
  fs::remove_all(root);
}

} // namespace
} // namespace troupe::importer::import_formats_tests
