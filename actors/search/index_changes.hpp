#pragma once

// Puts changes of the key space into the index.

#include "actors/messages/storage_messages.hpp"
#include "actors/search/index_memory.hpp"
#include "search/engine/catalog.hpp"

namespace troupe {

struct index_changes {
  search::catalog& index;
  index_memory& memory;
  std::string_view synonyms_key;
  bool confirms = false; ///< the index was loaded, and is told of values that it has already

  /// Takes the values. False: the memory has run out midway.
  bool put_all(std::span<storage::key_change> changes) const;
};

} // namespace troupe
