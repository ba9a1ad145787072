#pragma once

// Which permission each request and command needs; docs/reference/http.md has it as a table. A new kind
// does not compile until permissions.cpp has its rule. That of an operation follows from its footprint.
//
// Each function returns nothing if the caller may, and otherwise a refusal of kind unauthenticated or
// forbidden. It depends on the request and the table alone, so it tells nothing about stored keys.

#include "command/request.hpp"
#include "storage/state/access_table.hpp"

namespace troupe::storage {

/// Lets the write of a caller pass who may write any key: the command is checked when it is applied.
/// `level`: the one in force.
std::optional<refusal> authorize(const access_table& table, const request& r, feature_level level);
/// For command::author. Both branches of a transaction count.
std::optional<refusal> authorize(const access_table& table, const command& c, feature_level level);
/// For a transaction that is run as a read.
std::optional<refusal> authorize(const access_table& table, const principal& caller, const transaction& t);
std::optional<refusal> authorize(const access_table& table, const principal& caller, const query& q);
std::optional<refusal> authorize(const access_table& table, const principal& caller, const search_request& s);
std::optional<refusal> authorize(const access_table& table, const principal& caller,
                                 const collections_request& r);
/// For reading or watching all keys from `start` to `end`.
std::optional<refusal> authorize_range(const access_table& table, const principal& caller,
                                       std::string_view start, std::string_view end);

/// Whether the results of the operations would tell of a key that the caller may only write.
bool hides_results(const access_rights& rights, const transaction& t);

/// The refusal of a caller without rights.
refusal unauthenticated(const principal& caller);

} // namespace troupe::storage
