#pragma once

// Semantic and hybrid scores; docs/internals/ranking.md explains them. A hybrid score adds a share for words
// and one for meaning (Bruch, Gai and Ingber, "An Analysis of Fusion Functions for Hybrid Retrieval", TOIS
// 2023). Their scales belong to the query and to the model, and not to the other hits.

#include "search/engine/search_plan.hpp"

namespace troupe::search {

/// Maps the similarity of a value to the query onto its share for meaning in a hybrid score. All engines of a
/// search use the same scale.
class meaning_scale {
public:
  /// Determines which similarities mean "unrelated" and "the same". Unless the model's scale is known, it
  /// estimates them from a sample of each plan's vectors. It does so only for a hybrid search. Precondition:
  /// `plans` is not empty.
  explicit meaning_scale(std::span<const search_plan> plans);

  /// Returns a share between 0 and 1, which strictly increases with the similarity.
  double share_of(double similarity) const;

private:
  /// Turns an L2 similarity, 1 / (1 + distance), into the negative distance. Returns others unchanged.
  double linear(double similarity) const { return is_l2_ ? 1 - 1 / similarity : similarity; }

  bool is_l2_ = false;
  double unrelated_ = 0; ///< the similarity of an unrelated value, as linear() returns it
  double same_ = 1;      ///< that of a value with the same meaning as the query
};

/// How many of the query's words a value has. `exact`: one of its texts is the query itself.
enum class word_match : std::uint8_t { none, some, all, exact };

/// The inputs of a value's score, which grows with each of them.
struct evidence {
  word_match words = word_match::none;
  double text_score = 0;
  std::optional<double> similarity = {}; ///< none if the value has no vector
  double factor = 1;                     ///< the combined factor of its boosts
};

/// Scores the hits of one plan, which must outlive it.
class fusion {
public:
  /// Evaluates the words of the query into `some`, `all` and `exact`, which stay empty in a semantic search.
  /// `with_vector` has the documents that pass the filter and have a vector.
  fusion(const search_plan& p, meaning_scale scale, const slot_set& with_vector);

  /// Returns the boosted score: in a semantic search the similarity, and in a hybrid one the weighted sum of
  /// the shares for words and for meaning, plus a lead for an exact match.
  double score_of(const evidence& e) const;

  /// The documents that pass the filter and have at least the word_match of that name. In the query language
  /// `exact` is empty, and so is `all` if the outermost operator is OR.
  slot_set some, all, exact;

private:
  /// Fills `rivals_` with the nearest values that do not match `all_words`, or with all of them if that is
  /// null. It ignores the filter, which must not change a score.
  void find_rivals(const search_plan& p, const query_node* all_words);
  /// Returns the share for meaning that a value without a vector gets: its share `by_words`, raised to that
  /// of each rival that it beats. It beats all rivals if it has all words, and otherwise those whose text
  /// score is positive and clearly lower than its own (see clear_lead).
  double assumed_meaning(const evidence& e, double by_words) const;

  const search_request& request_;
  meaning_scale scale_;
  double typical_ = 0; ///< the text score of an average value that has all words
  /// The text score and the share for meaning of each of the nearest values that lack a word of the query.
  /// Filled only if some text match has no vector.
  std::vector<std::pair<double, double>> rivals_;
};

} // namespace troupe::search
