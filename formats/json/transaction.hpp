#pragma once

// Transactions and bulks as JSON.

#include "command/transaction.hpp"
#include "formats/json/json.hpp"
#include "formats/json/options.hpp"

#include <cstddef>
#include <string>

namespace troupe::net {

/// Reads {"compare"?, "success"?, "failure"?}.
result<transaction> read_txn(json_node& root, const json_options& options);
/// The same for a nested one. `place`: as "success[0].txn", for errors.
result<transaction> read_txn_at(json_node& root, const std::string& place, const json_options& options);
/// Whether txn_document() needs the transaction: a result does not say that its values were left out.
bool reads_keys_only(const transaction& asked);
/// Reads {"items"?, "delete"?}.
result<transaction> read_bulk(json_node& root, const json_options& options);
/// The puts and deletes of a bulk.
std::size_t count_items(const transaction& bulk);

} // namespace troupe::net
