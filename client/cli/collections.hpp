#pragma once

// What `troupe import --collection` needs of collections.

#include "client/cli/loader.hpp"

namespace troupe::client {

struct import_target {
  std::string prefix; ///< for the keys of the records
  bool exists = false;
};

/// The prefix of the collection, or --prefix if that continues it. For a new one --prefix, or "NAME/".
result<import_target> find_import_target(const load_arguments& o, const std::string& collection);

} // namespace troupe::client
