#pragma once

// How requests and answers say when a key ends: "ttl" and "lease". For the .cpp files of net/api only.

#include "command/key_end.hpp"
#include "command/query.hpp"
#include "net/api/parsed.hpp"
#include "net/api/target.hpp"
#include "net/json/json.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::net::api {

/// The number of a lease, from 1 to limits::lease_id_max.
result<lease_id> read_lease(std::string_view digits);

/// The parameters `ttl` ("30s", or "keep") and `lease`. Without both the key lasts.
parsed<key_end> end_in_query(const http_target& target);
/// The same as members of an object in a body. Null for each that is missing; `otherwise` if both are.
result<key_end> end_in_body(const json_node* ttl, const json_node* lease, const std::string& where,
                            key_end otherwise = {});
/// A time such as "30s", in milliseconds.
result<std::int64_t> ttl_in_body(const json_node& node, const std::string& where);
/// The number of a lease: a JSON number or, for JavaScript, which keeps only 53 bits of one, a string.
result<lease_id> lease_in_body(const json_node& node, const std::string& where);

/// Appends ,"ttl_ms":N or ,"lease":N if a write said when its key ends.
void append_end(std::string& out, const key_end& end);
/// The same for a key that was read: what is left of its time.
void append_end(std::string& out, const item_end& end);
/// The header Troupe-TTL-Ms or Troupe-Lease.
void append_end_header(std::string& headers, const item_end& end);

} // namespace troupe::net::api
