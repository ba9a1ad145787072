#pragma once

// Semantic and hybrid scores; docs/internals/ranking.md explains them. A hybrid score adds a share for words
// and one for meaning (Bruch, Gai and Ingber, "An Analysis of Fusion Functions for Hybrid Retrieval", TOIS
// 2023). Their scales belong to the query and to the model, and not to the other hits.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Turns similarities into shares, alike for all engines of a search.
class meaning_scale {
public:
  explicit meaning_scale(std::span<const search_plan> plans);

  /// Between 0 and 1, and strictly increasing.
  double share_of(double similarity) const;

private:
  double linear(double similarity) const { return is_l2_ ? 1 - 1 / similarity : similarity; }

  bool is_l2_ = false;
  double unrelated_ = 0; ///< as linear() returns it
  double same_ = 1;
};

enum class word_match : std::uint8_t { none, some, all, exact };

/// What a value is scored by. Its score grows with each member.
struct evidence {
  word_match words = word_match::none;
  double text_score = 0;
  std::optional<double> similarity = {}; ///< none: it has no vector
  double factor = 1;                     ///< of its boosts
};

/// Scores the hits of one plan, to which it refers.
class fusion {
public:
  fusion(const search_plan& p, meaning_scale scale, const slot_set& with_vector);

  double score_of(const evidence& e) const;

  /// The documents that pass the filter, with at least such a word_match.
  slot_set some, all, exact;

private:
  void find_rivals(const search_plan& p, const query_node* all_words);
  double assumed_meaning(const evidence& e, double by_words) const;

  const search_request& request_;
  meaning_scale scale_;
  double typical_ = 0; ///< text score of an average value with all words
  /// The text scores and shares of meaning of the nearest values that lack a word; for those without a
  /// vector.
  std::vector<std::pair<double, double>> rivals_;
};

} // namespace troupe::search
