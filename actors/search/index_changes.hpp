#pragma once

// Puts changes of the key space into the index.

#include "actors/messages/storage_messages.hpp"
#include "actors/search/index_memory.hpp"
#include "search/engine/catalog_loader.hpp"

namespace troupe {

struct index_changes {
  search::catalog& index;
  indexing_meter& memory;
  /// Set while a saved text index is compared with the key space. The loader then owns `index`, and every
  /// value is put through it.
  search::catalog_loader* loader = nullptr;

  /// Applies the changes to the index, and moves their values out of them. Without a loader, a value that is
  /// indexed at the same mod revision is not indexed again, but goes through catalog::drop_client_vectors()
  /// if the change has no embedding. Vectors that cannot be added are logged and left out. Returns false if
  /// the memory has run out or a snapshot needs it; the remaining changes are then not applied. Throws
  /// unreadable_value if a value or its vectors cannot be read from the disk.
  bool put_all(std::span<storage::key_change> changes) const;
};

} // namespace troupe
