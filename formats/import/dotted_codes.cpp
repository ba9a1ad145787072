#include "formats/import/dotted_codes.hpp"

#include "formats/json/text.hpp"

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

constexpr auto words_for_versions = std::to_array<std::string_view>(
    {"version", "versions", "ver", "release", "revision", "firmware", "section", "chapter", "clause"});
constexpr auto words_for_amounts = std::to_array<std::string_view>(
    {"price", "cost", "amount", "total", "fee", "rate", "weight", "preis", "prix", "precio", "eur", "usd"});
constexpr auto words_for_codes = std::to_array<std::string_view>(
    {"id", "key", "code", "sku", "nr", "article", "artikel", "artikelnr", "artikelnummer", "ref", "phone"});

} // namespace

void dotted_codes::observe(std::string_view cell, cell_kind kind) {
  ++cells_;
  if (kind == cell_kind::number) return;
  if (kind == cell_kind::comma_number && cell.find(',') == std::string_view::npos) {
    if (grouped_++ > 0 && cell.size() != grouped_bytes_) grouped_differ_in_length_ = true;
    grouped_bytes_ = cell.size();
  }
  const auto point = cell.find('.');
  const auto fraction = point == std::string_view::npos ? "" : cell.substr(point + 1);
  has_final_zero_ = has_final_zero_ || (fraction.size() == 2 && fraction[0] != '0' && fraction[1] == '0');
  if (has_other_fractions_) return;
  const auto major = net::parse_u64(cell.substr(0, point)).value_or(major_end);
  const auto minor = net::parse_u64(fraction).value_or(minor_end);
  has_other_fractions_ =
      major >= major_end || minor >= minor_end || (fraction.size() > 1 && fraction[0] == '0');
  if (!has_other_fractions_) versions_.set(major * minor_end + minor);
}

/// Only a final zero makes a version another number. Beside 3.1 or 3.9, the cell 3.10 is no decimal fraction.
bool dotted_codes::has_versions(std::string_view column_name) const {
  if (!has_final_zero_ || name_has_word(column_name, words_for_amounts)) return false;
  if (name_has_word(column_name, words_for_versions)) return true;
  for (std::size_t first = 0; first < versions_.size() && !has_other_fractions_; first += minor_end)
    for (std::size_t minor = 10; minor < minor_end; minor += 10)
      if (versions_[first + minor] &&
          (versions_[first + minor / 10] || (minor == 10 && versions_[first + 9])))
        return true;
  return false;
}

std::string_view dotted_codes::noun(std::string_view column_name, bool has_decimal_commas) const {
  if (has_versions(column_name)) return "versions";
  if (grouped_ == 0 || name_has_word(column_name, words_for_amounts)) return {};
  // Quantities differ in length, or at least their first group is short.
  const bool are_alike = grouped_ == cells_ && !grouped_differ_in_length_ && grouped_bytes_ % 4 == 3 &&
                         (cells_ > 1 || !has_decimal_commas);
  return are_alike || name_has_word(column_name, words_for_codes) ? "codes" : "";
}

} // namespace troupe::importer
