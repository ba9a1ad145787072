#include "formats/import/cell.hpp"

#include "formats/import/dates.hpp"
#include "formats/import/numbers.hpp"
#include "formats/import/points.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <array>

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

bool append_typed(std::string& out, std::string_view cell, const cell_reading& how) {
  if (how.type == column_type::number || how.type == column_type::decimal_comma) {
    const auto before = out.size();
    const auto kind = append_cell_number(out, how.is_forced ? without_unit(cell) : cell,
                                         how.type == column_type::number ? '.' : ',');
    if (kind == number_kind::code && !how.is_forced) out.resize(before);
    return out.size() > before;
  }
  if (how.type == column_type::point) {
    const auto json = point_json(cell);
    out += json.value_or("");
    return json.has_value();
  }
  if (how.type == column_type::boolean) {
    if (!how.is_forced && !is_one_of(cell, true_words) && !is_one_of(cell, false_words)) return false;
    const bool truth = is_one_of(cell, true_words) || is_one_of(cell, short_true_words);
    if (!truth && !is_one_of(cell, false_words) && !is_one_of(cell, short_false_words)) return false;
    out += truth ? "true" : "false";
    return true;
  }
  auto date = read_date(cell);
  if (date && how.type == column_type::date_mdy) date = date->month_first();
  if (!date || !date->exists() || (date->short_year && !how.is_forced)) return false;
  out += '"';
  append_date(out, *date, how.fraction_digits);
  out += '"';
  return true;
}

} // namespace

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

bool cell_reading::append(std::string& out, std::string_view cell) const {
  const auto content =
      is_forced && type != column_type::text ? trimmed(without_formula(trimmed(cell))) : trimmed(cell);
  if (content.empty()) return true;
  if (type == column_type::list) {
    append_list(out, content, separator);
    return true;
  }
  if (type != column_type::text && (append_typed(out, content, *this) || is_one_of(content, missing_marks)))
    return true;
  net::append_json_string(out, without_formula(cell));
  return type == column_type::text;
}

} // namespace troupe::importer
