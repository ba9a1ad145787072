#pragma once

// Finds the comparisons that match nothing because they spell a value differently from the data. A search
// warns of them. A deletion or patch by filter may refuse them (change_check.hpp), above all if they make it
// change more values than were meant.

#include "search/text/field_values.hpp"

namespace troupe::search {

struct misspelt_comparison {
  enum class cause : std::uint8_t {
    type,        ///< The field never has this type, as in id="1" where ids are numbers.
    letter_case, ///< A string differs only in case, or in the spaces around it.
    quotes,      ///< The value goes on after a space, as in city=New York.
    order,       ///< Strings are ordered where times or numbers may be meant. This one may match too much.
  };
  cause why;
  bool widens = false;              ///< It may let more values pass than were meant.
  std::string text;                 ///< A message that names the comparison, and says what is wrong.
  const query_node* node = nullptr; ///< Points into the filter.
};

/// Returns whether the sign of a comparison is `<`, `<=`, `>` or `>=`.
inline bool compares_order(const query_node& n) {
  return n.op != query_node::comparison::equal && n.op != query_node::comparison::not_equal;
}

/// How thoroughly the comparisons are examined.
enum class scrutiny : std::uint8_t {
  of_search_with_hits, ///< As the next, but skips the conditions that all hits have met.
  of_empty_search,     ///< A few strings are compared with the first few thousand of their fields.
  of_change,           ///< Strings are compared with all strings of their fields.
};

/// Returns the comparisons of the filter that are misspelt with regard to `values`: at most one entry for
/// each comparison, and a few for a list. Comparisons of fields that no value has are skipped.
std::vector<misspelt_comparison> misspelt_comparisons(const query_node& filter, field_values& values,
                                                      scrutiny depth);

} // namespace troupe::search
