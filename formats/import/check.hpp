#pragma once

// Reads all items before the first is written.

#include "formats/import/source.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace troupe::importer {

struct checked_input {
  static constexpr std::size_t first_items_max = 5;

  std::uint64_t items = 0;
  std::vector<item> first_items;
  /// The item with the longest key, the one with the largest value, and the largest in all, as far as they
  /// differ. Limits are settings of the cluster, so only the cluster can check them.
  std::vector<item> largest;
  std::vector<choice> suggestions;
  std::vector<std::string> unique_fields; ///< of a preview; the likeliest key first
};

using item_check = std::function<result<void>(const item&)>;

/// Refuses empty keys, and keys that occur twice except in a dump, whose lines apply in their order. For that
/// it keeps 8 bytes for each key, unless they are row numbers or paths. Precondition: from.analyse()
/// succeeded. A `preview` also looks for other keys.
result<checked_input> check_items(source& from, const progress_sink& progress, const item_check& also = {},
                                  bool preview = false);

} // namespace troupe::importer
