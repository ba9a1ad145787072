#pragma once

// POST /v1/import: what is asked, and what the caller may do.

#include "command/request.hpp"
#include "formats/import/options.hpp"
#include "net/http/parsed.hpp"
#include "net/http/target.hpp"

namespace troupe::net {

inline constexpr std::string_view import_path = "/v1/import";

/// A parsed request to import a file.
struct import_call {
  importer::options reading; ///< how to read the file, from the query parameters and the headers
  std::string collection;    ///< empty: none was named
  bool dry_run = false;      ///< check and preview the file, but write nothing
  bool sync = false;         ///< also delete the keys with the prefix that the file lacks
  /// The most keys that a sync may delete; none: half of the stored ones. importer::prefix_sync has further
  /// safeguards.
  std::optional<std::uint64_t> max_deletes;
  std::optional<revision_t> until_revision; ///< A sync leaves the keys alone that were written later.
  http_request http;                        ///< its body is the file
  http_target target;
};

/// What the caller of an import may do, and where the import writes.
struct import_permit {
  std::string user;                ///< empty: access control is off
  key_ranges read;                 ///< the keys that the caller may read
  key_ranges write;                ///< the keys that the caller may write
  std::string prefix;              ///< of the imported keys: the call's, or else the collection's
  bool creates_collection = false; ///< the call names a collection that the caller's listing lacks
  bool may_change_collections = true;
};

/// Returns the permit for an import, as far as it can be decided without the body. `own` is the node's
/// listing of the caller's user. `named` lists the collection of the call; it is empty if the call names
/// none, or one that does not exist or that the caller may not see. The default prefix of a new collection is
/// its name and "/".
/// Refuses with 400 a prefix outside the existing collection. Refuses with 403 a caller who may write no key
/// with the prefix, may not create the collection, or for a sync may not read and write the whole prefix.
parsed<import_permit> permit_import(const import_call& call, const access_listing& own,
                                    const collection_listing& named);

} // namespace troupe::net
