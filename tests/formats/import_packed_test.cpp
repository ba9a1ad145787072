// Compressed files, archives and workbooks.

#include "tests/formats/import_fixture.hpp"
#include "tests/formats/packed_samples.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::importer::import_packed_tests {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr std::array compressions{packing::gzip, packing::zstd, packing::xz, packing::bzip2};

std::string table_of(int rows) {
  std::string table = "id,name\n";
  for (int row = 0; row < rows; ++row)
    table += std::to_string(row) + ",café " + std::to_string(row * 7'919 % 10'007) + "\n";
  return table;
}

std::string text_cell(const std::string& text) {
  return "<c t='inlineStr'><is><t>" + text + "</t></is></c>";
}

std::string row_of(const std::string& cells) {
  return "<row>" + cells + "</row>";
}

read_input read_book(const workbook_sample& book, const options& given = {}) {
  return read_text(zipped(parts_of(book)), given);
}

TEST(import_packed, reads_the_same_as_the_plain_file) {
  const auto table = table_of(9'000);
  const auto plain = read_text(table).records;
  ASSERT_EQ(plain.size(), 9'000U);
  for (const auto how : compressions) {
    const auto read = read_text(compressed(how, table));
    EXPECT_EQ(read.records, plain) << read.refusal;
    EXPECT_EQ(read.about.origin.compression, to_string(how));
    EXPECT_EQ(read_text(compressed(how, "a,b\n1,") + compressed(how, "x\n")).records.size(), 1U)
        << to_string(how);
  }
  const auto archive = read_text(zipped({{"d/", ""}, {"d/t.csv", table}, {"__MACOSX/d/._t.csv", "x"}}));
  EXPECT_EQ(archive.records, plain) << archive.refusal;
  EXPECT_EQ(archive.about.origin.member, "d/t.csv");
}

TEST(import_packed, the_name_of_the_packed_file_decides_the_format) {
  EXPECT_EQ(read_text(compressed(packing::gzip, "c\nv\n"), {}, "one.csv.gz").records.size(), 1U);
  EXPECT_THAT(read_text(zipped({{"notes.md", "a, b\nc, d\n"}})).refusal, HasSubstr("Markdown"));
  EXPECT_THAT(read_text(zipped({{"a.csv", ""}, {"b.csv", ""}})).refusal,
              HasSubstr(R"(2 files, such as "a.csv")"));
}

TEST(import_packed, damage_is_never_read_as_records) {
  const auto table = table_of(30);
  const auto plain = read_text(table).records;
  std::vector<std::string> files{zipped({{"t.csv", table}})};
  for (const auto how : compressions)
    files.push_back(compressed(how, table));
  for (const auto& whole : files)
    for (std::size_t at = 12; at < whole.size(); at += 3) {
      auto changed = whole;
      changed[at] ^= 4;
      for (const auto& damaged : {changed, whole.substr(0, at)}) {
        const auto read = read_text(damaged);
        // Frames of Zstandard need not have a checksum.
        const bool is_unprotected = packing_of(whole) == packing::zstd && damaged.size() == whole.size();
        ASSERT_TRUE(!read.refusal.empty() || read.records == plain || is_unprotected)
            << to_string(*packing_of(whole)) << " " << at << " of " << damaged.size();
      }
    }
}

TEST(import_packed, reading_stops_at_the_unpacked_size_limit_or_on_cancellation) {
  const auto table = table_of(9'000);
  for (const auto how : compressions)
    EXPECT_THAT(read_text(compressed(how, table), {.bounds = {.unpacked_bytes_max = 100'000}}).refusal,
                HasSubstr("more than the limit of 100000 bytes"));
  EXPECT_EQ(read_text(table, {.bounds = {.unpacked_bytes_max = 100'000}}).refusal, "");
  const auto stop = []() -> result<void> { return refusal("stop"); };
  EXPECT_THAT(read_text(table, {.bounds = {.may_go_on = stop}}).refusal, HasSubstr("stop"));
}

TEST(import_workbooks, numbers_booleans_strings_and_formula_results_are_read_from_cells) {
  const auto read = read_book(
      {{{"Films",
         row_of(text_cell("Our films")) + "<row r='3'>" + text_cell("id") + text_cell("long&#10;name") +
             text_cell("price") + text_cell("seen") + text_cell("sizes") + "</row>" +
             row_of(
                 "<c><v>1</v></c><c t='s'><v>0</v></c><c><v>9.9900000000000002</v></c><c t='b'><v>1</v></c>" +
                 text_cell("3,7")) +
             row_of("<c><f>A4+1</f><v>2</v></c><c r='C5'><v>1.234</v></c>")}},
       "<si><r><t>a &quot;b&quot;,</t></r><r><t>_x000D_\nc_d</t></r><rPh><t>no</t></rPh></si>"});
  EXPECT_THAT(read.records,
              ElementsAre(R"(1 {"id":1,"long name":"a \"b\",\nc_d","price":9.99,"seen":true,"sizes":"3,7"})",
                          R"(2 {"id":2,"price":1.234})"))
      << read.refusal;
  EXPECT_EQ(read.about.header_line, 3U);
  EXPECT_THAT(read.warnings, testing::Not(HasSubstr("fewer cells")));
  EXPECT_THAT(read_book({{{"S", row_of(text_cell("v")) + row_of("<c><f>B1</f></c>")}}}).refusal,
              HasSubstr("a formula in row 2"));
}

TEST(import_workbooks, the_cell_format_decides_whether_a_number_is_a_date_a_code_or_a_quantity) {
  const auto stored = [](const std::string& code, const std::string& number, bool from_1904 = false) {
    const auto id = code.empty() ? "14" : std::string{"164"};
    const auto read =
        read_book({{{"S", row_of(text_cell("v")) + row_of("<c s='1'><v>" + number + "</v></c>")}},
                   "",
                   "<numFmts><numFmt numFmtId='164' formatCode='" + code +
                       "'/></numFmts><cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/><xf numFmtId='" + id +
                       "'/></cellXfs>",
                   from_1904});
    return read.records.empty() ? read.refusal
                                : read.records.front().substr(7, read.records.front().size() - 8);
  };
  EXPECT_EQ(stored("", "45370"), R"("2024-03-19")");
  EXPECT_EQ(stored("", "43908", true), R"("2024-03-19")");
  EXPECT_EQ(stored("mmm", "59"), R"("1900-02-28")");
  EXPECT_EQ(stored("[$-409]d/m/yy\\ h:mm;@", "45370.895833333336"), R"("2024-03-19T21:30:00Z")");
  EXPECT_EQ(stored("[h]:mm", "1.5"), R"("36:00:00")");
  EXPECT_EQ(stored("[Red]0.0 \"days\"", "45370"), "45370");
  EXPECT_EQ(stored("00000", "1067"), R"("01067")");
  EXPECT_EQ(stored("00000\\-0000", "21345678"), R"("02134-5678")");
  EXPECT_EQ(stored("000-00-0000", "2.1345678E7"), R"("021-34-5678")");
  EXPECT_EQ(stored("[$-407]00000_);@", "1067.0"), R"("01067")");
  EXPECT_EQ(stored("\"SKU-\"000", "12345"), R"("SKU-12345")");
  EXPECT_EQ(stored("000\\.000", "123450"), R"("123.450")");
  EXPECT_EQ(stored("0#\" \"##\" \"##", "12345"), R"("01 23 45")");
  const auto* phone = R"([&lt;=9999999]###\-####;\(###\)\ ###\-####)";
  EXPECT_EQ(stored(phone, "5550100"), R"("555-0100")");
  EXPECT_EQ(stored(phone, "2125550100"), R"("(212) 555-0100")");
  for (const auto* quantity :
       {"#,##0", "#\\ ##0", "0\" kg\"", "\"$\"0", "00.00", "# ?/?", "00%", "General", "00\" min\"", "0\\.00"})
    EXPECT_EQ(stored(quantity, "1234"), "1234") << quantity;
  EXPECT_EQ(stored("000-00", "1.5"), "1.5");
}

TEST(import_workbooks, text_stays_text_unless_a_type_is_given) {
  const workbook_sample book{
      {{"S", row_of(text_cell("2024")) + row_of(text_cell("1.10")) + row_of(text_cell("1E5"))}}};
  EXPECT_THAT(read_book(book).records, ElementsAre(R"(1 {"2024":"1.10"})", R"(2 {"2024":"1E5"})"));
  EXPECT_THAT(read_book(book).warnings, HasSubstr("--type 2024=number"));
  EXPECT_THAT(read_book(book, {.types = {{"*", column_type::number}}}).records,
              ElementsAre(R"(1 {"2024":1.10})", R"(2 {"2024":1e5})"));
}

TEST(import_workbooks, a_merged_cell_counts_for_each_of_its_rows) {
  const auto middle = row_of("<c/>" + text_cell("x"));
  const auto read =
      read_book({{{"S", row_of(text_cell("a") + text_cell("b") + text_cell("c")) +
                            row_of(text_cell("N") + text_cell("x") + text_cell("M")) + middle + middle +
                            middle + "<mergeCell ref='A2:A3'/><mergeCell ref='C2:C4'/>"}}});
  EXPECT_THAT(read.records, ElementsAre(R"(1 {"a":"N","b":"x","c":"M"})", R"(2 {"a":"N","b":"x","c":"M"})",
                                        R"(3 {"b":"x","c":"M"})", R"(4 {"b":"x"})"))
      << read.refusal;
}

TEST(import_workbooks, an_inline_string_wins_over_a_value) {
  for (const auto* cell :
       {"<c t='inlineStr'><v>0</v><is><t>tea</t></is></c>",
        "<c t='s'><is><r><t>t</t></r><r><t>ea</t></r></is><v>7</v></c>", "<c t='inlineStr'><v>tea</v></c>"})
    EXPECT_THAT(read_book({{{"S", row_of(text_cell("v")) + row_of(cell)}}}).records,
                ElementsAre(R"(1 {"v":"tea"})"));
}

TEST(import_workbooks, an_upper_header_row_is_refused_or_joined_on_request) {
  const workbook_sample book{
      {{"S", row_of(text_cell("id") + text_cell("Price")) +
                 row_of("<c/>" + text_cell("net") + text_cell("gross") + text_cell("note")) +
                 row_of("<c><v>1</v></c><c><v>2</v></c><c><v>3</v></c>" + text_cell("x")) +
                 "<mergeCell ref='A1:A2'/><mergeCell ref='B1:C1'/>"}}};
  EXPECT_THAT(read_book(book).refusal, HasSubstr("--header-rows 2"));
  EXPECT_THAT(read_book(book, {.header_rows = 2}).records,
              ElementsAre(R"(1 {"id":1,"Price net":2,"Price gross":3,"note":"x"})"));
}

TEST(import_packed, finds_the_table_of_an_archive) {
  named_files files{
      {"README.txt", "a,b\nx,1\n"}, {"d/LICENSE", "x"}, {"about.pdf", "x"}, {"a.csv", "v\na\n"}};
  EXPECT_THAT(read_text(zipped(files)).records, ElementsAre(R"(1 {"v":"a"})"));
  EXPECT_THAT(read_text(zipped({{"a.txt", "v\na\n"}, {"meta.json", "{}"}})).refusal,
              HasSubstr("--member a.txt"));
  files.emplace_back("d/b.csv", "v\nb\n");
  EXPECT_THAT(read_text(zipped(files)).refusal, HasSubstr("--member a.csv"));
  EXPECT_THAT(read_text(zipped(files), {.member = "d/b.csv"}).records, ElementsAre(R"(1 {"v":"b"})"));
  EXPECT_THAT(read_text(zipped(files), {.member = "c.csv"}).refusal, HasSubstr("no file is named"));
  EXPECT_THAT(read_text("a,b\nx,1\n", {.member = "a.csv"}).refusal, HasSubstr("does not apply"));
}

TEST(import_workbooks, a_workbook_is_found_in_a_nested_zip_or_without_its_xl_directory) {
  auto parts = parts_of({{{"S", row_of(text_cell("v")) + row_of(text_cell("a"))}}});
  EXPECT_THAT(read_text(zipped({{"b.xlsx", zipped(parts)}})).records, ElementsAre(R"(1 {"v":"a"})"));
  EXPECT_THAT(read_text(compressed(packing::gzip, zipped(parts))).refusal, HasSubstr("unpack it first"));
  for (auto& part : parts)
    part.first.erase(0, 3);
  EXPECT_EQ(read_text(zipped(parts)).records.size(), 1U);
}

TEST(import_workbooks, the_first_sheet_with_data_is_read_unless_another_is_chosen) {
  const auto sheet = [](const std::string& value) {
    return row_of(text_cell("v")) + row_of(text_cell(value));
  };
  const workbook_sample book{{{"Empty", ""}, {"One", sheet("a")}, {"Two", sheet("b")}}};
  EXPECT_THAT(read_book(book).records, ElementsAre(R"(1 {"v":"a"})"));
  EXPECT_THAT(read_book(book).warnings, HasSubstr(R"(--sheet: "Empty", "One", "Two")"));
  for (const auto* wanted : {"two", "3"})
    EXPECT_THAT(read_book(book, {.sheet = wanted}).records, ElementsAre(R"(1 {"v":"b"})"));
  EXPECT_THAT(read_book(book, {.sheet = "4"}).refusal, HasSubstr("no sheet is named"));
  EXPECT_THAT(read_book(book, {.delimiter = ';'}).refusal, HasSubstr("--delimiter does not apply"));
  EXPECT_THAT(read_text("a,b\nx,1\n", {.sheet = "1"}).refusal, HasSubstr("--sheet does not apply"));
}

TEST(import_workbooks, a_malformed_workbook_is_refused_with_the_cause) {
  const auto refusal_of = [](const std::string& rows) { return read_book({{{"S", rows}}}).refusal; };
  EXPECT_THAT(refusal_of("<row>"), HasSubstr(R"(the sheet "S" cannot be read: it is damaged)"));
  std::string deep;
  while (deep.size() < 400)
    deep += "<a>";
  EXPECT_THAT(refusal_of(deep), HasSubstr("more than 100 levels"));
  EXPECT_THAT(refusal_of("<row r='2'/><row r='1'/>"), HasSubstr("out of order"));
  EXPECT_THAT(refusal_of("<row r='2000000'/>"), HasSubstr("more rows"));
  EXPECT_THAT(refusal_of(row_of("<c t='s'><v>7</v></c>")), HasSubstr("string that is missing"));
  EXPECT_THAT(refusal_of(row_of(text_cell("id") + text_cell("n")) +
                         row_of("<c><v>1</v></c>" + text_cell("a&#10;b")) + "<row r='9'><c><v>1</v></c>" +
                         text_cell("c") + "</row>"),
              HasSubstr("in line 2 and line 9"));
  auto parts = parts_of({{{"S", ""}}});
  parts.front().second.insert(0, "<!DOCTYPE sst [<!ENTITY a 'b'>]>");
  EXPECT_THAT(read_text(zipped(parts)).refusal, HasSubstr("document type"));
}

} // namespace
} // namespace troupe::importer::import_packed_tests
