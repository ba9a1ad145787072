#include "formats/import/csv_rows.hpp"

#include "formats/import/fields.hpp"
#include "formats/json/json.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

constexpr unsigned char strict_csv = CSV_STRICT | CSV_REPALL_NL;
constexpr unsigned char never_in_utf8 = 0xFF;
constexpr std::size_t cell_buffer_step = std::size_t{256} << 10;

} // namespace

csv_rows::csv_rows(files::text_reader& from, csv_dialect dialect, std::uint64_t first_line)
    : from_(from), first_line_(first_line), dialect_(dialect) {
  csv_init(&parser_, strict_csv);
  csv_set_delim(&parser_, static_cast<unsigned char>(dialect.delimiter));
  if (!dialect.quotes) csv_set_quote(&parser_, never_in_utf8);
  csv_set_blk_size(&parser_, cell_buffer_step);
}

csv_rows::~csv_rows() {
  csv_free(&parser_);
}

std::size_t csv_rows::feed(std::string_view text) {
  const auto on_cell = [](void* cell, std::size_t size, void* self) {
    auto& rows = *static_cast<csv_rows*>(self);
    if (rows.ends_.size() > columns_max) return;
    rows.text_.append(static_cast<const char*>(cell), size);
    rows.ends_.push_back(rows.text_.size());
  };
  const auto on_row = [](int, void* self) { static_cast<csv_rows*>(self)->row_ended_ = true; };
  return csv_parse(&parser_, text.data(), text.size(), on_cell, on_row, this);
}

/// Returns the line as RFC 4180 has it. A cell with MySQL's mark for NULL becomes empty.
std::string_view csv_rows::without_backslashes(std::string_view line) {
  const auto ends_cell = [&](std::size_t at) { return at >= line.size() || line[at] == dialect_.delimiter; };
  unescaped_.clear();
  for (std::size_t at = 0; at < line.size(); ++at) {
    const auto next = line.substr(at + 1, 1);
    const bool is_null = next == "N" && (at == 0 || ends_cell(at - 1)) && ends_cell(at + 2);
    if (line[at] != '\\' || (next != "\"" && next != "\\" && !next.empty() && !is_null)) {
      unescaped_ += line[at];
      continue;
    }
    if (!is_null) unescaped_ += next == "\"" ? "\"\"" : next;
    ++at;
  }
  return unescaped_;
}

bool csv_rows::is_spaced() const {
  const auto text = last_line_.substr(0, last_line_.find_last_not_of(dialect_.delimiter) + 1);
  auto at = text.find(dialect_.delimiter);
  if (at == std::string_view::npos || text.find('"') != std::string_view::npos) return false;
  for (; at != std::string_view::npos; at = text.find(dialect_.delimiter, at + 1))
    if (text[at + 1] != ' ') return false;
  return true;
}

std::optional<csv_dialect> csv_rows::other_dialect() const {
  if (!dialect_.quotes || dialect_.line_break != '\n') return std::nullopt;
  auto other = dialect_;
  other.backslashes = has_escaped_quote_ && !dialect_.backslashes;
  other.quotes = other.backslashes;
  return other.quotes || dialect_.delimiter == '\t' ? std::optional{other} : std::nullopt;
}

result<void> csv_rows::parse_line(std::string_view line) {
  for (auto at = feed(line); at < line.size(); at += feed(line.substr(at))) {
    if (csv_error(&parser_) != CSV_EPARSE) return refusal(csv_strerror(csv_error(&parser_)));
    // Without strictness, libcsv would take all rows up to the next quotation mark for the rest of this cell.
    if (parser_.quoted != 0) {
      broken_quotes_ = true;
      after_quote_ = line[at];
      const auto begun = line_ == from_.lines() ? "" : " in the row of line " + std::to_string(line_);
      return refusal(net::describe_position(line, at, {from_.lines()}) +
                     ": text follows the quotation mark " + "that closes a cell" + begun +
                     "; put the whole cell in quotation marks, and double those inside it");
    }
    // As in: 5" disk
    csv_set_opts(&parser_, CSV_REPALL_NL);
    at += feed(line.substr(at, 1));
    csv_set_opts(&parser_, strict_csv);
  }
  if (feed("\n") == 0) return refusal(csv_strerror(csv_error(&parser_)));
  return {};
}

result<bool> csv_rows::read_row() {
  text_.clear();
  ends_.clear();
  row_ended_ = false;
  std::size_t bytes = 0;
  while (!row_ended_) {
    const auto line = from_.next_line();
    if (!line) return line.error();
    if (!*line && bytes == 0) return false;
    if (*line && from_.lines() < first_line_) continue;
    if (bytes == 0) line_ = from_.lines();
    if (!*line) {
      broken_quotes_ = true;
      return refusal(to_string(place{line_}) + ", cell " + std::to_string(size() + 1) +
                     ": the quotation mark that opens it is never closed");
    }
    bytes += (*line)->size() + 1;
    if (bytes > row_bytes_max) {
      broken_quotes_ = line_ != from_.lines();
      return refusal(to_string(place{line_}) + ": the row has more than " + std::to_string(row_bytes_max) +
                     " bytes, or a quotation mark in it is never closed");
    }
    last_line_ = **line;
    has_escaped_quote_ = has_escaped_quote_ || last_line_.find("\\\"") != std::string_view::npos;
    if (auto parsed = parse_line(dialect_.backslashes ? without_backslashes(last_line_) : last_line_);
        !parsed)
      return parsed.error();
  }
  if (dialect_.line_break != '\n') std::ranges::replace(text_, dialect_.line_break, '\n');
  if (size() > columns_max)
    return refusal(to_string(place{line_}) + ": the row has more than " + counted(columns_max, "cell"));
  return true;
}

result<bool> csv_rows::next() {
  for (follows_gap_ = false;; follows_gap_ = true) {
    auto more = read_row();
    if (!more || !*more || !trimmed(text_).empty()) return more;
  }
}

} // namespace troupe::importer
