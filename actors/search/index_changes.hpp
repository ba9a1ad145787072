#pragma once

// Puts changes of the key space into the index.

#include "actors/messages/storage_messages.hpp"
#include "actors/search/index_memory.hpp"
#include "search/engine/catalog_loader.hpp"

namespace troupe {

struct index_changes {
  search::catalog& index;
  indexing_meter& memory;
  search::catalog_loader* loader = nullptr; ///< Not null: it has `index`, and is told of every value.

  /// Takes the values. False: the memory has run out midway.
  bool put_all(std::span<storage::key_change> changes) const;
};

} // namespace troupe
