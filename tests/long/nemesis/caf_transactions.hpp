#pragma once

// The operations of tests/long/nemesis/transactions.py, for the C++ client library.

#include "command/outcome.hpp"
#include "tests/checkers/history.hpp"

namespace troupe::nemesis {

compare compare_of(const checkers::cell& expected);
/// A put of text, or a delete.
operation write_of(const checkers::cell& written);

transaction transaction_of(const checkers::operation& op);
/// Adds the answer to `op`. False if the results are not those of transaction_of(op).
bool take_results(checkers::operation& op, const command_result& answer);

} // namespace troupe::nemesis
