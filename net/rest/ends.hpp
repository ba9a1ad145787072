#pragma once

// The expiry of a key in the query of a request and in the headers of an answer.

#include "formats/json/ends.hpp"
#include "net/http/parsed.hpp"
#include "net/http/target.hpp"

#include <string>

namespace troupe::net::api {

/// The parameters `ttl` ("30s", or "keep") and `lease`. Without both the key lasts.
parsed<key_end> end_in_query(const http_target& target);
/// The header Troupe-TTL-Ms or Troupe-Lease.
void append_end_header(std::string& headers, const item_end& end);

} // namespace troupe::net::api
