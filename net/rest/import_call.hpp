#pragma once

// POST /v1/import: what is asked, and what the caller may do.

#include "command/request.hpp"
#include "formats/import/options.hpp"
#include "net/http/parsed.hpp"
#include "net/http/target.hpp"

namespace troupe::net {

inline constexpr std::string_view import_path = "/v1/import";

struct import_call {
  importer::options reading;
  std::string collection; ///< empty: none was named
  bool dry_run = false;
  bool sync = false;
  std::optional<std::uint64_t> max_deletes;
  http_request http;
  http_target target;
};

struct import_permit {
  std::string user; ///< empty: access control is off
  key_ranges read;
  key_ranges write;
  std::string prefix;
  bool creates_collection = false;
  bool may_change_collections = true;
};

/// Decides what can be decided without the body. `own`: the caller's user. `named`: the collection of the
/// call, if it exists.
parsed<import_permit> permit_import(const import_call& call, const access_listing& own,
                                    const collection_listing& named);

} // namespace troupe::net
