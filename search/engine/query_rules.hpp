#pragma once

// Which keys the rules of a collection pin and hide for a query.

#include "command/collection.hpp"
#include "search/words/analyzer.hpp"

#include <span>

namespace troupe::search {

/// Refers to the rules.
class query_rules {
public:
  struct effect {
    std::vector<std::string_view> pinned; ///< in their order; a key may repeat, and be hidden too
    std::vector<std::string_view> hidden;
  };

  query_rules() = default;
  query_rules(std::span<const query_rule> rules, analyzer& words);

  bool empty() const { return rules_.empty(); }
  /// Whether its query has only punctuation.
  bool never_applies(std::size_t rule) const;
  effect effect_on(std::string_view query, analyzer& words) const;

private:
  std::span<const query_rule> rules_;
  std::vector<std::string>
      terms_; ///< two for each rule: by the terms of its words, and by their second terms
};

} // namespace troupe::search
