#pragma once

// The judgement of a request by one access table: does its connection's guard let it in, is its token or
// certificate valid, and may its user ask this? Pure.

#include "command/request.hpp"
#include "storage/state/access_table.hpp"

#include <optional>

namespace troupe {

/// Returns nothing if the table allows the request. Sets `from.caller`, drops the token of a proxy while
/// access control is off, and shortens the timeout of a request that shows keys to the life of its token.
std::optional<refusal> check_access(const storage::access_table& table, feature_level level, request& r);

/// Returns the key that a signed token names, or null if the credentials have no such token or the table has
/// no such key. check_access() verifies no signature, because that takes long: it refuses a token until
/// somebody has called signed_token::verify() with this key.
shared_signing_key key_named_by(const storage::access_table& table, const credentials& from);

/// Returns whose share of the node a request with these credentials takes, or nothing if they are not valid.
std::optional<party_id> party_of(const storage::access_table& table, const credentials& from);

/// Whether the request may wait for later writes, and then show them.
bool shows_keys(const request& r);

} // namespace troupe
