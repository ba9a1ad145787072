// Random tables, written in random dialects, are read back as the same records.

#include "base/utf8.hpp"
#include "formats/import/column.hpp"
#include "formats/json/text.hpp"
#include "tests/formats/import_fixture.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <random>
#include <utility>

namespace troupe::importer::import_dialects_tests {
namespace {

struct cell {
  std::string written; ///< in a table; empty: the record lacks the field
  std::string json;
};

struct table {
  std::vector<std::string> names;
  std::vector<std::vector<cell>> rows;
  bool has_id = false; ///< in the first column
};

std::string json_string(const std::string& text) {
  std::string json;
  net::append_json_string(json, text);
  return json;
}

class table_maker {
public:
  explicit table_maker(std::uint64_t seed) : random_(seed) {}

  std::size_t below(std::size_t end) { return random_() % end; }
  bool one_in(std::size_t cases) { return below(cases) == 0; }
  std::string any_of(const std::vector<std::string>& choices) { return choices[below(choices.size())]; }

  /// The first row decides how each column is read, and lacks no cell.
  table make_table() {
    table made;
    made.has_id = one_in(2);
    made.rows.resize(1 + below(one_in(20) ? 300 : 8));
    const auto width = 2 + below(5);
    const auto decimal_mark = below(2);
    for (std::size_t i = 0; i < width; ++i) {
      const bool is_id = i == 0 && made.has_id;
      made.names.push_back(is_id ? any_of({"id", "ID", "Key"})
                                 : any_of({"name", "in stock", "größe", "a.b"}) + std::to_string(i));
      const auto type = below(5);
      const auto style = type == 0 ? 2 * below(30) + decimal_mark : below(60);
      for (std::size_t row = 0; row < made.rows.size(); ++row) {
        const auto id = "k" + std::to_string(row);
        made.rows[row].push_back(is_id                           ? cell{id, json_string(id)}
                                 : row > 0 && i > 0 && one_in(6) ? cell{}
                                                                 : make_cell(type, style, row == 0));
      }
    }
    return made;
  }

  std::string as_csv(const table& made) {
    const auto delimiter = any_of({",", ";", "\t", "|"});
    const bool quote_all = one_in(4);
    const std::string padding = one_in(4) ? " " : "";
    const std::string row_end = one_in(5) ? delimiter + "\n" : "\n";
    const auto line_of = [&](const std::vector<std::string>& cells) {
      std::string line;
      for (std::size_t i = 0; i < cells.size(); ++i) {
        const bool needs_quotes = cells[i].find_first_of(delimiter + "\"\n") != std::string::npos;
        line += (i == 0 ? "" : delimiter) + padding +
                (quote_all || needs_quotes ? in_csv_quotes(cells[i]) : cells[i]);
        line += padding;
      }
      return line + row_end;
    };
    auto text =
        any_of({"", "", "sep=" + delimiter + "\n", "Stock list\n\n", line_of({"Stock list", ""}), "\n"});
    text += line_of(made.names);
    for (const auto& row : made.rows) {
      std::vector<std::string> cells;
      cells.reserve(row.size());
      for (const auto& one : row)
        cells.push_back(one.written);
      text += line_of(cells);
      if (one_in(10)) text += any_of({"\n", "  \n", delimiter + "\n"});
    }
    if (one_in(3)) text.pop_back();
    return text;
  }

  static std::string as_object(const table& made, std::size_t row, const std::string& space) {
    std::string members;
    for (std::size_t i = 0; i < made.names.size(); ++i)
      if (const auto& json = made.rows[row][i].json; !json.empty())
        members.append(members.empty() ? "" : ",")
            .append(space + json_string(made.names[i]))
            .append(":" + space)
            .append(json);
    return "{" + members + space + "}";
  }

  std::string as_json(const table& made) {
    const bool array = one_in(2);
    const auto space = any_of({"", " ", "\n\t"});
    std::string text;
    for (std::size_t row = 0; row < made.rows.size(); ++row)
      text += (row == 0 ? "" : array ? "," + space : "\n") + as_object(made, row, space);
    return array ? "[" + space + text + "]\n" : text;
  }

  /// Returns the text with random line ends in a random encoding. All its characters must be in Latin-1.
  std::string saved(const std::string& text, options& given) {
    const auto line_end = any_of({"\n", "\r\n", "\r"});
    const auto encoding = any_of({"UTF-8", "marked", "UTF-16LE", "UTF-16BE", "latin1"});
    if (encoding == "latin1") given.encoding = encoding;
    std::string bytes;
    const auto put = [&](char32_t c) {
      if (encoding == "UTF-8" || encoding == "marked") return append_utf8(c, bytes);
      if (encoding == "UTF-16BE") bytes += static_cast<char>(c >> 8);
      bytes += static_cast<char>(c & 0xFF);
      if (encoding == "UTF-16LE") bytes += static_cast<char>(c >> 8);
    };
    if (encoding != "UTF-8" && encoding != "latin1") put(0xFEFF);
    for (std::size_t at = 0; at < text.size(); at += decode_utf8(text, at).size) {
      if (text[at] != '\n') put(decode_utf8(text, at).value);
      for (const char c : text[at] == '\n' ? line_end : "")
        put(static_cast<char32_t>(c));
    }
    return bytes;
  }

private:
  static std::string in_csv_quotes(const std::string& text) {
    std::string out = "\"";
    for (const char c : text)
      out.append(c == '"' ? 2 : 1, c);
    return out + "\"";
  }

  static std::string two_digits(std::size_t number) { return std::to_string(100 + number).substr(1); }

  cell make_text() {
    std::string text = "x";
    // A cell with both line breaks and delimiters can look like rows that a stray quotation mark swallows.
    const bool has_lines = one_in(3);
    for (auto count = below(6); count > 0; --count)
      text += one_in(3) ? (has_lines ? "\n" : any_of({",", ";", "\t", "|"}))
                        : any_of({"word", " ", "\"", "é", "\\", "12", "'", "{"});
    return {text + "y", json_string(text + "y")};
  }

  cell make_number(std::size_t style, bool decisive) {
    const std::string mark = style % 2 == 0 ? "." : ",";
    const std::vector<std::string> groups{"", mark == "." ? "," : ".", " ", "\u00A0", "'"};
    const auto whole = std::to_string(below(one_in(2) ? 1'000 : 100'000'000));
    auto grouped = whole;
    for (auto end = whole.size(); end > 3; end -= 3)
      grouped.insert(end - 3, groups[style % groups.size()]);
    const std::string sign = one_in(4) ? "-" : "";
    if (!decisive && one_in(3)) return {sign + grouped, sign + whole};
    const auto fraction = decisive ? two_digits(below(100)) : std::to_string(below(10'000));
    return {sign + grouped + mark + fraction, sign + whole + "." + fraction};
  }

  /// Makes a number such that its column has at most one ambiguous cell like 1,234. With two of them, the
  /// first cell would no longer decide the decimal mark.
  cell make_decidable_number(std::size_t style, bool decisive) {
    if (decisive) has_ambiguous_number_ = false;
    for (;;) {
      auto made = make_number(style, decisive);
      const auto kind = kind_of(made.written);
      const bool ambiguous = kind == cell_kind::point_either || kind == cell_kind::comma_either;
      if (!ambiguous || !std::exchange(has_ambiguous_number_, true)) return made;
    }
  }

  cell make_date(std::size_t style, bool decisive) {
    const std::vector<std::string> months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                          "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
    const auto month = below(12);
    const auto y = std::to_string(1900 + below(200));
    const auto m = two_digits(month + 1);
    const auto d = two_digits(decisive ? 13 + below(16) : 1 + below(28));
    const std::vector<std::string> spellings{y + "-" + m + "-" + d,
                                             d + "/" + m + "/" + y,
                                             m + "/" + d + "/" + y,
                                             d + "." + m + "." + y,
                                             d + " " + months[month] + " " + y,
                                             months[month] + " " + d + ", " + y};
    const auto& day = spellings[style % spellings.size()];
    if (style < 30) return {day, json_string(spellings[0])};
    auto time = two_digits(below(24)) + ":";
    time += two_digits(below(60));
    return {day + " " + time, json_string(spellings[0] + "T" + time + ":00Z")};
  }

  cell make_cell(std::size_t type, std::size_t style, bool decisive) {
    if (type == 0) return make_decidable_number(style, decisive);
    if (type == 1) return make_date(style, decisive);
    if (type == 2 && (decisive || one_in(2))) return {any_of({"true", "TRUE", "Yes"}), "true"};
    if (type == 2) return {any_of({"false", "False", "no"}), "false"};
    if (type == 3) return make_text();
    const auto code = (decisive ? "0" : "") + std::to_string(below(10'000));
    return {code, json_string(code)};
  }

  std::mt19937_64 random_;
  bool has_ambiguous_number_ = false;
};

void expect_same_records(std::string (table_maker::*write)(const table&), int tables) {
  table_maker maker{test_seed()};
  for (int i = 0; i < tables; ++i) {
    const auto made = maker.make_table();
    std::vector<std::string> expected;
    expected.reserve(made.rows.size());
    for (std::size_t row = 0; row < made.rows.size(); ++row)
      expected.push_back((made.has_id ? made.rows[row][0].written : std::to_string(row + 1)) + " " +
                         table_maker::as_object(made, row, ""));
    options given;
    const auto text = (maker.*write)(made);
    auto bytes = maker.saved(text, given);
    const auto read = read_text(std::move(bytes), given);
    ASSERT_EQ(read.refusal, "") << text;
    ASSERT_EQ(read.records, expected) << text;
  }
}

TEST(import_dialects, random_tables_round_trip_through_csv_dialects_and_encodings) {
  expect_same_records(&table_maker::as_csv, 500);
}

TEST(import_dialects, random_tables_round_trip_through_json_layouts_and_encodings) {
  expect_same_records(&table_maker::as_json, 200);
}

} // namespace
} // namespace troupe::importer::import_dialects_tests
