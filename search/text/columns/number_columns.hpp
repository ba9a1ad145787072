#pragma once

#include "search/documents/internal_fields.hpp"
#include "search/text/inverted_index.hpp"

namespace troupe::search {

/// The numbers of one field: those that are stored as numbers, and those of its numerals. It is valid as long
/// as a result of field_columns::find().
struct number_columns {
  number_columns() = default;
  number_columns(const inverted_index& index, std::string_view field, bool with_numerals = true)
      : stored(index.columns().find(index.fields().find(field))) {
    if (with_numerals && stored && !stored->keywords.slots.empty())
      numerals = index.columns().find(index.fields().find(numerals_field(field)));
  }

  /// Calls use(column) for each column of double or json_number that has facts.
  template <class Use>
  void each(Use use) const {
    for (const auto* c : {stored.get(), numerals.get()}) {
      if (c != nullptr && !c->numbers.slots.empty()) use(c->numbers);
      if (c != nullptr && !c->large_numbers.slots.empty()) use(c->large_numbers);
    }
  }
  /// Returns whether a numeral has more digits than its number.
  bool has_rounded_numerals() const { return numerals && !numerals->booleans.slots.empty(); }

  std::shared_ptr<const field_columns::column> stored;   ///< all facts of the field; null if it has none
  std::shared_ptr<const field_columns::column> numerals; ///< may be null
};

} // namespace troupe::search
