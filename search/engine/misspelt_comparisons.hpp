#pragma once

// Finds the comparisons that match nothing because they spell a value otherwise than the data does. A search
// warns of them. A change refuses those that would widen it (change_check.hpp).

#include "search/text/field_values.hpp"

namespace troupe::search {

struct misspelt_comparison {
  enum class cause : std::uint8_t {
    type,        ///< The field never has this type, as in id="1" where ids are numbers.
    letter_case, ///< A string differs only in case, or in the spaces around it.
    quotes,      ///< The value goes on after a space, as in city=New York.
  };
  cause why;
  bool widens = false; ///< It was meant to exclude values, and excludes none.
  std::string text;    ///< This names the comparison, and the spelling that matches.
  const query_node* node = nullptr;
};

enum class scrutiny : std::uint8_t {
  of_search_with_hits, ///< What all hits have to match is not examined.
  of_empty_search,     ///< A few strings are compared with the first few thousand of their fields.
  of_change,           ///< They are compared with all.
};

/// Returns at most one for each comparison, and a few for a list.
std::vector<misspelt_comparison> misspelt_comparisons(const query_node& filter, field_values& values,
                                                      scrutiny depth);

} // namespace troupe::search
