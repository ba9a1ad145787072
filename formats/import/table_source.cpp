// CSV and TSV: each row becomes a JSON object with the names of the header.

#include "formats/import/column.hpp"
#include "formats/import/formats.hpp"
#include "formats/import/points.hpp"
#include "formats/import/table_layout.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace troupe::importer {

namespace {

/// Gives a name to each column that has none, or that of an earlier one.
std::vector<std::string> distinct_names(const std::vector<std::string>& written) {
  std::set<std::string> taken{written.begin(), written.end()};
  std::set<std::string_view> seen;
  auto names = written;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!written[i].empty() && seen.insert(written[i]).second) continue;
    names[i] = (written[i].empty() ? "column" : written[i]) + "_" + std::to_string(i + 1);
    while (!taken.insert(names[i]).second)
      names[i] += '_';
  }
  return names;
}

bool is_word_for_total(std::string_view cell) {
  if (cell.ends_with(':')) cell.remove_suffix(1);
  const std::array<std::string_view, 6> totals{"total", "totals", "grand total", "sum", "summe", "gesamt"};
  return std::ranges::any_of(totals, [cell](std::string_view word) { return same_name(cell, word); });
}

/// Whether each line of a row with line breaks would be a row of `width` cells without its quotation marks.
bool lines_are_rows(const csv_rows& row, char delimiter, std::size_t width) {
  std::size_t cells = 0;
  for (std::size_t i = 0; i < row.size(); ++i) {
    ++cells;
    if (row[i].find('\n') == std::string_view::npos) continue;
    char last = 0;
    for (const char c : row[i]) {
      if (c == delimiter) ++cells;
      if (c == '\n' && last != '\n' && std::exchange(cells, 1) != width) return false;
      last = c;
    }
  }
  return width > 1 && cells == width;
}

bool is_mail_or_web_address(std::string_view cell) {
  const auto at = cell.find('@', 1);
  return cell.find("://") != std::string_view::npos || cell.find('.', at) != std::string_view::npos;
}

class table_file final : public text_source {
public:
  table_file(files::text_reader from, options given, std::optional<format> named_as)
      : text_source(std::move(from), std::move(given)), named_as_(named_as) {}

  result<void> analyse(const progress_sink& progress) override {
    auto layout = detect_layout(reader(), given(), named_as_, about().origin);
    if (!layout) return layout.error();
    layout_ = *std::move(layout);
    if (is_sheet()) {
      describe().form = format::xlsx;
      describe().encoding.clear();
    } else {
      describe().form = layout_.dialect.delimiter == '\t' ? format::tsv : format::csv;
      describe().delimiter = layout_.dialect.delimiter;
    }
    describe().header_line = layout_.has_header ? layout_.first_line : 0;
    if (layout_.names.empty()) return {};
    auto observed = observe_rows(progress);
    if (!observed && rows_ && rows_->broken_quotes() && about().form == format::tsv) {
      layout_.dialect.quotes = false;
      if (observe_rows(progress)) observed = result<void>{};
    }
    if (!observed) return observed;
    report_damage();
    if (stored_)
      if (auto read = stored_->add_stored(given()); !read) return read;
    return decide_columns();
  }

  result<void> rewind() override {
    if (auto rewound = reader().rewind(); !rewound) return rewound;
    rows_.emplace(reader(), layout_.dialect, layout_.first_line);
    records_ = 0;
    for (std::size_t i = 0; i < layout_.header.size(); ++i)
      if (const auto header = rows_->next(); !header) return header.error();
    return {};
  }

  result<bool> next(item& into) override {
    if (auto more = next_row(); !more || !*more) return more;
    const auto& row = *rows_;
    into.where = {row.line()};
    json_ = '{';
    for (std::size_t i = 0; i < std::min(row.size(), columns_.size()); ++i) {
      const auto before = json_.size();
      if (before > 1) json_ += ',';
      json_ += labels_[i];
      const auto labelled = json_.size();
      if (auto fits = columns_[i].append(json_, row[i], into.where); !fits) return fits.error();
      if (json_.size() == labelled) json_.resize(before);
    }
    json_ += '}';
    const auto cell_of = [this](const std::string& name) {
      const auto at = find_name(names_, name).value_or(SIZE_MAX);
      return std::string{at < rows_->size() ? (*rows_)[at] : ""};
    };
    if (auto added = add_points(json_, given().points, cell_of, into.where); !added) return added.error();
    auto key = key_cell();
    if (key && whole_keys_) key = without_zero_fraction(*key);
    put_record(into, key, records_, json_);
    return true;
  }

private:
  /// What is wrong with rows, but no reason to refuse them.
  struct oddities {
    std::uint64_t short_rows = 0;
    std::uint64_t first_short_line = 0;
    bool last_is_short = false;
    std::uint64_t header_again_line = 0;
    std::uint64_t totals_line = 0; ///< of the last row
    std::uint64_t joined_rows = 0; ///< whose lines look like rows
    std::pair<std::uint64_t, std::uint64_t> first_joined_lines;
    std::string name_as_value; ///< a name of the header that its column has too
  };

  bool is_sheet() const { return !about().origin.sheets.empty(); }

  std::optional<std::string_view> key_cell() const {
    if (!key_) return std::nullopt;
    return *key_ < rows_->size() ? without_formula(trimmed((*rows_)[*key_])) : std::string_view{};
  }

  /// As in files that were joined with cat.
  bool repeats_header() const {
    return std::ranges::any_of(layout_.header, [this](const header_row& header) {
      if (rows_->size() < 2 || rows_->size() != header.cells.size()) return false;
      for (std::size_t i = 0; i < rows_->size(); ++i)
        if (trimmed((*rows_)[i]) != header.cells[i]) return false;
      return true;
    });
  }

  result<bool> next_row() {
    for (;;) {
      if (auto more = rows_->next(); !more || !*more) return more;
      if (!repeats_header()) break;
      if (odd_.header_again_line == 0) odd_.header_again_line = rows_->line();
    }
    const auto& row = *rows_;
    ++records_;
    // Without quotation marks, the only sign of a line break in a cell is a short row.
    bool fits = layout_.dialect.quotes || row.size() >= columns_.size();
    for (auto i = columns_.size(); i < row.size(); ++i)
      fits = fits && trimmed(row[i]).empty();
    if (fits) return true;
    const auto header = layout_.has_header ? "the header in " + to_string(place{layout_.first_line}) + " has "
                                           : std::string{"--columns names "};
    return refusal(to_string(place{row.line()}) + " has " + counted(row.size(), "cell") + ", but " + header +
                   std::to_string(columns_.size()) + ". Put cells that contain " +
                   in_quotes({&layout_.dialect.delimiter, 1}) +
                   " in quotation marks, or name another --delimiter or --header-line");
  }

  result<void> make_columns() {
    names_ = distinct_names(layout_.names);
    if (auto fit = check_points(given().points, names_); !fit) return fit;
    const auto types = given_types(names_, given());
    if (!types) return types.error();
    const auto key = choose_key(names_, given());
    if (!key) return key.error();
    key_ = *key;
    if (key_) describe().key_field = names_[*key_];
    if (key_ && given().each_stored) stored_.emplace(names_);
    columns_.clear();
    labels_.clear();
    for (std::size_t i = 0; i < names_.size(); ++i) {
      columns_.emplace_back(names_[i], (*types)[i]);
      net::append_json_string(labels_.emplace_back(), names_[i]);
      labels_.back() += ':';
    }
    return {};
  }

  void observe_lines(const csv_rows& row) {
    const auto last = reader().lines();
    if (last != row.line() && lines_are_rows(row, layout_.dialect.delimiter, columns_.size()) &&
        odd_.joined_rows++ == 0)
      odd_.first_joined_lines = {row.line(), last};
  }

  void observe_cells(const csv_rows& row) {
    const auto hash = stored_ ? stored_columns::row_of(key_cell().value_or("")) : 0;
    for (std::size_t i = 0; i < std::min(row.size(), columns_.size()); ++i) {
      const auto cell = trimmed(row[i]);
      if (cell.empty()) continue;
      columns_[i].observe(cell, {row.line()});
      if (stored_) (*stored_)[i].add_cell(hash, row[i]);
      if (cell == layout_.names[i]) odd_.name_as_value = cell;
    }
  }

  result<void> observe_rows(const progress_sink& progress) {
    if (auto made = make_columns(); !made) return made;
    if (auto rewound = rewind(); !rewound) return rewound;
    odd_ = {};
    whole_keys_ = true;
    auto named = layout_.names.size();
    while (named > 0 && layout_.names[named - 1].empty())
      --named;
    for (;;) {
      const auto more = next_row();
      if (!more) return more.error();
      if (!*more) return {};
      const auto& row = *rows_;
      observe_cells(row);
      observe_lines(row);
      odd_.last_is_short = row.size() < named;
      if (odd_.last_is_short && odd_.short_rows++ == 0) odd_.first_short_line = row.line();
      const bool totals = is_word_for_total(row[0]) || (row.size() > 1 && is_word_for_total(row[1]));
      odd_.totals_line = totals ? row.line() : 0;
      if (const auto key = key_cell(); key && whole_keys_)
        whole_keys_ = std::ranges::all_of(without_zero_fraction(*key), is_digit);
      progress(position(), size());
    }
  }

  /// Spreadsheets separate cells by semicolons where numbers have a decimal comma.
  column::usual_mark usual_mark() const {
    using enum column::usual_mark;
    if (is_sheet()) return point;
    const auto any = [this](auto test) { return std::ranges::any_of(columns_, test); };
    const bool semicolons = layout_.dialect.delimiter == ';';
    const bool points = any(&column::shows_decimal_point);
    const bool commas = any(&column::shows_decimal_comma);
    const bool sure_commas = (commas && semicolons) || any(&column::surely_has_decimal_comma);
    if (sure_commas) return points ? both : shown_comma;
    if (points) return !semicolons || any(&column::groups_by_commas) ? shown_point : point;
    if (!semicolons && any(&column::has_amounts_with_points)) return shown_point;
    if (commas || semicolons) return comma;
    return layout_.dialect.delimiter == ',' ? point : unknown;
  }

  /// In a table of text no types tell the header from a record.
  void report_header_like_record() {
    const auto is_text = [](const column& one) { return one.type() == column_type::text; };
    if (!layout_.has_header || given().header_line != 0 || !std::ranges::all_of(columns_, is_text)) return;
    const auto address = std::ranges::find_if(layout_.names, is_mail_or_web_address);
    const auto& sign = address != layout_.names.end() ? *address : odd_.name_as_value;
    if (!sign.empty())
      describe().warnings.push_back(to_string(place{layout_.first_line}) + " is taken for the header, but " +
                                    in_quotes(sign) +
                                    " looks like a value; if it is a record, add --columns A,B,C");
  }

  void report_damage() {
    auto& found = describe();
    found.record_count = records_;
    found.ends_within_line = !is_sheet() && reader().ends_within_line();
    found.is_cut = found.ends_within_line && odd_.last_is_short;
    if (layout_.skips_full_row) found.damage = "a row above the header may be a record";
    if (odd_.joined_rows > 0)
      found.damage = "quotation marks join " + to_string(place{odd_.first_joined_lines.first}) +
                     " with lines that look like rows";
    if (odd_.short_rows > 0)
      found.damage = to_string(place{odd_.first_short_line}) + " has fewer cells than columns";
  }

  void report_odd_rows() {
    auto& warnings = describe().warnings;
    if (!layout_.doubt.empty()) warnings.push_back(layout_.doubt);
    if (!layout_.further_header.empty()) {
      warnings.push_back(layout_.further_header);
      const auto rows = std::to_string(layout_.likely_header_rows);
      describe().suggestions.push_back(
          {"--header-rows", rows, "Join " + rows + " rows to the names of the columns"});
    }
    if (odd_.joined_rows > 0)
      warnings.push_back("quotation marks join lines that look like rows in " +
                         counted(odd_.joined_rows, "record") + ", first lines " +
                         std::to_string(odd_.first_joined_lines.first) + " to " +
                         std::to_string(odd_.first_joined_lines.second) +
                         "; if a mark is text, put its cell in quotation marks and double it");
    if (odd_.short_rows > 0)
      warnings.push_back("fewer cells than columns in " + counted(odd_.short_rows, "row") + ", first in " +
                         to_string(place{odd_.first_short_line}) + "; the last fields are left out");
    if (odd_.header_again_line != 0)
      warnings.push_back("rows that repeat the header are left out, first in " +
                         to_string(place{odd_.header_again_line}));
    if (odd_.totals_line != 0)
      warnings.push_back(to_string(place{odd_.totals_line}) +
                         " looks like a row of totals, and is stored as a record; remove it if it is none");
  }

  result<void> decide_columns() {
    report_odd_rows();
    auto& warnings = describe().warnings;
    const auto mark = usual_mark();
    std::string ambiguities;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      auto& one = columns_[i];
      if (const auto decided = one.decide(mark, warnings, stored_ ? &(*stored_)[i] : nullptr); !decided) {
        given().on_question(one.open_question());
        ambiguities += (ambiguities.empty() ? "" : "\n") + decided.error().detail;
      }
      const auto& written = layout_.names[i];
      if (one.cells() == 0 && written.empty()) continue;
      describe().columns.emplace_back(one.name(), one.type());
      if (one.name() != written)
        warnings.push_back("column " + std::to_string(i + 1) + " has " +
                           (written.empty() ? "no name" : "the name of an earlier one") +
                           ", and is stored as " + in_quotes(one.name()));
    }
    if (!ambiguities.empty()) return refusal(ambiguities);
    for (const auto& point : given().points)
      describe().columns.emplace_back(point.field, column_type::point);
    report_header_like_record();
    whole_keys_ = whole_keys_ && key_ && columns_[*key_].type() == column_type::number;
    return {};
  }

  std::optional<format> named_as_;
  table_layout layout_;
  std::optional<csv_rows> rows_;
  std::vector<column> columns_;
  std::optional<stored_columns> stored_; ///< Only a sync has them.
  std::vector<std::string> names_;
  std::vector<std::string> labels_; ///< "name": for each column
  std::optional<std::size_t> key_;
  bool whole_keys_ = false; ///< all keys are numbers like 12 or 12.0
  std::uint64_t records_ = 0;
  oddities odd_;
  std::string json_;
};

} // namespace

std::unique_ptr<source> table_source(files::text_reader from, options given, std::optional<format> named_as) {
  return std::make_unique<table_file>(std::move(from), std::move(given), named_as);
}

} // namespace troupe::importer
