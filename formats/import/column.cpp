#include "formats/import/column.hpp"

#include "base/utf8.hpp"
#include "formats/import/dates.hpp"
#include "formats/import/numbers.hpp"
#include "formats/import/points.hpp"
#include "formats/json/text.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

template <std::size_t count>
using words = std::array<std::string_view, count>;

constexpr words<10> missing_marks{"na", "n/a", "#n/a", "nan", "null", "none", "\\n", "-", "\u2013", "\u2014"};
/// Spreadsheets save booleans in the language of their user.
constexpr words<5> true_words{"true", "yes", "wahr", "vrai", "verdadero"};
constexpr words<5> false_words{"false", "no", "falsch", "faux", "falso"};
/// Only in a column that is said to be boolean.
constexpr words<4> short_true_words{"1", "y", "t", "on"};
constexpr words<4> short_false_words{"0", "n", "f", "off"};

template <std::size_t count>
bool is_one_of(std::string_view cell, const words<count>& list) {
  return std::ranges::any_of(list, [cell](std::string_view word) { return same_name(cell, word); });
}

std::optional<cell_kind> kind_of_number(std::string_view cell) {
  std::string unused;
  const auto with_point = append_cell_number(unused, cell, '.');
  const auto mark = std::ranges::find_if(cell, [](char c) { return c == '.' || c == ','; });
  unused.clear();
  const auto with_comma = mark == cell.end() ? with_point : append_cell_number(unused, cell, ',');
  if (with_point == number_kind::none && with_comma == number_kind::none) return std::nullopt;
  if (with_point == number_kind::code || with_comma == number_kind::code) return cell_kind::code;
  if (with_comma == number_kind::address) return cell_kind::address;
  if (mark == cell.end()) return cell_kind::number;
  if (with_comma == number_kind::none) return cell_kind::point_number;
  if (with_point == number_kind::none) return cell_kind::comma_number;
  return *mark == '.' ? cell_kind::point_either : cell_kind::comma_either;
}

/// `expected`: the column is said to hold dates.
cell_kind kind_of_date(const written_date& date, bool expected) {
  const bool day_first = date.exists();
  const bool month_first = date.separator != 0 ? date.month_first().exists() : day_first;
  if (!day_first && !month_first) return cell_kind::text;
  // 1.2.10 and 10-11-12 are versions and codes more often than dates.
  if (date.short_year && !expected)
    return date.separator == '.' || date.separator == '-' ? cell_kind::text : cell_kind::short_date;
  if (date.separator == 0 || date.day == date.month) return cell_kind::date;
  if (day_first != month_first) return day_first ? cell_kind::dmy_date : cell_kind::mdy_date;
  return date.separator == '.' ? cell_kind::dotted_date : cell_kind::date_either;
}

cell_kind classify(std::string_view cell, bool type_given, std::size_t& fraction_digits) {
  if (is_digit(cell.back()))
    if (const auto kind = kind_of_number(cell)) return *kind;
  if (const auto date = read_date(cell)) {
    fraction_digits = std::max(fraction_digits, date->fraction.size());
    return kind_of_date(*date, type_given);
  }
  if (const auto bare = without_unit(cell); bare.size() < cell.size())
    if (const auto kind = kind_of_number(bare)) return type_given ? *kind : cell_kind::amount;
  constexpr std::size_t longest_word = 9;
  if (cell.size() > longest_word) return cell_kind::text;
  if (is_one_of(cell, missing_marks)) return cell_kind::missing;
  if (same_name(cell, "no")) return cell_kind::no;
  return is_one_of(cell, true_words) || is_one_of(cell, false_words) ? cell_kind::boolean : cell_kind::text;
}

bool is_list_of_integers(std::string_view cell) {
  return is_digit(cell.front()) && is_digit(cell.back()) && cell.find(',') != std::string_view::npos &&
         cell.find_first_not_of("0123456789,") == std::string_view::npos;
}

bool has_type(cell_kind kind, column_type type) {
  switch (type) {
  case column_type::text:
  case column_type::point:
  case column_type::list: return true;
  case column_type::boolean: return kind == cell_kind::boolean || kind == cell_kind::no;
  case column_type::number: return is_number(kind) && kind != cell_kind::comma_number;
  case column_type::decimal_comma:
    return (is_number(kind) && kind != cell_kind::point_number) || kind == cell_kind::address;
  case column_type::date:
  case column_type::date_dmy: return is_date(kind) && kind != cell_kind::mdy_date;
  case column_type::date_mdy: return is_date(kind) && kind != cell_kind::dmy_date;
  }
  return false;
}

std::string noun_of(column_type type) {
  if (type == column_type::boolean) return "boolean";
  return type == column_type::number || type == column_type::decimal_comma ? "number" : "date";
}

/// As an answer to a question: its label, and what follows its option in a sentence.
std::pair<const char*, const char*> wording_of(column_type type) {
  switch (type) {
  case column_type::number: return {"Decimal point", " for a decimal point, "};
  case column_type::decimal_comma: return {"Decimal comma", " for a decimal comma, "};
  case column_type::list: return {"Lists", " for lists, "};
  case column_type::date_dmy: return {"Day first", " if the day comes first, "};
  case column_type::date_mdy: return {"Month first", " if the month does, "};
  default: return {"Keep as text", ""};
  }
}

} // namespace

cell_kind kind_of(std::string_view cell) {
  std::size_t unused = 0;
  return classify(cell, false, unused);
}

bool is_number(cell_kind kind) {
  return kind >= cell_kind::number && kind <= cell_kind::comma_either;
}

bool is_date(cell_kind kind) {
  return kind >= cell_kind::date;
}

void column::observe(std::string_view cell, place where) {
  constexpr std::size_t example_bytes_max = 100;
  ++cells_;
  if (given_ == column_type::text) return;
  if (const auto inner = trimmed(without_formula(cell)); inner.size() < cell.size() && !inner.empty()) {
    if (given_)
      cell = inner;
    else if (is_number(kind_of(inner)))
      ++numbers_as_text_;
  }
  if (given_ == column_type::list) return observe_separators(cell);
  const auto kind = classify(cell, given_.has_value(), fraction_digits_);
  if ((kind == cell_kind::comma_number || kind == cell_kind::text) && is_list_of_integers(cell)) {
    ++(kind == cell_kind::comma_number ? lists_ : longer_lists_);
  }
  if (kind == cell_kind::amount && kind_of_number(without_unit(cell)) == cell_kind::point_number)
    ++point_amounts_;
  auto& cells = tallies_[static_cast<std::size_t>(kind)];
  if (!cells.has_two_marks && (kind == cell_kind::point_number || kind == cell_kind::comma_number))
    cells.has_two_marks = std::ranges::count_if(cell, [](char c) { return c == '.' || c == ','; }) > 1;
  if (cells.count++ > 0) return;
  cells.first = where;
  cells.example = cut_utf8(cell, example_bytes_max);
}

void column::observe_separators(std::string_view cell) {
  for (std::size_t i = 0; i < separator_ && !is_bracketed(cell); ++i)
    if (cell.find(list_separators[i]) != std::string_view::npos) separator_ = i;
}

std::uint64_t column::count(kinds some) const {
  std::uint64_t sum = 0;
  for (const auto kind : some)
    sum += of(kind).count;
  return sum;
}

std::uint64_t column::numbers() const {
  using enum cell_kind;
  return count({number, point_number, comma_number, point_either, comma_either});
}

std::uint64_t column::dates() const {
  using enum cell_kind;
  return count({date, dmy_date, mdy_date, date_either, dotted_date, short_date});
}

bool column::proves(cell_kind kind) const {
  const auto& cells = of(kind);
  return cells.count > 0 &&
         (cells.has_two_marks || cells.count >= count({cell_kind::point_either, cell_kind::comma_either}));
}

std::string column::example(const tally& cells) {
  return in_quotes(cells.example) + " in " + to_string(cells.first);
}

error column::ambiguous(const std::string& why, std::vector<column_type> types) {
  question_ = {"column " + in_quotes(name_) + " can be read in two ways: " + why, {}};
  auto text = question_.text + ". Add ";
  types.push_back(column_type::text);
  for (const auto type : types) {
    const auto [label, phrase] = wording_of(type);
    question_.choices.push_back({"--type", name_ + "=" + std::string{to_string(type)}, label});
    text += (type == column_type::text ? "or " : "") + type_flag(name_, type) + phrase;
  }
  return refusal(text);
}

result<column_type> column::number_type(usual_mark mark, std::vector<std::string>& warnings) {
  const auto& points = of(cell_kind::point_number);
  const auto& commas = of(cell_kind::comma_number);
  const auto& lone_points = of(cell_kind::point_either);
  const auto& lone_commas = of(cell_kind::comma_either);
  const auto likelier = commas.count > points.count ? column_type::decimal_comma : column_type::number;
  if (given_ || lone_points.count + lone_commas.count == 0) return likelier;
  std::vector choices{column_type::number, column_type::decimal_comma};
  if (commas.count > 0 && points.count == 0 && has_only_lists()) choices.push_back(column_type::list);
  if (points.count > 0 && commas.count > 0)
    return ambiguous("it has " + example(points) + " and " + example(commas), choices);
  const auto why = example(lone_commas.count > 0 ? lone_commas : lone_points) +
                   " may have a decimal mark or a thousands separator";
  const bool assumes_comma = mark == usual_mark::comma || mark == usual_mark::shown_comma;
  const bool assumes_point = !assumes_comma && mark != usual_mark::both;
  if (points.count + commas.count > 0) {
    const auto deciding = points.count > 0 ? cell_kind::point_number : cell_kind::comma_number;
    if (proves(deciding) || (points.count > 0 ? assumes_point : assumes_comma)) return likelier;
    return ambiguous(why + ", and " + example(of(deciding)) + " may be a typing mistake", choices);
  }
  if (mark == usual_mark::shown_point) return column_type::number;
  if (mark == usual_mark::shown_comma) return column_type::decimal_comma;
  if (lone_commas.count > 0 || !assumes_point) return ambiguous(why, choices);
  if (mark == usual_mark::unknown)
    warnings.push_back("column " + in_quotes(name_) + ": " + example(lone_points) +
                       " is read with a decimal point; if points separate thousands, add " +
                       type_flag(name_, column_type::decimal_comma));
  return column_type::number;
}

result<column_type> column::date_type() {
  const auto& days = of(cell_kind::dmy_date);
  const auto& months = of(cell_kind::mdy_date);
  const std::vector choices{column_type::date_dmy, column_type::date_mdy};
  if (const auto& short_years = of(cell_kind::short_date); short_years.count > 0)
    return ambiguous(example(short_years) + " has no century. For the years 1969 to 2068 name the type",
                     choices);
  if (days.count > 0 && months.count > 0 && count({cell_kind::date_either, cell_kind::dotted_date}) > 0)
    return ambiguous("it has " + example(days) + " and " + example(months), choices);
  if (months.count > days.count) return column_type::date_mdy;
  if (const auto& either = of(cell_kind::date_either); days.count == 0 && either.count > 0)
    return ambiguous(example(either) + " may begin with the day or with the month", choices);
  return days.count + of(cell_kind::dotted_date).count > 0 ? column_type::date_dmy : column_type::date;
}

std::string column::doubt_about_commas(usual_mark mark) const {
  const auto& commas = of(cell_kind::comma_number);
  if (const auto& thousands = of(cell_kind::comma_either);
      thousands.count > 0 && 20 * longer_lists_ >= cells_ && mark != usual_mark::shown_comma)
    return example(thousands) + " may be a list, as other cells are";
  // A few such cells among numbers with a point or with thousands are typing mistakes.
  if (!proves(cell_kind::comma_number) || !has_only_lists() || of(cell_kind::point_number).count > 0)
    return {};
  if (longer_lists_ > 0 && mark != usual_mark::shown_comma)
    return example(commas) + " may be a list, as other cells are";
  if (mark == usual_mark::shown_point)
    return example(commas) + " may be a list: other columns have decimal points";
  return {};
}

result<column_type> column::likely_type(usual_mark mark, std::vector<std::string>& warnings) {
  const auto values = cells_ - of(cell_kind::missing).count;
  const auto is_most = [values](std::uint64_t some) { return some > 0 && 2 * some >= values; };
  if (is_most(dates())) return date_type();
  if (of(cell_kind::boolean).count > 0 && is_most(count({cell_kind::boolean, cell_kind::no})))
    return column_type::boolean;
  if (const auto& amounts = of(cell_kind::amount); is_most(amounts.count)) {
    warnings.push_back("column " + in_quotes(name_) + " stays text, because " + example(amounts) +
                       " has a unit; " + type_flag(name_, column_type::number) + " stores the numbers alone");
    return column_type::text;
  }
  if (is_most(numbers_as_text_)) {
    warnings.push_back("column " + in_quotes(name_) +
                       " stays text, because its numbers are marked as text; " +
                       type_flag(name_, column_type::number) + " converts them");
    return column_type::text;
  }
  if (!is_most(numbers())) return column_type::text;
  // Postal codes that begin with 0 must not have another type than the others.
  if (const auto& codes = of(cell_kind::code); codes.count > 0) {
    warnings.push_back("column " + in_quotes(name_) + " stays text, because " + example(codes) +
                       " would change as a number; " + type_flag(name_, column_type::number) +
                       " converts it all the same");
    return column_type::text;
  }
  if (const auto doubt = doubt_about_commas(mark); !doubt.empty()) {
    warnings.push_back("column " + in_quotes(name_) + " stays text, because " + doubt + "; " +
                       type_flag(name_, column_type::list) + " makes arrays, and " +
                       type_flag(name_, column_type::decimal_comma) + " numbers");
    return column_type::text;
  }
  return number_type(mark, warnings);
}

column::tally column::misfits(column_type type) const {
  tally all;
  for (std::size_t i = 0; i < tallies_.size(); ++i) {
    const auto kind = static_cast<cell_kind>(i);
    const auto& cells = tallies_[i];
    if (cells.count == 0 || kind == cell_kind::missing || has_type(kind, type)) continue;
    const auto count = all.count + cells.count;
    if (all.count == 0 || cells.first.line < all.first.line) all = cells;
    all.count = count;
  }
  return all;
}

result<void> column::decide(usual_mark mark, std::vector<std::string>& warnings) {
  const auto type = !given_                          ? likely_type(mark, warnings)
                    : *given_ == column_type::number ? number_type(mark, warnings)
                    : *given_ == column_type::date   ? date_type()
                                                     : result<column_type>{*given_};
  if (!type) return type.error();
  type_ = *type;
  const auto& missing = of(cell_kind::missing);
  const auto title = "column " + in_quotes(name_);
  if (const auto others = misfits(type_); !given_ && others.count > 0) {
    const auto but = " has " + noun_of(type_) + "s but for " + counted(others.count, "cell") + ", such as " +
                     example(others);
    // "yes", "no" and "maybe" are three words.
    if (type_ == column_type::boolean || 2 * others.count >= cells_ - missing.count) {
      type_ = column_type::text;
      warnings.push_back(title + but + "; the whole column stays text");
    } else {
      warnings.push_back(title + but + "; such cells stay text, which comparisons do not find. " +
                         type_flag(name_, column_type::text) + " keeps the whole column as text");
    }
  }
  if (type_ != column_type::text && missing.count > 0)
    warnings.push_back(title + ": left out " + counted(missing.count, "cell") + " without a value, such as " +
                       example(missing));
  return {};
}

bool column::append_typed(std::string& out, std::string_view cell) const {
  if (type_ == column_type::number || type_ == column_type::decimal_comma)
    return append_cell_number(out, given_ ? without_unit(cell) : cell,
                              type_ == column_type::number ? '.' : ',') != number_kind::none;
  if (type_ == column_type::point) {
    const auto json = point_json(cell);
    out += json.value_or("");
    return json.has_value();
  }
  if (type_ == column_type::boolean) {
    const bool truth = is_one_of(cell, true_words) || is_one_of(cell, short_true_words);
    if (!truth && !is_one_of(cell, false_words) && !is_one_of(cell, short_false_words)) return false;
    out += truth ? "true" : "false";
    return true;
  }
  auto date = read_date(cell);
  if (date && type_ == column_type::date_mdy) date = date->month_first();
  if (!date || !date->exists() || (date->short_year && !given_)) return false;
  out += '"';
  append_date(out, *date, fraction_digits_);
  out += '"';
  return true;
}

result<void> column::append(std::string& out, std::string_view cell, place where) const {
  const auto content =
      given_ && type_ != column_type::text ? trimmed(without_formula(trimmed(cell))) : trimmed(cell);
  if (content.empty()) return {};
  if (type_ == column_type::list) {
    append_list(out, content, list_separators[separator_]);
    return {};
  }
  if (type_ != column_type::text) {
    if (append_typed(out, content) || is_one_of(content, missing_marks)) return {};
    if (given_)
      return refusal(to_string(where) + ", column " + in_quotes(name_) + ": " + in_quotes(content) +
                     " does not have the type " + std::string{to_string(type_)} +
                     "; correct the cell, or use " + type_flag(name_, column_type::text));
  }
  net::append_json_string(out, without_formula(cell));
  return {};
}

} // namespace troupe::importer
