#pragma once

// The expiry of a key in the query of a request and in the headers of an answer.

#include "formats/json/ends.hpp"
#include "net/http/parsed.hpp"
#include "net/http/target.hpp"

#include <string>

namespace troupe::net::api {

/// Reads a key's expiry from the parameter `ttl` (a duration such as "30s", or "keep" for the key's present
/// expiry) or `lease`. With neither, the key does not expire. Both together, or an invalid value, get 400.
parsed<key_end> end_in_query(const http_target& target);
/// Appends the header line Troupe-Lease if the key has a lease, and otherwise Troupe-TTL-Ms with the time
/// that is left.
void append_end_header(std::string& headers, const item_end& end);

} // namespace troupe::net::api
