#include "formats/import/suggestions.hpp"

#include "formats/import/column.hpp"
#include "formats/import/json_paths.hpp"
#include "formats/import/points.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>

#include <algorithm>
#include <ranges>

namespace troupe::importer {

namespace {

/// Of the cells that may be keys or places, and of their names.
constexpr std::size_t short_cell_bytes_max = 200;

/// "stop_lon" for "stop_lat". Null if the record has none.
const json_member* longitude_for(const std::string& name, const std::vector<json_member>& record) {
  const auto lower = absl::AsciiStrToLower(name);
  const std::string_view word = absl::StrContains(lower, "latitude") ? "latitude" : "lat";
  const auto at = lower.rfind(word);
  if (at == std::string::npos || absl::StrContains(name, ',')) return nullptr;
  for (const char* other : {"longitude", "lng", "lon", "long"}) {
    const auto wanted = name.substr(0, at) + other + name.substr(at + word.size());
    for (const auto& member : record)
      if (same_name(member.name, wanted)) return &member;
  }
  return nullptr;
}

bool is_point_object(std::string_view json) {
  const auto members = members_of(json);
  const auto has = [&](std::string_view name) {
    return std::ranges::count(members, name, &json_member::name) > 0;
  };
  return value_at(members, "type") == "\"Point\"" ||
         ((has("lat") || has("latitude")) && (has("lng") || has("lon") || has("longitude")));
}

/// "3,7" is rather a list.
bool looks_like_point(std::string_view cell) {
  return (std::ranges::count(cell, '.') == 2 || std::ranges::count(cell, ',') > 1) && point_json(cell);
}

} // namespace

void point_finder::add(const std::vector<json_member>& record) {
  for (const auto& member : record) {
    if (member.name.size() > short_cell_bytes_max ||
        (fields_.size() == fields_max && !fields_.contains(member.name)))
      continue;
    const bool is_short = member.value.size() <= short_cell_bytes_max;
    const auto text = is_short ? cell_text_of(member.value) : "";
    const auto cell = trimmed(text);
    if (is_short && (cell.empty() || kind_of(cell) == cell_kind::missing)) continue;
    const auto [entry, is_new] = fields_.try_emplace(member.name);
    auto& seen = entry->second;
    if (!seen.fits) continue;
    if (const auto* partner = longitude_for(member.name, record)) {
      seen.longitude = partner->name;
      seen.fits = point_json(cell, cell_text_of(partner->value)).has_value();
    } else if (is_short && member.value.starts_with('{')) {
      seen.is_object = true;
      seen.fits = is_point_object(member.value);
    } else {
      seen.fits = is_new ? looks_like_point(cell) : point_json(cell).has_value();
    }
  }
}

std::vector<choice> point_finder::suggestions(bool with_objects) const {
  std::vector<std::string> names(std::from_range, fields_ | std::views::keys);
  std::vector<choice> found;
  for (const auto& [name, seen] : fields_) {
    if (!seen.fits || (seen.is_object && !with_objects)) continue;
    const auto label = "Search by place with " + in_quotes(name);
    if (seen.longitude.empty()) {
      found.push_back({"--type", name + "=point", label});
      continue;
    }
    std::string fresh = "at";
    for (int number = 2; find_name(names, fresh); ++number)
      fresh = "at_" + std::to_string(number);
    names.push_back(fresh);
    found.push_back({"--point", fresh.append("=").append(name).append(",").append(seen.longitude),
                     label + " and " + in_quotes(seen.longitude)});
  }
  return found;
}

list_finder::list_finder(const std::vector<std::pair<std::string, column_type>>& columns) {
  for (const auto& [name, type] : columns)
    if (type == column_type::text && fields_.size() < point_finder::fields_max) fields_.try_emplace(name);
}

void list_finder::add(const std::vector<json_member>& record) {
  constexpr std::size_t element_words_max = 4;
  constexpr std::size_t elements_max = 50;
  for (const auto& member : record) {
    const auto found = fields_.find(member.name);
    if (found == fields_.end()) continue;
    const auto text = cell_text_of(member.value);
    auto& seen = found->second;
    ++seen.cells;
    if (is_bracketed(text)) ++seen.bracketed;
    for (std::size_t i = 0; i < separators.size(); ++i) {
      auto& one = seen.divisions[i];
      std::size_t count = 0;
      for (std::size_t at = 0; at < text.size() && !one.has_long_element; ++count) {
        const auto end = std::min(text.find(separators[i], at), text.size());
        const auto element = trimmed(std::string_view{text}.substr(at, end - at));
        one.has_long_element = words_in(element) > element_words_max || count == elements_max;
        one.hashes.insert(std::hash<std::string_view>{}(element));
        at = end + 1;
      }
      one.elements += count;
      one.lists += count > 1 ? 1 : 0;
      one.sizes.insert(count);
    }
  }
}

bool list_finder::has_lists(const field& seen) {
  if (seen.cells > 0 && seen.bracketed == seen.cells) return true;
  for (std::size_t i = 0; i < separators.size(); ++i) {
    const auto& one = seen.divisions[i];
    if (one.lists == 0) continue;
    // "Oslo, Norway" and "Lee, Ann" have commas too, but always as many, and their parts seldom recur.
    const bool recurs = one.sizes.size() > 1 && 4 * one.hashes.size() <= 3 * one.elements;
    return !one.has_long_element && 4 * one.lists >= seen.cells && (separators[i] != ',' || recurs);
  }
  return false;
}

std::vector<choice> list_finder::suggestions() const {
  std::vector<choice> found;
  for (const auto& [name, seen] : fields_)
    if (has_lists(seen))
      found.push_back({"--type", name + "=list", "Store " + in_quotes(name) + " as lists"});
  return found;
}

bool is_named_like_key(std::string_view name) {
  constexpr std::array endings{"id",  "key", "code", "number", "_no", " no",
                               "sku", "ean", "gtin", "isbn",   "slug"};
  return std::ranges::any_of(endings, [name](std::string_view end) {
    return name.size() >= end.size() && same_name(name.substr(name.size() - end.size()), end);
  });
}

void key_finder::add(const std::vector<json_member>& record) {
  if (records_++ == 0)
    for (const bool likely : {true, false})
      for (const auto& member : record)
        if (fields_.size() < fields_max && !member.name.empty() && is_named_like_key(member.name) == likely)
          fields_.push_back({member.name});
  for (auto one = fields_.begin(); one != fields_.end();) {
    const auto value = value_at(record, one->name).value_or("null");
    const bool is_usable =
        value.size() <= short_cell_bytes_max &&
        (value.starts_with('"') || std::ranges::all_of(without_zero_fraction(value), is_digit));
    const auto text = is_usable ? cell_text_of(without_zero_fraction(value)) : "";
    const auto key = trimmed(text);
    const bool is_unique = !key.empty() && one->hashes.insert(std::hash<std::string_view>{}(key)).second;
    one = is_unique ? one + 1 : fields_.erase(one);
  }
  if (records_ * fields_.size() > hashes_max) fields_.pop_back();
}

std::vector<std::string> key_finder::unique_fields() const {
  return {std::from_range, fields_ | std::views::transform([](const auto& one) { return one.name; })};
}

} // namespace troupe::importer
