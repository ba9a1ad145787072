#pragma once

// BERT's tokenizer (Devlin et al., 2019), as a tokenizer.json of Hugging Face describes it.

#include "base/fingerprint.hpp"
#include "base/result.hpp"

#include <absl/container/flat_hash_map.h>
#include <boost/json/value.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

inline constexpr std::uint32_t wordpiece_vocabulary_max = 1'000'000;
/// The largest max_input_chars_per_word that a file may have. It bounds the time for a word, which grows with
/// the square of its length.
inline constexpr std::uint32_t wordpiece_word_max = 512;

using token_ids = std::vector<std::uint32_t>;

/// Immutable, so any thread may use it.
class wordpiece_tokenizer {
public:
  /// Makes a tokenizer from the text of tokenizer.json. With `lowercase` it lowercases texts even if the file
  /// does not say so. Returns errc::invalid_argument for another kind of tokenizer, errc::corrupt for a
  /// damaged file, and errc::too_large beyond model_json_bytes_max or wordpiece_word_max.
  static result<wordpiece_tokenizer> parse(std::string_view json, bool lowercase = false);

  /// Appends the tokens of a text to `out`, without [CLS] and [SEP]. Invalid UTF-8 is read as U+FFFD. "[SEP]"
  /// and the like in a text are ordinary text.
  void encode(std::string_view text, token_ids& out) const;

  std::uint32_t first_token() const { return first_; } ///< [CLS]
  std::uint32_t last_token() const { return last_; }   ///< [SEP]
  std::uint32_t largest_id() const { return largest_; }
  /// Adds all that the tokens of a text depend on, but not the formatting of the file.
  void add_to(fingerprint& identity) const;

private:
  class word_reader;
  using piece_ids = absl::flat_hash_map<std::string, std::uint32_t>;

  /// Reads the pieces, the continuation prefix, the longest word and the unknown token from the member
  /// "model".
  result<void> read_vocabulary(const boost::json::value& model);
  /// Reads the ids of [CLS] and [SEP] from the member "post_processor". Fails unless that puts one token
  /// before a text and one after it. Call it after read_vocabulary().
  result<void> read_frame(const boost::json::value& processor);
  /// Appends the pieces of one normalised word, always taking the longest that matches. If none matches at
  /// some point, the whole word becomes one unknown token.
  void encode_word(std::string_view word, token_ids& out) const;

  piece_ids pieces_;
  std::string continuation_;      ///< in front of pieces that do not begin a word: "##"
  std::uint64_t pieces_hash_ = 0; ///< of all pieces and their ids, in any order
  std::size_t piece_bytes_max_ = 0;
  std::uint64_t word_max_ = 0; ///< code points; a longer word is unknown
  std::uint32_t unknown_ = 0;
  std::uint32_t first_ = 0;
  std::uint32_t last_ = 0;
  std::uint32_t largest_ = 0;
  bool cleans_ = true;            ///< drops control, format and private-use characters, and U+FFFD
  bool splits_ideographs_ = true; ///< each CJK ideograph is a word of its own
  bool strips_accents_ = true;
  bool lowercases_ = true;
};

} // namespace troupe::search
