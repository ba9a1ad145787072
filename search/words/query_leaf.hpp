#pragma once

// Builds the leaves of a query tree: words, phrases and comparisons.

#include "search/words/analyzer.hpp"
#include "search/words/query_lexer.hpp"
#include "search/words/query_tree.hpp"

#include <optional>
#include <span>
#include <string_view>
#include <variant>

namespace troupe::search {

using leaf = std::variant<query_node, query_problem>;

/// The node for one word of the query. With * at its end it is a prefix; with ~1 or ~2 it is fuzzy; * alone
/// matches everything. A word of several terms ("well-known") is a phrase, and a word without terms is
/// `nothing`.
leaf word_leaf(const lexeme& word, std::string_view field, analyzer& words);

/// The node for a quoted text: its words must follow each other.
query_node phrase_leaf(const lexeme& quoted, std::string_view field, analyzer& words);

/// Makes `node` a word, or a phrase if there are several terms. Precondition: `terms` is not empty.
void set_terms(query_node& node, std::span<const token> terms);

/// `field op value`; the value is a lexeme of type word or quoted.
leaf comparison_leaf(std::string_view field, const lexeme& op, const lexeme& value,
                     std::optional<std::int64_t> now_ms);

} // namespace troupe::search
