#pragma once

#include "command/collection.hpp"
#include "search/text/inverted_index.hpp"

#include <functional>

namespace troupe::search {

/// Returns the types that a field has in the documents `among`, added to those in `known`. `among` must be
/// live slots; null stands for all of them.
field_types types_of_field(const inverted_index& index, const slot_set* among, std::string_view field,
                           pace pacing = {}, field_types known = {});

/// Tells what some documents of one or several indexes have in a field. No answer depends on other documents.
/// It is valid until an index changes.
class field_values {
public:
  explicit field_values(pace pacing) : pacing_(pacing) {}

  /// Adds the documents `among` of an index, which must be live slots; null stands for all of them. Both
  /// arguments must outlive this object. Add all before the first question, because types are cached.
  void add(const inverted_index& index, const slot_set* among) { sources_.push_back({&index, among}); }

  /// Returns the types that any of the documents has in exactly this field, and caches the answer.
  field_types types_of(const std::string& field);
  /// Returns whether any of the documents has a number, a boolean or a string in exactly this field. Null and
  /// objects do not count.
  bool has_field(const std::string& field) { return types_of(field) != field_types{}; }
  /// Returns whether any of the documents has a number or a numeral in the field.
  bool has_numbers(const std::string& field);
  /// Returns whether any of the documents has exactly this string in the field.
  bool has_string(const std::string& field, std::string_view text) const;
  /// Returns the first string of the field for which `fits` holds, or nothing. Gives up, and returns nothing,
  /// after `most` calls of `fits`; `most` must not be 0. Repeated strings are mostly skipped, but `fits` may
  /// get one again. It never gets a string of more than keyword_bytes_max bytes.
  std::optional<std::string> find_string(const std::string& field, std::size_t most,
                                         const std::function<bool(std::string_view)>& fits) const;
  /// Returns the first number of the field for which `fits` holds, or nothing.
  std::optional<json_number> find_number(const std::string& field, bool (*fits)(double)) const;
  /// If the unit of the field's Unix times is in doubt in one index (time_units), returns two numbers with
  /// the sizes of different units.
  std::optional<std::pair<json_number, json_number>> numbers_of_doubtful_unit(const std::string& field) const;
  /// Returns whether the field has strings, and all of them are numerals.
  bool has_only_numerals(const std::string& field);

private:
  struct source {
    const inverted_index* index;
    const slot_set* among;

    auto column(std::string_view field) const { return index->columns().find(index->fields().find(field)); }
  };

  pace pacing_;
  std::vector<source> sources_;
  typed_fields known_types_;                  ///< the cache of types_of()
  std::map<std::string, bool> only_numerals_; ///< the cache of has_only_numerals()
};

} // namespace troupe::search
