#pragma once

// Turns text into terms: ascii_forms, words by Unicode's default word boundaries (UAX #29, see
// search/words/word_break.hpp), NFKC and case folding by ICU with a fast path for ASCII, Snowball stemming by
// libstemmer, and optional stop words.

#include "base/result.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

struct analyzer_settings {
  std::string language = "english"; ///< a libstemmer algorithm, or "none": no stemming
  bool stop_words = false;          ///< leave the language's stop words out of queries (English only)
  bool fold_accents = true;         ///< "cafe" is "café", where readers of the language think so

  friend bool operator==(const analyzer_settings&, const analyzer_settings&) = default;
};

/// Longer words are cut to this many bytes after folding, between two code points.
inline constexpr std::size_t term_bytes_max = 64;
/// Bytes of one word that are folded. The rest belongs to the word but does not change its term.
inline constexpr std::size_t word_bytes_max = 256;

/// One word of a text. The views are valid until the next call of the same analyzer.
struct token {
  std::string_view word;      ///< folded; never empty
  std::string_view term;      ///< its stem; never empty
  std::uint32_t position = 0; ///< number of the word from 0; omitted stop words count too
  std::uint32_t begin = 0;    ///< bytes of the word in the text as given
  std::uint32_t end = 0;
  bool may_have_parts = false; ///< see search/words/word_parts.hpp
  /// The stem that the word has with its accents, if that is another one. A word stands for both:
  /// "habitación" finds "habitacion" by `term`, and "habitaciones" by this. In German it is the stem of the
  /// other spelling of umlauts, and in Turkish that with i for I, as in "IPHONE".
  std::string_view second_term = {};
};

/// Not thread-safe (libstemmer keeps state); the indexes of one thread may share it. Deterministic.
class analyzer {
public:
  /// errc::invalid_argument for a language libstemmer does not know, errc::unavailable when ICU has no data.
  static result<analyzer> make(const analyzer_settings& settings);
  analyzer(analyzer&&) noexcept;
  analyzer& operator=(analyzer&&) noexcept;
  ~analyzer();

  /// Writes all words of the text, in order, to `out`, which is cleared first. Skips invalid UTF-8, and
  /// anything beyond the first 4 GiB.
  void analyze(std::string_view text, std::vector<token>& out);
  /// What an index contains: the same without the terms, which are left empty. The parts of a word
  /// (search/words/word_parts.hpp) follow it, with its position. So does its spelling with accents, if it has
  /// a second term.
  void split(std::string_view text, std::vector<token>& out);
  /// The same for a query: without stop words, if these are to be left out.
  void analyze_query(std::string_view text, std::vector<token>& out);

  /// The word folded but not stemmed. Empty if the text is not exactly one word.
  std::string fold(std::string_view word);

  /// The stem of a folded word, also of a stop word; the word itself without stemming. At most term_bytes_max
  /// bytes.
  std::string stem(std::string_view folded);

  /// Of a word as it was typed: Spanish "te" is one, but "té" is not.
  bool is_stop_word(std::string_view typed);

  // These take folded words.
  bool begins_stop_word(std::string_view beginning) const;
  /// Its other correct spellings: "grey" for "gray".
  std::vector<std::string> variants_of(std::string_view word) const;
  /// Whether the word list of the language has it. False if there is none.
  bool is_correct(std::string_view word) const;
  /// The first `most` correct words with this beginning.
  std::vector<std::string_view> correct_words_from(std::string_view beginning, std::size_t most) const;
  /// What else words may begin with that are taken for words with this beginning: "muel" for "mul".
  /// `typed` is the word before folding, which tells Turkish I from ı.
  std::vector<std::string> other_beginnings(std::string_view beginning, std::string_view typed) const;

  /// Mostly its caches.
  std::size_t memory_bytes() const;

private:
  struct impl;
  explicit analyzer(std::unique_ptr<impl> parts);
  std::unique_ptr<impl> impl_;
};

} // namespace troupe::search
