#pragma once

// How requests and answers say when a key ends: "ttl" and "lease".

#include "command/key_end.hpp"
#include "command/query.hpp"
#include "formats/json/json.hpp"
#include "formats/json/writer.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::net {

inline constexpr std::string_view two_ends = "a key can have a ttl or a lease, but not both";

/// A time such as "30s", in milliseconds.
result<std::int64_t> read_ttl(std::string_view text);
/// The number of a lease, from 1 to limits::lease_id_max.
result<lease_id> read_lease(std::string_view digits);

/// The members "ttl" ("30s", or "keep") and "lease". Null for each that is missing; `otherwise` if both are.
result<key_end> end_in_body(const json_node* ttl, const json_node* lease, const std::string& where,
                            key_end otherwise = {});
/// As read_ttl().
result<std::int64_t> ttl_in_body(const json_node& node, const std::string& where);
/// The number of a lease: a JSON number or, for JavaScript, which keeps only 53 bits of one, a string.
result<lease_id> lease_in_body(const json_node& node, const std::string& where);

/// Adds "ttl_ms" or "lease" if a write said when its key expires.
void add_expiry(json_writer& out, const key_end& end);
/// The same for a key that was read: what is left of its time.
void add_expiry(json_writer& out, const item_end& end);

} // namespace troupe::net
