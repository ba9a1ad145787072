#pragma once

// Splits a query into lexemes. The meaning of a character depends only on its neighbours ("-" excludes in
// front of a word and is punctuation inside one), so the lexer needs no grammar. Other spellings of
// conditions and operators (conditions.hpp, connectives.hpp) come out as those of the query language.

#include "search/words/query_tree.hpp"

#include <string_view>
#include <variant>

namespace troupe::search {

struct lexeme {
  enum class type : std::uint8_t {
    open,    ///< (, or `name.{` with the name as its text
    close,   ///< ), or the brace of such a name with itself as its text
    minus,   ///< - that excludes the next item
    both,    ///< AND
    either,  ///< OR
    without, ///< NOT
    word,    ///< a run of other characters; `text` unchanged
    quoted,  ///< "…"; `text` without the quotes, \" and \\ replaced
    colon,   ///< : between a field name and the text to find in it; only after a word or quotes
    compare, ///< = == != < <= > >=
    end      ///< after the last character; always the last lexeme
  };

  type tag = type::end;
  std::string text; ///< of word, quoted, compare
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
  /// Of a value: it may be the number, boolean or time that it spells even in quotation marks, like '20'.
  bool loose = false;
  bool listed = false;      ///< a value of IN
  bool implied = false;     ///< A value has this for query_node::implied.
  bool opens_range = false; ///< A parenthesis has this for query_node::is_range.
  std::string written = {}; ///< A value has this for query_node::written.
};

/// What the filter of a search or a change has used. Only its lists may make it longer than other filters.
struct filter_usage {
  std::size_t listed_values = 0;
  std::size_t other_bytes = 0;
  bool in_array = false;
};

/// The lexemes of a query; the last one has type `end`. A problem if the query is too long, not UTF-8, or
/// ends inside quotes.
std::variant<std::vector<lexeme>, query_problem> split_query(std::string_view text);
/// The same for a filter, in which more spellings are conditions or mistakes, and not words to look for.
std::variant<std::vector<lexeme>, query_problem> split_filter(std::string_view text,
                                                              filter_usage* of_search = nullptr);

/// Whether a field name may be written without quotes: letters, digits, "_", "-", "." and characters beyond
/// ASCII, not beginning with a digit, "-" or ".".
bool is_field_name(std::string_view word);
bool is_name_part(char c);
/// AND, OR or NOT in any letter case.
bool is_connective(std::string_view word);
/// Whether a value is meant as `now`, `now-7d` or `now+1h` where a time may stand. Its duration may be wrong.
bool is_relative_time(const lexeme& value);

} // namespace troupe::search
