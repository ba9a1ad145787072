#pragma once

// Document-at-a-time evaluation: a query is a tree of cursors, each of which visits the slots it matches in
// ascending order and knows what it adds to the score of the current one. Scores are summed in the order of
// the query, so a document's score does not depend on how it was found.

#include "search/text/index_view.hpp"
#include "search/text/matching/bm25.hpp"
#include "search/text/postings/posting_cursor.hpp"
#include "search/text/slot_set.hpp"
#include "search/text/text_index.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace troupe::search {

/// Bounds are summed in another order than scores, and may be smaller by this share.
inline constexpr double rounding = 1e-9;
/// To visit a match takes as long as to insert so many slots into a set.
inline constexpr std::uint64_t visit_cost = 16;

class match_cursor {
public:
  match_cursor() = default;
  match_cursor(const match_cursor&) = delete;
  match_cursor& operator=(const match_cursor&) = delete;
  virtual ~match_cursor() = default;

  /// The current match; no_slot at the end.
  slot_t slot() const { return slot_; }
  virtual void next() = 0;
  /// Advances to the first match at or after target; does nothing when slot() is there already.
  virtual void seek(slot_t target) = 0;
  /// Like next(), but may skip matches before `until` that score less than `min_score`, which never falls
  /// from one call to the next.
  virtual void next_competitive(double /*min_score*/, slot_t /*until*/) { next(); }

  /// Estimated number of matches; a conjunction starts with the child that has the fewest.
  virtual std::uint64_t cost() const = 0;
  /// The exact number of matches where it is known without visiting them.
  virtual std::optional<std::uint64_t> size() const { return std::nullopt; }
  /// Inserts the slots of all matches, wherever the cursor is, and possibly of deleted documents. Returns
  /// false where that would take as long as visiting them; the set then has some of them.
  virtual bool insert_all(slot_set& /*into*/) const { return false; }
  /// Estimates how long insert_all() takes, as a number of slots that are inserted.
  virtual std::uint64_t insertion_cost() const { return cost(); }

  /// An upper bound of what add_score() adds for any match.
  virtual double bound_of_all() const { return 0; }

  // Of the current slot:
  virtual void add_score(double& /*sum*/) {}
  /// An upper bound of what add_score() adds.
  virtual double bound() { return 0; }
  /// The last slot up to which bound() holds for all matches.
  virtual slot_t bound_end() const { return slot_; }
  virtual void explain(std::vector<score_addend>& /*out*/) {}

protected:
  slot_t slot_ = no_slot;
};

using cursor_ptr = std::unique_ptr<match_cursor>;

/// How explain() names a scoring leaf.
struct leaf_label {
  std::string term;
  std::string field;
};

/// The scores of fuzzy matches by their edit distance, as shares of the largest possible one. They do not
/// overlap, so an exact match in a long text ranks above a misspelt one in a short text.
struct score_range {
  double least = 0;
  double most = 1;
};
inline constexpr score_range fuzzy_scores[] = {{0.5, 1}, {0.25, 0.5}, {0, 0.25}};

/// Matches of one term in any field, read from the packed postings. Skips whole blocks in which no posting
/// can reach the minimum score (Ding and Suel, "Faster top-k document retrieval using block-max indexes",
/// SIGIR 2011). The view must outlive the cursor.
cursor_ptr word_matches(const index_view& view, term_number term, double idf, const bm25& rank,
                        leaf_label label, score_range range = {});

/// Cursor over matches in ascending order of slots. Used for phrases, prefixes and fuzzy words, whose idf is
/// known only after all matches have been counted.
/// `length_of`: the words of a document that count, for `rank`.
cursor_ptr listed_matches(std::vector<found_match> found, double idf, std::function<double(slot_t)> length_of,
                          const bm25& rank, leaf_label label, bool fuzzy = false);

/// Cursor over a set, without scores.
cursor_ptr set_matches(slot_set set);
/// Cursor over a set of live slots, each scored as if it had one word once.
cursor_ptr present_matches(slot_set set, const slot_table& slots, pace pacing, std::uint64_t documents,
                           const bm25& rank, leaf_label label);
/// A match that scores a share of the most that a word of this idf can, however long the document is.
struct weighted_match {
  slot_t slot = 0;
  double idf = 0;
  double weight = 1;
};
/// Cursor over such matches in ascending order of slots.
cursor_ptr weighted_matches(std::vector<weighted_match> found, const bm25& rank, leaf_label label);
/// The same matches, with their scores multiplied by a positive factor.
cursor_ptr make_scaled(cursor_ptr matches, double factor);

/// The same matches, each with this score, which explain() calls "words found".
cursor_ptr make_bonus(cursor_ptr matches, double score);

/// Conjunction: matches all of `wanted` (at least one; scored in the order of the query) and `unscored`, and
/// none of `unwanted`.
cursor_ptr make_conjunction(std::vector<cursor_ptr> wanted, std::vector<cursor_ptr> unwanted,
                            std::vector<cursor_ptr> unscored);
/// Disjunction: matches any of the children, scored in the order of the query.
cursor_ptr make_disjunction(std::vector<cursor_ptr> children);
/// A disjunction of children of which at most one matches any document.
cursor_ptr make_alternatives(std::vector<cursor_ptr> children);
/// A disjunction in which each child that matches counts. `all_first`: what all children match scores more
/// than anything else can. `guessed`, for each child: what only such children match scores less than anything
/// else.
cursor_ptr make_ranked_disjunction(std::vector<cursor_ptr> children, bool all_first,
                                   std::vector<bool> guessed);
/// Matches what the first child does. The others add to the score where they match too.
cursor_ptr make_preference(std::vector<cursor_ptr> children);
/// The matches of `all` that are in a set of `count` slots, which must outlive the cursor. Unlike a
/// conjunction with the set, it lets `all` skip matches of low scores in its own way.
cursor_ptr make_restriction(cursor_ptr all, const slot_set& to, std::uint64_t count);

} // namespace troupe::search
