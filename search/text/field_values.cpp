#include "search/text/field_values.hpp"

#include "search/documents/scalars.hpp"
#include "search/text/columns/number_columns.hpp"
#include "search/text/matching/filter_plan.hpp"

#include <absl/container/flat_hash_set.h>

namespace troupe::search {

namespace {

/// Returns whether one of the documents has a keyword in the field that is no numeral.
bool has_other_keyword(const inverted_index& index, const slot_set* among, std::string_view field,
                       pace pacing) {
  const number_columns columns{index, field};
  if (!columns.stored) return false;
  const auto& keywords = columns.stored->keywords;
  const auto& table = index.slots();
  if (!columns.numerals || keywords.repeats || (among != nullptr && among->is_list()))
    return any_among(keywords, table, pacing, among, [&](slot_t, term_id id) {
      pacing.spend(50);
      return !number_of_string(index.columns().keyword(id).view());
    });
  // Each document has one keyword at most, so no text has to be read.
  const auto every_fact = [](auto chunk) { return all_bits(chunk.size()); };
  slot_set others(table.end()), with_numeral(table.end());
  insert_chosen(keywords, table, pacing, others, every_fact);
  insert_chosen(columns.numerals->numbers, table, pacing, with_numeral, every_fact);
  insert_chosen(columns.numerals->large_numbers, table, pacing, with_numeral, every_fact);
  others.subtract(with_numeral);
  among != nullptr ? others.intersect(*among) : others.keep_live(table);
  return others.count() > 0;
}

} // namespace

field_types types_of_field(const inverted_index& index, const slot_set* among, std::string_view field,
                           pace pacing, field_types known) {
  const auto column = index.columns().find(index.fields().find(field));
  if (!column) return known;
  const auto has = [&](const auto& facts) {
    return any_among(facts, index.slots(), pacing, among, [](auto...) { return true; });
  };
  known.number = known.number || has(column->numbers) || has(column->large_numbers);
  known.boolean = known.boolean || has(column->booleans);
  known.string = known.string || has(column->keywords);
  known.text = known.text || has(column->long_strings);
  return known;
}

field_types field_values::types_of(const std::string& field) {
  if (const auto known = known_types_.find(field); known != known_types_.end()) return known->second;
  field_types out;
  for (const auto& from : sources_)
    out = types_of_field(*from.index, from.among, field, pacing_, out);
  return known_types_[field] = out;
}

bool field_values::has_numbers(const std::string& field) {
  return types_of(field).number || types_of(numerals_field(field)).number;
}

bool field_values::has_only_numerals(const std::string& field) {
  if (!types_of(numerals_field(field)).number || types_of(field).text) return false;
  const auto [known, is_new] = only_numerals_.try_emplace(field);
  if (is_new)
    known->second = std::ranges::none_of(sources_, [&](const source& from) {
      return has_other_keyword(*from.index, from.among, field, pacing_);
    });
  return known->second;
}

bool field_values::has_string(const std::string& field, std::string_view text) const {
  return std::ranges::any_of(sources_, [&](const source& from) {
    const auto column = from.column(field);
    if (!column) return false;
    // A frequent string is among the first facts, and a filter would find all its matches.
    const auto id = from.index->columns().find_keyword(text);
    bool is_found = false;
    any_among(column->keywords, from.index->slots(), pacing_, from.among,
              [&, left = 256](slot_t, term_id one) mutable { return (is_found = one == id) || --left == 0; });
    query_node equal;
    equal.tag = query_node::type::keyword;
    equal.field = field;
    equal.text = text;
    return is_found || filter_plan{index_view{*from.index, pacing_}, equal}.matches(from.among).count() > 0;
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
    const auto ends = [&](slot_t, term_id id) {
      if (seen.contains(id)) return false;
      if (seen.size() < remembered_max) seen.insert(id);
      pacing_.spend(50);
      if (const auto text = from.index->columns().keyword(id); fits(text.view())) found = text.view();
      return found || --most == 0;
    };
    if (column && any_among(column->keywords, from.index->slots(), pacing_, from.among, ends)) break;
  }
  return found;
}

std::optional<json_number> field_values::find_number(const std::string& field, bool (*fits)(double)) const {
  std::optional<json_number> found;
  for (const auto& from : sources_) {
    const auto has_one = [&](const auto& facts) {
      return any_among(facts, from.index->slots(), pacing_, from.among, [&](slot_t, json_number number) {
        if (fits(number.nearest)) found = number;
        return found.has_value();
      });
    };
    const auto column = from.column(field);
    if (column && (has_one(column->numbers) || has_one(column->large_numbers))) break;
  }
  return found;
}

std::optional<std::pair<json_number, json_number>>
field_values::numbers_of_doubtful_unit(const std::string& field) const {
  for (const auto& from : sources_) {
    const auto column = from.column(field);
    if (!column || !column->units.are_in_doubt()) continue;
    time_units units;
    std::optional<json_number> first, other;
    const auto raises_doubt = [&](slot_t, json_number number) {
      units.add(number.nearest);
      if (!time_units::tells_unit(number.nearest)) return false;
      first = first.value_or(number);
      if (unit_of(number.nearest) != unit_of(first->nearest)) other = number;
      return units.are_in_doubt();
    };
    if (any_among(column->numbers, from.index->slots(), pacing_, from.among, raises_doubt) ||
        any_among(column->large_numbers, from.index->slots(), pacing_, from.among, raises_doubt))
      return std::pair{first.value(), other.value()};
  }
  return std::nullopt;
}

} // namespace troupe::search
