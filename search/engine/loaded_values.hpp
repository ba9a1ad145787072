#pragma once

#include "base/ids.hpp"
#include "search/documents/document.hpp"

#include <cstdint>
#include <vector>

namespace troupe::search {

/// The values that one text index had when it was saved, while they are compared with those of the key space.
/// Their keys are reserved in its engine.
struct loaded_values {
  struct value {
    revision_t mod_revision;
    std::uint32_t checksum = 0;
    bool is_loaded = false; ///< false once the key has been put or erased
  };

  std::vector<value> unconfirmed; ///< by document number
  doc_id next = 0;                ///< the number after that of the last put, which the next key probably has
  doc_id dropped_until = 0;       ///< engine::drop_some_unconfirmed() continues at this document
  std::uint64_t confirmed = 0;    ///< how many values did not have to be indexed

  /// Stops tracking the document, so that it is neither confirmed nor dropped later.
  void forget(doc_id d) {
    if (d < unconfirmed.size()) unconfirmed[d] = {};
  }
};

/// The loaded values of the engines that catalog::put() may reach. Each is null if that engine has none.
struct loaded_by_engine {
  loaded_values* of_owner = nullptr; ///< of the engine that owns the key
  /// Of catalog::rest(), which also gets the values of a removed collection.
  loaded_values* of_rest = nullptr;
};

} // namespace troupe::search
