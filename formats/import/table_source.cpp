// CSV and TSV: each row becomes a JSON object with the names of the header.

#include "formats/import/column.hpp"
#include "formats/import/formats.hpp"
#include "formats/import/points.hpp"
#include "formats/import/table_rows.hpp"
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

class table_file final : public text_source {
public:
  table_file(files::text_reader from, options given, std::optional<format> named_as)
      : text_source(std::move(from), std::move(given)), named_as_(named_as) {}

  result<void> analyse(const progress_sink& progress) override {
    auto layout = detect_layout(reader(), given(), named_as_, about().origin);
    if (!layout) return layout.error();
    const auto& found = rows_.emplace(reader(), *std::move(layout), given()).layout();
    if (is_sheet()) {
      describe().form = format::xlsx;
      describe().encoding.clear();
    } else {
      describe().form = found.dialect.delimiter == '\t' ? format::tsv : format::csv;
      describe().delimiter = found.dialect.delimiter;
    }
    describe().header_line = found.has_header ? found.first_line : 0;
    if (found.names.empty()) return {};
    const auto observe = [&] {
      observe_cells(rows_->row());
      progress(position(), size());
    };
    if (auto surveyed = rows_->survey(
            columns_, [this] { return make_columns(); }, observe);
        !surveyed)
      return surveyed;
    rows_->report(describe());
    if (stored_)
      if (auto read = stored_->add_stored(given()); !read) return read;
    return decide_columns();
  }

  result<void> rewind() override { return rows_->rewind(); }

  result<bool> next(item& into) override {
    if (auto more = rows_->next(); !more || !*more) return more;
    const auto& row = rows_->row();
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
    const auto cell_of = [this, &row](const std::string& name) {
      const auto at = find_name(names_, name).value_or(SIZE_MAX);
      return std::string{at < row.size() ? row[at] : ""};
    };
    if (auto added = add_points(json_, given().points, cell_of, into.where); !added) return added.error();
    auto key = key_cell();
    if (key && whole_keys_) key = without_zero_fraction(*key);
    put_record(into, key, rows_->number(), json_);
    return true;
  }

private:
  bool is_sheet() const { return !about().origin.sheets.empty(); }

  std::optional<std::string_view> key_cell() const {
    if (!key_) return std::nullopt;
    const auto& row = rows_->row();
    return *key_ < row.size() ? without_formula(trimmed(row[*key_])) : std::string_view{};
  }

  result<void> make_columns() {
    names_ = distinct_names(rows_->layout().names);
    whole_keys_ = true;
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

  void observe_cells(const csv_rows& row) {
    const auto hash = stored_ ? stored_columns::row_of(key_cell().value_or("")) : 0;
    for (std::size_t i = 0; i < std::min(row.size(), columns_.size()); ++i) {
      const auto cell = trimmed(row[i]);
      if (cell.empty()) continue;
      columns_[i].observe(cell, {row.line()});
      if (stored_) (*stored_)[i].add_cell(hash, row[i]);
    }
    if (const auto key = key_cell(); key && whole_keys_)
      whole_keys_ = std::ranges::all_of(without_zero_fraction(*key), is_digit);
  }

  /// Spreadsheets separate cells by semicolons where numbers have a decimal comma.
  column::usual_mark usual_mark() const {
    using enum column::usual_mark;
    if (is_sheet()) return point;
    const char delimiter = rows_->layout().dialect.delimiter;
    const bool semicolons = delimiter == ';';
    // Only quantities are evidence.
    const auto any = [&](auto test) {
      return std::ranges::any_of(
          columns_, [&](const column& one) { return (one.*test)() && !one.has_codes(semicolons); });
    };
    const bool points = any(&column::shows_decimal_point);
    const bool commas = any(&column::shows_decimal_comma);
    const bool sure_commas = (commas && semicolons) || any(&column::surely_has_decimal_comma);
    if (sure_commas) return points ? both : shown_comma;
    if (points) return !semicolons || any(&column::groups_by_commas) ? shown_point : point;
    if (!semicolons && any(&column::has_amounts_with_points)) return shown_point;
    if (commas || semicolons) return comma;
    return delimiter == ',' ? point : unknown;
  }

  std::string shape() const {
    std::string object;
    for (const auto& [name, type] : about().columns) {
      object += object.empty() ? '{' : ',';
      net::append_json_string(object, name);
      object += ":0";
    }
    return object + '}';
  }

  result<void> decide_columns() {
    auto& warnings = describe().warnings;
    const auto mark = usual_mark();
    std::string ambiguities;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      auto& one = columns_[i];
      if (const auto decided = one.decide(mark, warnings, stored_ ? &(*stored_)[i] : nullptr); !decided) {
        given().on_question(one.open_question());
        ambiguities += (ambiguities.empty() ? "" : "\n") + decided.error().detail;
      }
      const auto& written = rows_->layout().names[i];
      if (one.cells() == 0 && written.empty()) continue;
      describe().columns.emplace_back(one.name(), one.type());
      if (const auto currency = one.currency(); !currency.empty() && one.type() == column_type::text)
        describe().suggestions.push_back(
            {"--type", one.name() + "=number",
             "Store " + in_quotes(one.name()) + " as numbers, without " + std::string{currency}});
      if (one.name() != written)
        warnings.push_back("column " + std::to_string(i + 1) + " has " +
                           (written.empty() ? "no name" : "the name of an earlier one") +
                           ", and is stored as " + in_quotes(one.name()));
    }
    if (!ambiguities.empty()) return refusal(ambiguities);
    for (const auto& point : given().points)
      describe().columns.emplace_back(point.field, column_type::point);
    describe().shape = shape();
    whole_keys_ = whole_keys_ && key_ && columns_[*key_].type() == column_type::number;
    return {};
  }

  std::optional<format> named_as_;
  std::optional<table_rows> rows_;
  std::vector<column> columns_;
  std::optional<stored_columns> stored_; ///< none without stored records
  std::vector<std::string> names_;
  std::vector<std::string> labels_; ///< "name": for each column
  std::optional<std::size_t> key_;
  bool whole_keys_ = false; ///< all keys are numbers like 12 or 12.0
  std::string json_;
};

} // namespace

std::unique_ptr<source> table_source(files::text_reader from, options given, std::optional<format> named_as) {
  return std::make_unique<table_file>(std::move(from), std::move(given), named_as);
}

} // namespace troupe::importer
