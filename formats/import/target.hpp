#pragma once

// Where an import writes: what its user may do there, and the collection that makes its points searchable.

#include "command/access.hpp"
#include "command/collection.hpp"
#include "formats/import/source.hpp"

namespace troupe::importer {

struct user_rights {
  std::string user; ///< empty: access control is off
  key_ranges read{{""}};
  key_ranges write{{""}};
  bool collections = true;
};

/// `own`: the answer to access_request{true}.
user_rights rights_in(const access_listing& own);
/// A sync reads and deletes any key with its prefix.
result<void> check_sync_rights(const user_rights& rights, const std::string& prefix);

std::vector<std::string> point_fields(const description& about);

struct collection_plan {
  std::optional<collection_change> change;
  std::string warning = {}; ///< if points will not be found
};

/// Creates the collection `name`, or adds the `points` to its setting geo. If `name` is empty, no collection
/// changes. `existing`: the answer to collections_request{name}.
result<collection_plan> plan_collection(const std::string& name, const std::string& prefix,
                                        const std::vector<std::string>& points,
                                        const collection_listing& existing, bool may_change);

} // namespace troupe::importer
