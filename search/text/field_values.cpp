#include "search/text/field_values.hpp"

#include <absl/container/flat_hash_set.h>

namespace troupe::search {

namespace {

bool is_slot_among(const inverted_index& index, const slot_set* among, slot_t stored) {
  const auto s = index.slots().from_stored(stored);
  return among != nullptr ? among->contains(s) : index.slots().live(s);
}

/// Whether fits(i) holds for the place of any of the facts.
template <class Fits>
bool any_fact(const fact_slots& facts, pace pacing, const Fits& fits) {
  constexpr std::size_t step = 256;
  for (std::size_t i = 0; i < facts.size(); ++i) {
    if (i % step == step - 1) pacing.spend(3 * step);
    if (fits(i)) return true;
  }
  return false;
}

} // namespace

field_types types_of_field(const inverted_index& index, const slot_set* among, std::string_view field,
                           pace pacing, field_types known) {
  const auto column = index.columns().find(index.fields().find(field));
  if (!column) return known;
  const auto has = [&](const fact_slots& facts) {
    return any_fact(facts, pacing, [&](std::size_t i) { return is_slot_among(index, among, facts[i]); });
  };
  known.number = known.number || has(column->numbers.slots) || has(column->large_numbers.slots);
  known.boolean = known.boolean || has(column->booleans.slots);
  known.string = known.string || has(column->keywords.slots);
  known.text = known.text || has(column->long_strings.slots);
  return known;
}

field_types field_values::types_of(const std::string& field) {
  if (const auto known = known_types_.find(field); known != known_types_.end()) return known->second;
  field_types out;
  for (const auto& from : sources_)
    out = types_of_field(*from.index, from.among, field, pacing_, out);
  return known_types_[field] = out;
}

bool field_values::has_string(const std::string& field, std::string_view text) const {
  return std::ranges::any_of(sources_, [&](const source& from) {
    if (const auto f = from.index->fields().find(field); f && text.size() > keyword_bytes_max) {
      query_node equal;
      equal.tag = query_node::type::keyword;
      equal.field = field;
      equal.text = text;
      slot_set found(from.index->slots().end());
      from.index->columns().matches(from.index->slots(), pacing_, *f, equal, found);
      if (from.among != nullptr) found.intersect(*from.among);
      return found.count() > 0;
    }
    const auto id = from.index->columns().find_keyword(text);
    const auto column = id != term_dictionary::none ? from.column(field) : nullptr;
    return column && any_fact(column->keywords.slots, pacing_, [&](std::size_t i) {
             return column->keywords.values[i] == id &&
                    is_slot_among(*from.index, from.among, column->keywords.slots[i]);
           });
  });
}

std::optional<std::string>
field_values::find_string(const std::string& field, std::size_t most,
                          const std::function<bool(std::string_view)>& fits) const {
  constexpr std::size_t remembered_max = 10'000;
  std::optional<std::string> found;
  for (const auto& from : sources_) {
    const auto column = from.column(field);
    absl::flat_hash_set<term_id> seen;
    const auto ends = [&](std::size_t i) {
      const auto id = column->keywords.values[i];
      if (!is_slot_among(*from.index, from.among, column->keywords.slots[i]) || seen.contains(id))
        return false;
      if (seen.size() < remembered_max) seen.insert(id);
      pacing_.spend(50);
      if (const auto text = from.index->columns().keyword(id); fits(text.view())) found = text.view();
      return found || --most == 0;
    };
    if (column && any_fact(column->keywords.slots, pacing_, ends)) break;
  }
  return found;
}

std::optional<json_number> field_values::find_number(const std::string& field, bool (*fits)(double)) const {
  std::optional<json_number> found;
  for (const auto& from : sources_) {
    const auto has_one = [&](const auto& facts) {
      return any_fact(facts.slots, pacing_, [&](std::size_t i) {
        const json_number number{facts.values[i]};
        if (fits(number.nearest) && is_slot_among(*from.index, from.among, facts.slots[i])) found = number;
        return found.has_value();
      });
    };
    const auto column = from.column(field);
    if (column && (has_one(column->numbers) || has_one(column->large_numbers))) break;
  }
  return found;
}

} // namespace troupe::search
