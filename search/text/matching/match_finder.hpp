#pragma once

// Computes complete lists of matches: for phrases, for words in certain fields, and for the terms that a
// prefix or a fuzzy word expands to.

#include "search/text/index_view.hpp"
#include "search/text/matching/match_cursor.hpp"

#include <span>

namespace troupe::search {

/// The fields in which occurrences count, and how much.
class field_choice {
public:
  struct weighted {
    field_number field = 0;
    double weight = 1;
  };

  /// All fields.
  field_choice() = default;
  /// Only these fields; an empty list matches nothing.
  /// `heaviest`: the largest weight that was asked for, whether or not a document has that field.
  explicit field_choice(std::vector<weighted> fields, double heaviest = 1);

  bool everywhere() const { return everywhere_; }
  bool nowhere() const { return !everywhere_ && fields_.empty(); }
  /// 0: occurrences in this field do not count.
  double weight(field_number f) const;
  bool has(field_number f) const { return weight(f) > 0; }
  /// The largest weight of a field in which the document has just so many words, as a share of the largest of
  /// all.
  double share_of_field_with(const inverted_index& index, slot_t s, std::size_t words) const;
  /// Words of a document in these fields, and those of an average one, by the weights: "Simple BM25 extension
  /// to multiple weighted fields" (Robertson, Zaragoza and Taylor, CIKM 2004).
  double length(const inverted_index& index, slot_t s) const;
  double average_length(const index_view& view) const;

private:
  bool everywhere_ = true;
  double heaviest_ = 1;
  std::vector<weighted> fields_; ///< by field number
};

/// A term of the dictionary and its edit distance from the word in the query.
struct expansion {
  term_number term = 0;
  std::uint32_t distance = 0;
};

/// Of several expansions with the same term the one with the smallest distance.
std::vector<expansion> each_once(std::vector<expansion> found, const pace& pacing);
/// The terms of all words in documents within this edit distance of `word`, in no particular order.
std::vector<expansion> expand_fuzzy(const index_view& view, std::string_view word, unsigned distance);

/// The words in documents at most so many edits from `word`: how many documents do not have each (so that the
/// most frequent ones are the smallest), and the word. The views are valid until the index changes.
std::vector<std::pair<std::uint64_t, std::string_view>> words_near(const index_view& view,
                                                                   std::string_view word, unsigned distance);

/// The shortest beginnings of words of the dictionary that are at most so many edits from `typed`, each once.
/// The view may hide all words of one.
std::vector<std::string_view> beginnings_near(const index_view& view, std::string_view typed,
                                              unsigned distance);

/// Documents of the view with any of the terms. When terms of several distances occur in one document, the
/// smallest distance counts. Only exact matches count their occurrences: a word that is misspelt often must
/// not rank above one that is spelt correctly once. With `among`, here and for a phrase, other documents may
/// be left out, and hidden ones among them be found.
std::vector<found_match> find_any(const index_view& view, std::span<const expansion> terms,
                                  const field_choice& fields, const slot_set* among = nullptr);

/// Returns the documents of the view that have the whole number which a word spells, perhaps with leading
/// zeros, in one of these fields. Returns nothing unless that number is above number_word_max, and
/// column_source::searches_all_fields holds. It asks the numbers of all those fields.
std::optional<slot_set> find_large_number(const index_view& view, std::string_view word,
                                          const field_choice& fields);

/// Converts weighted occurrences to found_match::frequency: rounded up, and at most found_frequency_max.
std::uint32_t as_frequency(double occurrences);

/// Documents in which the terms occur at these relative positions within one text part. `positions` ascend,
/// one for each term.
std::vector<found_match> find_phrase(const index_view& view, std::span<const std::string> terms,
                                     std::span<const std::uint32_t> positions, const field_choice& fields,
                                     const slot_set* among = nullptr);

} // namespace troupe::search
