#pragma once

// Which keys the rules of a collection pin and hide for a query.

#include "command/collection.hpp"
#include "search/words/analyzer.hpp"

#include <span>

namespace troupe::search {

/// The rules of a collection with their analysed queries. The rules must outlive it.
class query_rules {
public:
  struct effect {
    std::vector<std::string_view> pinned; ///< in the order of the rules; a key may repeat, and be hidden too
    std::vector<std::string_view> hidden;
  };

  query_rules() = default;
  query_rules(std::span<const query_rule> rules, analyzer& words);

  bool empty() const { return rules_.empty(); }
  /// Returns whether the query of the rule at this position is only punctuation, and so matches no search. An
  /// empty query and `*` do not count as such.
  bool never_applies(std::size_t rule) const;
  /// Returns the keys of all rules that apply to the query. A rule applies if its terms equal those of the
  /// query or, with query_rule::contains, occur in them in a row. None applies to mere punctuation. `words`
  /// must have the settings of the constructor's analyzer. The keys point into the rules.
  effect effect_on(std::string_view query, analyzer& words) const;

private:
  std::span<const query_rule> rules_;
  /// Two strings for each rule: the terms of its query between line feeds, and the same with
  /// token::second_term where a word has one.
  std::vector<std::string> terms_;
};

} // namespace troupe::search
