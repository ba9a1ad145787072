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
    bool is_loaded = false; ///< False: it has been put or erased since.
  };

  std::vector<value> unconfirmed; ///< by document number
  doc_id next = 0;                ///< follows the one that was put last
  doc_id dropped_until = 0;    ///< engine::drop_some_unconfirmed() has passed the documents before this one.
  std::uint64_t confirmed = 0; ///< How many values did not have to be indexed.

  void forget(doc_id d) {
    if (d < unconfirmed.size()) unconfirmed[d] = {};
  }
};

/// The loaded values of the engines that a put may reach. Null: that engine has none.
struct loaded_by_engine {
  loaded_values* of_owner = nullptr;
  loaded_values* of_rest = nullptr; ///< It gets the values of a removed collection too.
};

} // namespace troupe::search
