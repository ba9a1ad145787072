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
/// Bounds the time for a word, which grows with the square of its length.
inline constexpr std::uint32_t wordpiece_word_max = 512;

using token_ids = std::vector<std::uint32_t>;

/// Immutable, so any thread may use it.
class wordpiece_tokenizer {
public:
  /// From the text of tokenizer.json. `lowercase`: whatever the file says. errc::invalid_argument for another
  /// kind of tokenizer; errc::corrupt and errc::too_large.
  static result<wordpiece_tokenizer> parse(std::string_view json, bool lowercase = false);

  /// Appends the tokens of any bytes. "[SEP]" and the like in a text are ordinary text.
  void encode(std::string_view text, token_ids& out) const;

  std::uint32_t first_token() const { return first_; } ///< [CLS]
  std::uint32_t last_token() const { return last_; }   ///< [SEP]
  std::uint32_t largest_id() const { return largest_; }
  /// Adds all that the tokens of a text depend on, but not the formatting of the file.
  void add_to(fingerprint& identity) const;

private:
  class word_reader;
  using piece_ids = absl::flat_hash_map<std::string, std::uint32_t>;

  result<void> read_vocabulary(const boost::json::value& model);
  result<void> read_frame(const boost::json::value& processor);
  void encode_word(std::string_view word, token_ids& out) const;

  piece_ids pieces_;
  std::string continuation_; ///< in front of pieces that do not begin a word: "##"
  std::uint64_t pieces_hash_ = 0;
  std::size_t piece_bytes_max_ = 0;
  std::uint64_t word_max_ = 0; ///< code points; a longer word is unknown
  std::uint32_t unknown_ = 0;
  std::uint32_t first_ = 0;
  std::uint32_t last_ = 0;
  std::uint32_t largest_ = 0;
  bool cleans_ = true;
  bool splits_ideographs_ = true;
  bool strips_accents_ = true;
  bool lowercases_ = true;
};

} // namespace troupe::search
