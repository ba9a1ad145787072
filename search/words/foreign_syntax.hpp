#pragma once

// Spellings of other filter languages that troupe has no equal of. Read as words or strings they would give
// a wrong result, so they are refused with troupe's spelling.

#include "search/words/query_scanner.hpp"

#include <optional>
#include <string_view>

namespace troupe::search {

/// `name LIKE 'a%'`, `name.includes("a")`, `'red' in tags`, `ORDER BY`. `in` is behind the name.
std::optional<query_problem> foreign_predicate(const lexeme& name, query_scanner in);

/// `price=>5`, `colour=[red, blue]`, `colour=red&price<5`, `price>2 * 3`. `before` and `behind` are around
/// the value.
std::optional<query_problem> foreign_value(const lexeme& name, std::string_view sign, const lexeme& value,
                                           query_scanner before, query_scanner behind);

} // namespace troupe::search
