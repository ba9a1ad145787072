#include "formats/import/column.hpp"

#include "base/utf8.hpp"
#include "formats/import/numbers.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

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
  const auto kind = classify(cell, given_.has_value(), reading_.fraction_digits);
  if ((kind == cell_kind::comma_number || kind == cell_kind::text) && is_list_of_integers(cell)) {
    ++(kind == cell_kind::comma_number ? lists_ : longer_lists_);
  }
  if (kind == cell_kind::amount) observe_amount(cell);
  if (is_number(kind)) dotted_.observe(cell, kind);
  auto& cells = tallies_[static_cast<std::size_t>(kind)];
  if (!cells.has_two_marks && (kind == cell_kind::point_number || kind == cell_kind::comma_number))
    cells.has_two_marks = std::ranges::count_if(cell, [](char c) { return c == '.' || c == ','; }) > 1;
  if (cells.count++ > 0) return;
  cells.first = where;
  cells.example = cut_utf8(cell, example_bytes_max);
}

void column::observe_amount(std::string_view cell) {
  const auto number = without_unit(cell);
  if (kind_of_number(number) == cell_kind::point_number) ++point_amounts_;
  const auto unit = trimmed(number.data() == cell.data() ? cell.substr(number.size())
                                                         : cell.substr(0, cell.size() - number.size()));
  if (unit_.empty()) unit_ = unit;
  if (unit == unit_) ++amounts_in_unit_;
}

std::string_view column::currency() const {
  const bool is_common = amounts_in_unit_ + of(cell_kind::missing).count == cells_ && unit_ != "%";
  return is_common ? std::string_view{unit_} : "";
}

void column::observe_separators(std::string_view cell) {
  for (std::size_t i = 0; i < list_separators.find(reading_.separator) && !is_bracketed(cell); ++i)
    if (cell.find(list_separators[i]) != std::string_view::npos) reading_.separator = list_separators[i];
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
  if (const auto noun = dotted_.noun(name_, mark == usual_mark::shown_comma); !noun.empty()) {
    warnings.push_back("column " + in_quotes(name_) + " stays text, because it seems to have " +
                       std::string{noun} + "; " + type_flag(name_, column_type::number) + " converts them");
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
    if (std::string unused;
        reading_.is_forced && kind != cell_kind::text && reading_.append(unused, cells.example))
      continue;
    const auto count = all.count + cells.count;
    if (all.count == 0 || cells.first.line < all.first.line) all = cells;
    all.count = count;
  }
  return all;
}

std::string column::but_for(const tally& others) const {
  return "column " + in_quotes(name_) + " has " + noun_of(type()) + "s but for " +
         counted(others.count, "cell") + ", such as " + example(others);
}

result<void> column::decide_by_cells(usual_mark mark, std::vector<std::string>& warnings) {
  const auto found = !given_                          ? likely_type(mark, warnings)
                     : *given_ == column_type::number ? number_type(mark, warnings)
                     : *given_ == column_type::date   ? date_type()
                                                      : result<column_type>{*given_};
  if (!found) return found.error();
  reading_.type = *found;
  const auto others = misfits(type());
  // "yes", "no" and "maybe" are three words.
  if (!given_ && others.count > 0 &&
      (type() == column_type::boolean || 2 * others.count >= cells_ - of(cell_kind::missing).count)) {
    warnings.push_back(but_for(others) + "; the whole column stays text");
    reading_.type = column_type::text;
  }
  return {};
}

/// Fails if a cell has the other order of day and month, or the other decimal mark, than the stored records.
result<void> column::check_agreement(column_type stored) {
  const auto other = other_reading_of(stored);
  const auto& against = of(other == column_type::number          ? cell_kind::point_number
                           : other == column_type::decimal_comma ? cell_kind::comma_number
                           : other == column_type::date_mdy      ? cell_kind::mdy_date
                                                                 : cell_kind::dmy_date);
  if (against.count == 0) return {};
  question_ = {"column " + in_quotes(name_) + ": " + example(against) +
                   " contradicts the stored records, which seem to have been read as " +
                   std::string{to_string(stored)} + ", so unchanged cells would get other values",
               {{"--type", name_ + "=" + std::string{to_string(other)}, wording_of(other).first}}};
  return refusal(question_.text + ". Nothing was changed; correct the cell, or add " +
                 type_flag(name_, other));
}

/// Fails if some cells give their stored values by the reading of the column, and others by the opposite one.
result<void> column::check_one_reading(const stored_column& stored, std::vector<std::string>& warnings) {
  const auto conflict = stored.conflict_in(reading_);
  if (!conflict) return {};
  if (conflict->is_outvoted) {
    warnings.push_back("column " + in_quotes(name_) + " is read as " + std::string{to_string(type())} +
                       ", so " + in_quotes(conflict->other_cell) +
                       " counts as corrected; it would keep its stored value as " +
                       std::string{to_string(other_reading_of(type()))});
    return {};
  }
  const auto remedy = conflict->has_one_reading ? type() : column_type::text;
  question_ = {
      "column " + in_quotes(name_) + " contradicts the stored records: " + in_quotes(conflict->cell) +
          " keeps its value only as " + std::string{to_string(type())} + ", and " +
          in_quotes(conflict->other_cell) + " only as " + std::string{to_string(other_reading_of(type()))},
      {{"--type", name_ + "=" + std::string{to_string(remedy)}, wording_of(remedy).first}}};
  return refusal(question_.text + ". Nothing was changed; write the cells alike, or add " +
                 type_flag(name_, remedy));
}

result<void> column::decide(usual_mark mark, std::vector<std::string>& warnings,
                            const stored_column* stored) {
  std::vector<std::string> own_warnings;
  auto decided = decide_by_cells(mark, own_warnings);
  // As numbers, 3.1 and 3.10 would become one.
  if (!given_ && dotted_.has_versions(name_)) stored = nullptr;
  const auto kept =
      stored != nullptr ? stored->reading_instead_of(reading_, decided.has_value()) : std::nullopt;
  const auto title = "column " + in_quotes(name_);
  // An option decides, unless it leaves the order of dates or a decimal comma to the cells.
  const bool is_overridden = kept && given_ == type() && given_ != column_type::date && kept->type != type();
  if (is_overridden && given_ == column_type::number)
    warnings.push_back(title + " is read with a decimal point, unlike its stored records; " +
                       type_flag(name_, kept->type) + " keeps them");
  if (!kept || is_overridden) {
    warnings.insert(warnings.end(), own_warnings.begin(), own_warnings.end());
    if (!decided) return decided;
  } else {
    if (kept->type != type() && stored->proves(*kept))
      if (auto agrees = check_agreement(kept->type); !agrees) return agrees;
    // A cell that was corrected from 04/03 to 03/04 looks like an unchanged one that was read the other way.
    if (kept->type != type() && stored->witnesses_of(*kept) == 1)
      warnings.push_back(title + " is read as " + std::string{to_string(kept->type)} +
                         ", because that keeps the stored value of one cell; if that cell was corrected "
                         "instead, repeat the import with " +
                         type_flag(name_, other_reading_of(kept->type)));
    else if (decided && (kept->type != type() || kept->separator != reading_.separator))
      warnings.push_back(title + " is read as " + std::string{to_string(kept->type)} +
                         ", like its stored records" +
                         (kept->type != type() ? "; " + type_flag(name_, type()) + " changes them" : ""));
    reading_ = *kept;
  }
  if (stored != nullptr && (!given_ || given_ == column_type::date))
    if (auto agrees = check_one_reading(*stored, warnings); !agrees) return agrees;
  if (const auto others = misfits(type()); !given_ && others.count > 0)
    warnings.push_back(but_for(others) + "; such cells stay text, which comparisons do not find. " +
                       type_flag(name_, column_type::text) + " keeps the whole column as text");
  if (const auto& missing = of(cell_kind::missing); type() != column_type::text && missing.count > 0)
    warnings.push_back(title + ": left out " + counted(missing.count, "cell") + " without a value, such as " +
                       example(missing));
  return {};
}

result<void> column::append(std::string& out, std::string_view cell, place where) const {
  if (reading_.append(out, cell) || !given_) return {};
  return refusal(to_string(where) + ", column " + in_quotes(name_) + ": " +
                 in_quotes(trimmed(without_formula(trimmed(cell)))) + " does not have the type " +
                 std::string{to_string(reading_.type)} + "; correct the cell, or use " +
                 type_flag(name_, column_type::text));
}

} // namespace troupe::importer
