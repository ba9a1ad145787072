#include "formats/import/stored_columns.hpp"

#include "base/hash.hpp"
#include "base/json_cursor.hpp"
#include "base/rfc3339.hpp"
#include "formats/import/dates.hpp"
#include "formats/import/json_paths.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

constexpr std::size_t sampled_cell_bytes_max = 256;

column_type type_of_stored(std::string_view json) {
  switch (json.front()) {
  case '"': return parse_rfc3339(json.substr(1, json.size() - 2)) ? column_type::date : column_type::text;
  case '[': return column_type::list;
  case '{': return column_type::point;
  case 't':
  case 'f': return column_type::boolean;
  default: return column_type::number;
  }
}

/// Returns what type_of_stored() says of the values that a column of this type gives.
column_type stored_as(column_type type) {
  if (type == column_type::decimal_comma) return column_type::number;
  return type == column_type::date_dmy || type == column_type::date_mdy ? column_type::date : type;
}

/// Another program may have written 1.25 for 1.250.
bool is_same_value(std::string_view a, std::string_view b) {
  return a == b || (is_json_number(a) && is_json_number(b) && parse_json_number(a) == parse_json_number(b));
}

cell_reading rival_of(cell_reading reading) {
  reading.type = other_reading_of(reading.type);
  return reading;
}

} // namespace

column_type other_reading_of(column_type type) {
  switch (type) {
  case column_type::number: return column_type::decimal_comma;
  case column_type::decimal_comma: return column_type::number;
  case column_type::date:
  case column_type::date_dmy: return column_type::date_mdy;
  case column_type::date_mdy: return column_type::date_dmy;
  default: return type;
  }
}

void stored_column::add_cell(std::uint64_t row, std::string_view cell) {
  if (trimmed(cell).empty() || cell.size() > sampled_cell_bytes_max) return;
  auto& alike = samples_.at(static_cast<std::size_t>(kind_of(trimmed(cell))));
  if (alike.size() == cells_max_) {
    if (row >= alike.rbegin()->first) return;
    alike.erase(std::prev(alike.end()));
  }
  alike.emplace(row, sample{std::string{cell}});
}

void stored_column::add_stored(std::uint64_t row, std::string_view json) {
  if (json == "null") json = {};
  for (auto& alike : samples_)
    if (const auto found = alike.find(row); found != alike.end())
      found->second.stored = json.substr(0, 4 * sampled_cell_bytes_max);
  if (json.empty()) return;
  const auto type = type_of_stored(json);
  ++stored_types_[type];
  if (type == column_type::text && !has_convertible_text_) {
    const auto text = trimmed(json.substr(1, json.size() - 2));
    const auto kind = text.empty() ? cell_kind::missing : kind_of(text);
    has_convertible_text_ = kind != cell_kind::text && kind != cell_kind::missing;
  }
  if (type != column_type::date || fraction_digits_ == 0U) return;
  if (const auto date = read_date(json.substr(1, json.size() - 2)); date && date->has_time)
    fraction_digits_ = std::min(fraction_digits_.value_or(SIZE_MAX), date->fraction.size());
}

std::size_t stored_column::reproduced_by(const cell_reading& reading, const cell_reading* rival) const {
  std::size_t count = 0;
  for (const auto& alike : samples_)
    for (const auto& [row, one] : alike) {
      std::string json;
      const bool fits = reading.append(json, one.cell);
      if (!one.stored || !is_same_value(json, *one.stored)) continue;
      if (rival == nullptr || (fits && rival->append(json, one.cell))) ++count;
    }
  return count;
}

std::size_t stored_column::fitting(const cell_reading& reading) const {
  std::size_t count = 0;
  for (const auto& alike : samples_)
    for (const auto& [row, one] : alike)
      if (std::string json; reading.append(json, one.cell)) ++count;
  return count;
}

std::size_t stored_column::witnesses_of(const cell_reading& reading) const {
  const auto rival = rival_of(reading);
  if (rival == reading) return 0;
  const auto count = reproduced_by(reading, &rival);
  return count - std::min(count, reproduced_by(rival, &reading));
}

std::optional<stored_column::conflict> stored_column::conflict_in(const cell_reading& reading) const {
  const auto rival = rival_of(reading);
  std::vector<const sample*> supporting;
  std::vector<const sample*> opposing;
  const sample* misfit = nullptr;
  for (const auto& alike : samples_)
    for (const auto& [row, one] : alike) {
      std::string own;
      std::string other;
      const bool fits = reading.append(own, one.cell);
      const bool fits_rival = rival.append(other, one.cell);
      if (!one.stored || is_same_value(own, other)) continue;
      if (is_same_value(own, *one.stored)) supporting.push_back(&one);
      if (!fits_rival || !is_same_value(other, *one.stored)) continue;
      opposing.push_back(&one);
      if (!fits) misfit = &one;
    }
  if (supporting.empty() || opposing.empty()) return std::nullopt;
  return conflict{supporting.front()->cell, (misfit != nullptr ? misfit : opposing.front())->cell,
                  misfit == nullptr, misfit == nullptr && opposing.size() < supporting.size()};
}

bool stored_column::has_two_readings(const cell_reading& reading) const {
  for (const auto& alike : samples_)
    for (const auto& [row, one] : alike) {
      std::string first;
      std::string second;
      if (reading.append(first, one.cell) && rival_of(reading).append(second, one.cell) && first != second)
        return true;
    }
  return false;
}

/// Returns the separators of lists, with those first that the cells have.
std::string stored_column::likely_separators() const {
  std::string all{list_separators};
  std::stable_partition(all.begin(), all.end(), [this](char separator) {
    for (const auto& alike : samples_)
      for (const auto& [row, one] : alike)
        if (one.cell.find(separator) != std::string::npos && !is_bracketed(one.cell)) return true;
    return false;
  });
  return all;
}

/// Of readings that reproduce equally many values, the earlier one is taken.
std::vector<cell_reading> stored_column::candidates(const cell_reading& own, bool decided) const {
  using enum column_type;
  std::vector<cell_reading> all;
  if (decided) all.push_back(own);
  // With --type only the variants of that type are left. Of those only dates can be undecided.
  const auto is_allowed = [&](column_type type) {
    return !own.is_forced || type == (decided ? stored_as(own.type) : date);
  };
  for (const bool forced : {own.is_forced, true})
    for (const auto type : {text, number, boolean, date, list, point}) {
      if (!stored_types_.contains(type) || !is_allowed(type)) continue;
      cell_reading one{type == date ? date_dmy : type, forced,
                       fraction_digits_.value_or(own.fraction_digits)};
      if (type == stored_as(own.type))
        one.type = own.type;
      else if (fitting(rival_of(one)) > fitting(one))
        one = rival_of(one);
      for (const char separator : type == list ? likely_separators() : std::string{own.separator})
        all.push_back({one.type, forced, one.fraction_digits, separator});
      if (rival_of(one) != one) all.push_back(rival_of(all.back()));
    }
  std::erase_if(all, [this](const cell_reading& one) { return proves(rival_of(one)); });
  // If no row has stayed the same, the usual type of the stored values decides.
  const auto usual =
      std::ranges::max_element(stored_types_, {}, [](const auto& one) { return one.second; })->first;
  if (usual != text || (has_convertible_text_ && stored_as(own.type) != date))
    std::stable_partition(all.begin(), all.end(),
                          [&](const auto& one) { return stored_as(one.type) == usual; });
  return all;
}

std::optional<cell_reading> stored_column::reading_instead_of(const cell_reading& own, bool decided) const {
  if (stored_types_.empty()) return std::nullopt;
  std::optional<cell_reading> best;
  std::size_t most = 0;
  for (const auto& one : candidates(own, decided)) {
    const auto count = reproduced_by(one);
    // Only a stored value can show that 007 or $5 was meant as a number.
    const bool may_lose = one.is_forced && !own.is_forced && stored_as(one.type) == column_type::number;
    if (fitting(one) == 0 || (may_lose && count == 0) || (best && count <= most)) continue;
    best = one;
    most = count;
  }
  if (!best || (decided && best == own)) return std::nullopt;
  if (!decided && (most == 0 || (has_two_readings(*best) && !proves(*best)))) return std::nullopt;
  return best;
}

stored_columns::stored_columns(std::vector<std::string> names) : names_(std::move(names)) {
  constexpr std::size_t cells_of_a_kind = 20'000; // in all columns together
  columns_.assign(names_.size(),
                  stored_column{std::clamp<std::size_t>(cells_of_a_kind / (names_.size() + 1), 16, 1'000)});
}

std::uint64_t stored_columns::row_of(std::string_view key) {
  return hash_of_bytes(without_zero_fraction(key));
}

result<void> stored_columns::add_stored(const options& given) {
  std::map<std::string_view, std::size_t> places;
  for (std::size_t i = 0; i < names_.size(); ++i)
    places.emplace(names_[i], i);
  std::vector<json_member> members;
  std::vector<std::string_view> values;
  return given.each_stored([&](std::string_view key, std::string_view object) {
    members = members_of(object, std::move(members));
    values.assign(names_.size(), {});
    for (const auto& one : members)
      if (const auto found = places.find(one.name); found != places.end()) values[found->second] = one.value;
    const auto row = row_of(key);
    for (std::size_t i = 0; i < names_.size(); ++i) {
      const bool may_be_nested = values[i].empty() && names_[i].find('.') != std::string::npos;
      columns_[i].add_stored(row, may_be_nested ? value_at(members, names_[i]).value_or("") : values[i]);
    }
  });
}

} // namespace troupe::importer
