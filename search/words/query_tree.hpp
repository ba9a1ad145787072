#pragma once

// The query language as a tree. docs/reference/queries.md describes it; search/words/query_parser.hpp reads
// it.

#include "base/json_number.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace troupe::search {

struct query_node {
  enum class type : std::uint8_t {
    all_of,    ///< children: every one has to match; those that are `negated` must not
    any_of,    ///< children: at least one has to match
    preferred, ///< children: the first one has to match; documents that match the others too rank higher
    synonyms,  ///< children: what was typed, and its synonyms, which rank lower; text: the typed word, if one
    word,      ///< text: one analyzed term
    phrase,    ///< terms and their positions, from 0
    prefix,    ///< text: what a word begins with, not stemmed
    /// children: short texts (short_texts), of which the heaviest one counts. Each is a `phrase` with all its
    /// terms, or a `prefix` with the terms before the word that begins so
    whole,
    variants, ///< children: words and prefixes that count as one word, and once however often they occur
    suffix,   ///< text: what a word ends with. Only among the `parts` of a phrase, as is the next
    infix,    ///< text: what a word contains
    fuzzy, ///< text: a word, not stemmed; distance: the largest edit distance of the words that match, 1 or 2
    number,    ///< field op number; or field op text, if there is one
    time,      ///< field op number, in microseconds since 1970; of strings and of Unix times
    boolean,   ///< field = true or false (number 1 or 0); or field = text, if there is one
    keyword,   ///< field op text: the whole string of the field, in NFC
    has_field, ///< the field has a value, or a field inside it has
    element, ///< text: a field, of which one object has to match the only child; its fields have whole paths
    nothing, ///< matches no document (a word without terms)
    everything ///< matches each document (an empty filter)
  };
  enum class comparison : std::uint8_t { equal, not_equal, less, less_equal, greater, greater_equal };

  type tag = type::everything;
  bool negated = false;    ///< only as a child of all_of
  bool quoted = false;     ///< in quotation marks; such a word or phrase has no synonyms
  bool more_first = false; ///< of any_of: each child that matches counts, however long the document is
  bool all_first = false;  ///< with more_first, or of a preferred all_of: what has all children ranks first
  bool guessed = false;    ///< of a child of more_first: what only such children match ranks last
  bool unmarked = false;   ///< neither it nor its children are highlighted
  bool continues_list = false; ///< a value of IN behind the first, in the filter of a search
  bool implied = false;        ///< It is only one of the meanings of `a=null`, `a:true` or `a:1.5`.
  bool is_range = false;       ///< One element has to meet both bounds in this all_of: `sizes 39 TO 41`.
  double weight = 1;           ///< factor of the score
  std::string field;           ///< of text nodes: only in this JSON field; empty: in every text
  /// See `type`. Of a time: as written; empty for `now-7d`.
  std::string text;
  /// See `type`. Of a word or a prefix: other texts that count as `text` does.
  std::vector<std::string> terms;
  std::vector<std::uint32_t> positions;
  std::uint8_t distance = 0;
  comparison op = comparison::equal;
  json_number number;
  std::uint32_t begin = 0; ///< bytes of the query for this node
  std::uint32_t end = 0;
  std::vector<query_node> children;
  /// Of a phrase in which several terms may stand at a position: a word, prefix, suffix or infix for each.
  std::vector<query_node> parts = {};
  /// Of a suffix or an infix: the numbers of its terms in the index that it was made for. Finding them reads
  /// the whole dictionary, so copies share them.
  std::shared_ptr<const std::vector<std::uint32_t>> found_terms = {};
  bool has_other_forms = false; ///< some of those are also the terms of words that do not fit
  /// A comparison whose value has no quotation marks keeps the text after its sign, beyond that value.
  std::string written = {};
};

inline const char* spelling_of(query_node::comparison op) {
  constexpr std::array signs{"=", "!=", "<", "<=", ">", ">="};
  return signs.at(static_cast<std::size_t>(op));
}

/// Whether it is a word, a phrase, or the beginning or a variant of a word.
inline bool matches_words(const query_node& node) {
  using enum query_node::type;
  return node.tag == word || node.tag == phrase || node.tag == prefix || node.tag == fuzzy;
}

/// Returns the first node of a tree that fits, or null.
inline const query_node* find_node(const query_node& tree, bool (*fits)(const query_node&)) {
  if (fits(tree)) return &tree;
  for (const auto& child : tree.children)
    if (const auto* found = find_node(child, fits)) return found;
  return nullptr;
}

/// Returns whether the tree asks anything of a value.
inline bool has_condition(const query_node& tree) {
  return find_node(tree, [](const query_node& n) {
           using enum query_node::type;
           return n.tag != all_of && n.tag != any_of && n.tag != everything && n.tag != nothing;
         }) != nullptr;
}

/// Limits of one query, beside limits::search_query_bytes_max. A query beyond them is refused as too complex.
inline constexpr std::size_t query_nodes_max = 256;
inline constexpr std::size_t query_depth_max = 32;
inline constexpr std::size_t element_depth_max = 8;
/// Fuzzy words and prefixes are compared with the whole dictionary, so there are fewer of them.
inline constexpr std::size_t query_fuzzy_max = 8;
inline constexpr std::size_t query_prefixes_max = 32;

/// A syntax error in a query, and its place.
struct query_problem {
  std::string detail;      ///< one sentence for the user
  std::uint32_t begin = 0; ///< bytes of the query at fault
  std::uint32_t end = 0;
};

} // namespace troupe::search
