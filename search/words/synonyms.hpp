#pragma once

// Words that stand for each other in queries, as a text with a rule on each line describes them.
// docs/reference/queries.md has the format, which is that of Solr.

#include "search/words/analyzer.hpp"
#include "search/words/query_tree.hpp"

#include <absl/container/flat_hash_map.h>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Lines beyond the first `synonyms_bytes_max` bytes or `synonym_lines_max` lines are not read.
inline constexpr std::size_t synonyms_bytes_max = 1024 * 1024;
inline constexpr std::size_t synonym_lines_max = 10'000;
/// Words of a phrase in a rule.
inline constexpr std::size_t synonym_phrase_max = 8;
/// Synonyms of one word or phrase, by all rules together.
inline constexpr std::size_t synonyms_of_word_max = 32;
/// Synonyms that are added to one query; further ones are left out.
inline constexpr std::size_t synonyms_in_query_max = 256;

/// A line that is left out, counted from 1, and why.
struct synonym_problem {
  std::size_t line = 0;
  std::string detail;
};

class synonyms {
public:
  synonyms(std::string_view text, analyzer& words);

  /// Adds their synonyms to the words of a plain query. What stands for several words that follow each other
  /// is added to each of them: (a OR s) AND (b OR s) is (a AND b) OR s.
  void add_to(std::vector<query_node>& words) const;
  /// Does the same in a query of the query language, except for what is excluded or in quotation marks.
  void add_to(query_node& query) const;

  /// Some of the single terms with this beginning that have synonyms.
  std::vector<std::string> typed_terms_from(std::string_view beginning, std::size_t most) const;

  std::size_t rules() const { return rules_.size(); }
  const std::vector<synonym_problem>& problems() const { return problems_; }
  /// More than there are problems if the text is beyond its limits.
  std::size_t dropped_lines() const { return dropped_lines_; }
  std::size_t memory_bytes() const;

private:
  /// A word or phrase.
  struct entry {
    query_node node;
    std::string terms; ///< separated by spaces
  };
  using group = std::vector<entry>;
  /// Returns what is wrong with the list; empty: nothing.
  static std::string read_list(std::string_view list, analyzer& words, group& out);

  /// While the text is read: how many synonyms these terms have so far.
  using synonym_counts = absl::flat_hash_map<std::string, std::size_t>;
  void read_lines(std::string_view text, analyzer& words);
  /// Returns what is wrong with the line; empty: nothing.
  std::string read_line(std::string_view line, analyzer& words, synonym_counts& counts);
  /// Appends it to `packed_`, and returns where it begins.
  std::uint32_t pack(const entry& e);
  /// Moves `at` behind the entry.
  static entry unpack(const std::uint8_t*& at);
  std::string_view terms_at(std::uint32_t begin) const;
  /// What the rules add to these terms, in their order.
  group meant_by(std::string_view terms) const;
  void add_to_tree(query_node& query, std::size_t& left) const;
  void add_to_run(std::span<query_node> words, std::size_t& left) const;

  /// For each rule the number of entries that it adds, these entries, and after a "=>" those that have to be
  /// typed. An entry is varint(bytes * 2 + is a phrase) and its terms. A phrase goes on with the number of
  /// its terms, and the size and the position of each.
  std::vector<std::uint8_t> packed_;
  std::vector<std::uint32_t> rules_; ///< where each begins
  std::vector<std::uint32_t>
      typed_; ///< where the entries begin that have to be typed; by terms, then ascending
  std::size_t problem_bytes_ = 0;
  std::vector<synonym_problem> problems_;
  std::size_t dropped_lines_ = 0;
};

} // namespace troupe::search
