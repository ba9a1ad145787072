#include "formats/import/workbook.hpp"

#include "base/ascii.hpp"
#include "formats/import/column.hpp"
#include "formats/import/csv_rows.hpp"
#include "formats/import/workbook_parts.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <map>

namespace troupe::importer {

namespace {

/// Those of Excel.
constexpr std::uint64_t sheet_rows_max = 1'048'576;
constexpr std::uint64_t sheet_columns_max = 16'384;
/// More than the detection of a header reads.
constexpr std::uint64_t header_search_rows = 1'000;

/// Of a reference such as "AB7", from 1; 0 if it has no letters.
std::uint64_t column_number(std::string_view reference) {
  std::uint64_t number = 0;
  for (std::size_t at = 0; at < reference.size() && at < 4 && ascii::is_letter(reference[at]); ++at)
    number = number * 26 + static_cast<std::uint64_t>(ascii::to_lower(reference[at]) - 'a' + 1);
  return number;
}

/// 0 if it has no digits.
std::uint64_t row_number(std::string_view reference) {
  return net::parse_u64(reference.substr(std::min(reference.find_first_of("123456789"), reference.size())))
      .value_or(0);
}

/// Text such as 1.10 must not become a number.
std::string kept_as_text(const std::string& cell) {
  const auto content = trimmed(cell);
  if (content.empty() || !is_digit(content.back()) || !is_number(kind_of(content))) return cell;
  return "=\"" + std::string{content} + "\"";
}

struct sheet_layout {
  std::uint64_t width = 0;
  /// Of cells that are merged with those below them: the last row, by the row and column of the first.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> merges;
  std::vector<cell_span> spans; ///< as in file_origin
};

/// Passes on the cells that are not empty, in their order.
class sheet_handler : public cell_text_handler {
public:
  explicit sheet_handler(const workbook_parts& parts) : parts_(parts) {}

  void on_begin(const xml_element& element) final {
    cell_text_handler::on_begin(element);
    if (element.name == "sheetData") in_data_ = true;
    if (element.name == "mergeCell") on_merge(element["ref"]);
    if (!in_data_) return;
    if (element.name == "row") {
      advance(row_, net::parse_u64(element["r"]).value_or(0), sheet_rows_max);
      column_ = 0;
    } else if (element.name == "c") {
      advance(column_, column_number(element["r"]), sheet_columns_max);
      type_ = element["t"];
      style_ = net::parse_u64(element["s"]).value_or(0);
      has_formula_ = false;
      value_.clear();
      take_text();
    } else if (element.name == "f") {
      has_formula_ = true;
    }
  }

  void on_end(std::string_view name) final {
    cell_text_handler::on_end(name);
    if (name == "sheetData") in_data_ = false;
    // A <v> beside an inline string is only a copy of it, or a placeholder.
    if (name == "v" || name == "is") {
      auto text = take_text();
      const bool is_string = name == "is" && (!text.empty() || type_ == "inlineStr");
      if (is_string) type_ = "is";
      if (is_string || (name == "v" && type_ != "is")) value_ = std::move(text);
    }
    if (name != "c" || !in_data_ || row_ == 0) return;
    const auto stored = value_.empty() ? take_text() : value_;
    if (stored.empty() && has_formula_ && type_ != "str" && row_without_value_ == 0)
      row_without_value_ = row_;
    if (stored.empty()) return;
    if (const auto text = text_of(stored); !text.empty()) on_cell(row_, column_, text);
  }

  /// Returns the first such row, or 0.
  std::uint64_t row_of_formula_without_value() const { return row_without_value_; }

private:
  virtual void on_cell(std::uint64_t row, std::uint64_t column, std::string_view text) = 0;
  virtual void on_merge(std::string_view /*range*/) {}

  /// `named`: 0 for the next one.
  void advance(std::uint64_t& place, std::uint64_t named, std::uint64_t most) {
    if (named != 0 && named <= place)
      return fail("its cells are out of order in row " + std::to_string(row_));
    place = std::max(named, place + 1);
    if (place > most) fail("it has more rows or columns than Excel allows");
  }

  std::string text_of(const std::string& stored) {
    if (type_ == "b") return stored == "0" || stored == "false" ? "false" : "true";
    if (type_.empty() || type_ == "n")
      return number_cell_text(stored, style_ < parts_.formats.size() ? parts_.formats[style_] : cell_format{},
                              parts_.from_1904);
    if (type_ != "s") return kept_as_text(stored);
    const auto number = net::parse_u64(stored).value_or(UINT64_MAX);
    if (number < parts_.strings.size()) return kept_as_text(parts_.strings[number]);
    fail("row " + std::to_string(row_) + " refers to a string that is missing");
    return {};
  }

  const workbook_parts& parts_;
  bool in_data_ = false;
  std::uint64_t row_ = 0;
  std::uint64_t column_ = 0;
  std::string type_; ///< the attribute t, or "is" after an inline string
  std::string value_;
  std::uint64_t style_ = 0;
  bool has_formula_ = false;
  std::uint64_t row_without_value_ = 0;
};

/// A sheet leaves out the empty cells at the end of a row, often states a wrong size, and lists its merges
/// last.
class layout_finder final : public sheet_handler {
public:
  layout_finder(const workbook_parts& parts, std::uint64_t header_line)
      : sheet_handler(parts), header_line_(header_line) {}
  sheet_layout& layout() { return layout_; }

private:
  void on_cell(std::uint64_t, std::uint64_t column, std::string_view) override {
    layout_.width = std::max(layout_.width, column);
  }

  void on_merge(std::string_view range) override {
    const auto first = range.substr(0, range.find(':'));
    const auto last = range.substr(range.find(':') + 1);
    const cell_span span{row_number(first), row_number(last), column_number(first), column_number(last)};
    if (span.last_row > span.first_row) layout_.merges[{span.first_row, span.first_column}] = span.last_row;
    if (span.first_column > 0 && span.last_column > span.first_column &&
        span.first_row < header_line_ + header_search_rows)
      layout_.spans.push_back(span);
    if (layout_.merges.size() + layout_.spans.size() > sheet_rows_max)
      fail("it has more than " + counted(sheet_rows_max, "merged cell"));
  }

  std::uint64_t header_line_;
  sheet_layout layout_;
};

/// A cell that is merged with those below it counts for each of their rows.
class sheet_writer final : public sheet_handler {
public:
  sheet_writer(const workbook_parts& parts, const sheet_layout& layout)
      : sheet_handler(parts), layout_(layout) {}

  void end_row() {
    if (column_ == 0) return;
    write_merged_before(layout_.width + 1);
    text_.append(layout_.width - std::min(layout_.width, std::exchange(column_, 0)), ',');
  }
  std::string& text() { return text_; }

private:
  struct merged_cell {
    std::uint64_t last_row = 0;
    std::string text;
  };

  void on_cell(std::uint64_t row, std::uint64_t column, std::string_view cell) override {
    if (row > row_) end_row();
    text_.append(row - std::exchange(row_, row), '\n');
    write_merged_before(column);
    write(column, cell);
    if (const auto merge = layout_.merges.find({row, column}); merge != layout_.merges.end())
      merged_[column] = {merge->second, std::string{cell}};
  }

  void write_merged_before(std::uint64_t column) {
    for (auto above = merged_.upper_bound(column_); above != merged_.end() && above->first < column;) {
      if (above->second.last_row < row_) {
        above = merged_.erase(above);
      } else {
        write(above->first, above->second.text);
        ++above;
      }
    }
  }

  void write(std::uint64_t column, std::string_view cell) {
    if (!mistake().empty()) return;
    text_.append(column - std::max<std::uint64_t>(std::exchange(column_, column), 1), ',');
    text_ += '"';
    char last = 0;
    for (const char c : trimmed(cell)) {
      if (c == '"') text_ += c;
      if (c != '\n' || last != '\r') text_ += c == '\n' || c == '\r' ? sheet_line_break : c;
      last = c;
    }
    text_ += '"';
    if (text_.size() > csv_rows::row_bytes_max)
      fail("row " + std::to_string(row_) + " and its neighbours have more than " +
           counted(csv_rows::row_bytes_max, "byte"));
  }

  const sheet_layout& layout_;
  std::map<std::uint64_t, merged_cell> merged_; ///< by column
  std::uint64_t row_ = 1;
  std::uint64_t column_ = 0;
  std::string text_ = "\xEF\xBB\xBF"; ///< no other encoding or format is to be detected
};

std::string title_of(const worksheet& sheet) {
  return "the sheet " + in_quotes(sheet.name);
}

class sheet_stream final : public packed_stream {
public:
  sheet_stream(packed_file file, workbook_parts parts, std::size_t sheet, sheet_layout layout)
      : packed_stream(std::move(file)), parts_(std::move(parts)), sheet_(parts_.sheets[sheet]),
        layout_(std::move(layout)) {}

  std::uint64_t position() const override { return xml_ ? xml_->position() : 0; }

private:
  result<void> begin() override {
    xml_.emplace(unzipped(file(), sheet_.part), writer_.emplace(parts_, layout_), title_of(sheet_));
    taken_ = 0;
    return {};
  }

  result<bool> produce(std::string& into, std::size_t bytes) override {
    auto& text = writer_->text();
    if (taken_ == text.size()) {
      text.clear();
      taken_ = 0;
    }
    while (text.empty()) {
      const auto more = xml_->parse_some();
      if (!more) return more.error();
      if (*more) continue;
      writer_->end_row();
      break;
    }
    const auto piece = std::string_view{text}.substr(taken_, bytes);
    into += piece;
    taken_ += piece.size();
    return !piece.empty();
  }

  workbook_parts parts_;
  const worksheet& sheet_;
  sheet_layout layout_;
  std::optional<sheet_writer> writer_;
  std::optional<xml_part> xml_;
  std::size_t taken_ = 0; ///< of the writer's text
};

/// Those that may be meant, the likeliest first.
std::vector<std::size_t> sheets_to_try(const workbook_parts& parts, const std::vector<std::string>& names,
                                       const std::string& wanted) {
  std::vector<std::size_t> found;
  if (wanted.empty()) {
    for (std::size_t i = 0; i < names.size(); ++i)
      if (!parts.sheets[i].hidden) found.push_back(i);
    if (found.empty()) found.push_back(0);
  } else if (const auto named = find_name(names, wanted)) {
    found.push_back(*named);
  } else if (const auto number = net::parse_u64(wanted).value_or(0); number >= 1 && number <= names.size()) {
    found.push_back(number - 1);
  }
  return found;
}

} // namespace

result<files::byte_source> open_sheet(const packed_file& file, const std::vector<zip_member>& members,
                                      const options& given, file_origin& origin) {
  auto parts = read_workbook_parts(file, members);
  if (!parts) return parts.error();
  for (const auto& sheet : parts->sheets)
    origin.sheets.push_back(sheet.name);
  const auto candidates = sheets_to_try(*parts, origin.sheets, given.sheet);
  for (const auto number : candidates) {
    const auto& sheet = parts->sheets[number];
    layout_finder cells{*parts, given.header_line};
    if (auto read = xml_part{unzipped(file, sheet.part), cells, title_of(sheet)}.parse_all(); !read)
      return read.error();
    if (cells.layout().width == 0 && number != candidates.back()) continue;
    origin.sheet = sheet.name;
    origin.spans = std::exchange(cells.layout().spans, {});
    if (const auto row = cells.row_of_formula_without_value(); row > 0)
      return file.refusal("a formula in row " + std::to_string(row) + " of " + title_of(sheet) +
                          " has no stored result; open the workbook in a spreadsheet, and save it again");
    if (candidates.size() > 1)
      origin.warnings.push_back("only " + title_of(sheet) +
                                " is read; for another, give --sheet: " + listed_names(origin.sheets));
    return source_of<sheet_stream>(file, std::move(*parts), number, std::move(cells.layout()));
  }
  return file.refusal("--sheet: no sheet is named " + in_quotes(given.sheet) + "; there are " +
                      listed_names(origin.sheets));
}

} // namespace troupe::importer
