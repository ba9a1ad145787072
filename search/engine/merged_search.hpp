#pragma once

// One search in several engines, which have no key in common.

#include "search/engine/engine.hpp"

#include <optional>
#include <span>

namespace troupe::search {

class merged_search {
public:
  struct source {
    const engine* index = nullptr;
    search_request request;             ///< as this engine is asked
    std::optional<key_ranges> readable; ///< none: all its keys

    const key_ranges* readable_keys() const { return readable ? &*readable : nullptr; }
  };

  /// As engine::search. Each engine scores words by its own statistics. Changes the requests of the sources.
  static search_result run(const search_request& request, std::span<source> sources, workspace& space);

  /// Asks the engines when it is first called. Refers to its arguments.
  static known_elsewhere known_in(std::span<const source> sources, workspace& space);

private:
  struct state;
};

} // namespace troupe::search
