#include "search/text/known_fields.hpp"

#include "base/ascii.hpp"
#include "command/key_ranges.hpp"
#include "search/documents/internal_fields.hpp"
#include "search/text/field_values.hpp"
#include "search/words/edit_distance.hpp"

#include <set>

namespace troupe::search {

namespace {

bool is_nested_with(std::string_view path, std::string_view name) {
  return path.size() > name.size() && ((path.starts_with(name) && path[name.size()] == '.') ||
                                       (path.ends_with(name) && path[path.size() - name.size() - 1] == '.'));
}

} // namespace

bool known_fields::is_visible(field_number f) const {
  return visible_ == nullptr || index_.columns().has_any(index_.slots(), f, *visible_);
}

bool known_fields::contains(std::string_view name) const {
  const auto f = index_.fields().find(name);
  return f && is_visible(*f);
}

bool known_fields::contains_path(const std::string& name) const {
  bool found = false;
  index_.fields().each_of(name, [&](field_number f) { found = found || is_visible(f); });
  return found;
}

field_types known_fields::types_of(std::string_view name) const {
  return types_of_field(index_, visible_, name);
}

std::string known_fields::problem_of_boosted(const std::string& name) const {
  if (!contains(name) || types_of(name).number || types_of(numerals_field(name)).number) return {};
  return "no value has a number in " + quoted_key(name) + "; write a condition, such as in_stock=true^2";
}

typed_fields known_fields::list(std::size_t most) const {
  std::set<std::pair<std::ptrdiff_t, std::string_view>> first;
  index_.fields().each([&](std::string_view name, field_number f) {
    if (name.empty() || name.front() == internal_mark || !is_visible(f)) return;
    first.emplace(std::ranges::count(name, '.'), name);
    if (first.size() > most) first.erase(std::prev(first.end()));
  });
  typed_fields out;
  for (const auto& one : first)
    out.emplace(one.second, types_of(one.second));
  return out;
}

std::string known_fields::nearest(std::string_view name) const {
  const unsigned edits_max = name.size() < 3 ? 0 : name.size() < 6 ? 1 : 2;
  constexpr unsigned nested = 3;
  edit_distances distances{name, edits_max};
  std::string_view best;
  unsigned least = nested + 1;
  index_.fields().each([&](std::string_view other, field_number f) {
    unsigned distance = ascii::equal_ignoring_case(other, name) ? 0 : distances.to(other);
    if (distance > edits_max) distance = is_nested_with(other, name) ? nested : nested + 1;
    if (std::pair{distance, other} >= std::pair{least, best} || other.empty() ||
        other.front() == internal_mark || !is_visible(f))
      return;
    least = distance;
    best = other;
  });
  return std::string{best};
}

} // namespace troupe::search
