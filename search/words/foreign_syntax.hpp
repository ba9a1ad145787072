#pragma once

// Detects the syntax of other filter languages that troupe has no equivalent of. Read as words or strings it
// would give a wrong result, so it is refused with a message that shows troupe's syntax.

#include "search/words/query_scanner.hpp"

#include <optional>
#include <string_view>

namespace troupe::search {

/// Returns a problem if the name begins something like `name LIKE 'a%'`, `name.includes("a")`, `'red' in
/// tags` or `ORDER BY`, and otherwise nothing. `in` stands just after the name.
std::optional<query_problem> foreign_predicate(const lexeme& name, query_scanner in);

/// Returns a problem if the comparison is something like `price=>5`, `colour=[red, blue]`,
/// `colour=red&price<5` or `price>2 * 3`. Returns nothing otherwise, and always for a quoted value. `before`
/// stands just after the sign, and `behind` just after the value.
std::optional<query_problem> foreign_value(const lexeme& name, std::string_view sign, const lexeme& value,
                                           query_scanner before, query_scanner behind);

} // namespace troupe::search
