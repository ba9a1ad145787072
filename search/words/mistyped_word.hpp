#pragma once

#include "command/search.hpp"

#include <functional>

#include <cstdint>

namespace troupe::search {

/// A word that no value has, though similar ones do.
struct mistyped_word {
  std::uint32_t begin = 0; ///< bytes of the text
  std::uint32_t end = 0;
  search_correction correction; ///< with at least one word that may have been meant
};

/// Whether another collection of the search has the word that begins at this byte of the query. Empty: there
/// is none.
using known_elsewhere = std::function<bool(std::uint32_t begin)>;

} // namespace troupe::search
