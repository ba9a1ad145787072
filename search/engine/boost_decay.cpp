#include "search/engine/boost_decay.hpp"

#include "base/ascii.hpp"
#include "search/documents/times.hpp"

namespace troupe::search {

namespace {

bool has_times(const search_context& c, const std::string& field) {
  const auto& columns = c.inverted().columns();
  const auto any_time = [&](const auto& facts, auto is_time) {
    for (std::size_t i = 0; i < facts.slots.size(); ++i) {
      c.pacing.spend(40);
      const auto s = c.slots().from_stored(facts.slots[i]);
      if (c.slots().live(s) && !c.view()->hides(s) && is_time(facts.values[i])) return true;
    }
    return false;
  };
  const auto is_unix_time = [](json_number number) { return number.nearest > 1e8; }; // not 2024 or 20240601
  const auto column = columns.find(c.inverted().fields().find(field));
  return column &&
         (any_time(column->numbers, is_unix_time) || any_time(column->large_numbers, is_unix_time) ||
          any_time(column->keywords, [&](term_id id) { return columns.keywords().second(id).has_value(); }));
}

} // namespace

std::optional<boost_decay> decay_of(const score_boost& boost, const search_context& c) {
  const std::string_view text = boost.field.empty() ? boost.condition : boost.field;
  const auto sign = text.rfind('~');
  if (sign == text.npos || c.known().contains(text)) return std::nullopt;
  const auto subject = read_boost(text.substr(0, sign));
  if (!subject || subject->field.empty()) return std::nullopt;
  boost_decay out{subject->field, 0, {}};
  const auto half = ascii::trimmed(text.substr(sign + 1));
  if (out.field == sort_by_distance) {
    if (const auto metres = read_distance(half)) out.half = *metres;
    if (out.half == 0) out.problem = quoted_key(half) + " is no distance above 0, such as 500m or 5km";
    return out;
  }
  out.half = static_cast<double>(duration_of(half).value_or(0));
  if (out.half == 0 && boost.field.empty()) return std::nullopt; // a condition with a fuzzy word
  if (out.half == 0)
    out.problem = quoted_key(half) + " is no duration above 0, such as 12h, 30d or 1y";
  else if (c.known().contains(out.field) && !has_times(c, out.field))
    out.problem = "no value has a date such as 2024-06-01 or a Unix time in " + quoted_key(out.field);
  return out;
}

} // namespace troupe::search
