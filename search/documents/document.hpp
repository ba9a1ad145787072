#pragma once

// A value as the indexes see it: its searchable texts, and the facts for filters and facets.

#include "base/json_number.hpp"
#include "command/transaction.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Number of a document within one engine. Dense; stable while the key exists (updates keep it), reused
/// afterwards.
using doc_id = std::uint32_t;

/// A stored value. The views point into the caller's memory.
struct document {
  std::string_view key;
  std::string_view value;
  media_type type = media_type::bytes;
  revision_t mod_revision;
  blob owner = {}; ///< of `value`, if that was loaded for this document
};

/// One searchable text. A text value has one, with an empty field name. A JSON value has one for each string
/// in it; the field is the path of member names joined with dots ("author.name"), and array elements share
/// the field of the array.
struct text_part {
  std::string field;
  std::string text;
  bool is_number = false; ///< a JSON number, which is searched for like a word but has no meaning to a model
  bool has_codes = false; ///< its grouped digits are one word too (search/words/digit_groups.hpp)
};

/// Whole numbers from 0 to this one are words too: "rtx 4070" finds {"model":4070}.
inline constexpr double number_word_max = 999'999;

/// One value of a JSON field as filters and facets see it: a number, a boolean or a short string (keyword).
/// Of a longer string only its presence is known.
struct field_fact {
  enum class type : std::uint8_t { number, boolean, keyword, long_string };
  std::string field;
  type tag = type::keyword;
  json_number number;  ///< of a number; 0 or 1 of a boolean
  std::string keyword; ///< of a keyword: the whole string in NFC, at most keyword_bytes_max bytes

  friend bool operator==(const field_fact&, const field_fact&) = default;
};

/// Longer strings are searchable text but no keywords.
inline constexpr std::size_t keyword_bytes_max = 256;
/// Different fields of one value that are indexed, in the order of the value.
inline constexpr std::size_t fields_per_document_max = 1'000;
/// Values inside more arrays and objects than this are not indexed.
inline constexpr std::size_t json_depth_max = 64;
/// Fields with a longer name are not indexed.
inline constexpr std::size_t field_bytes_max = 256;
/// Texts of one value that are indexed, and likewise facts: a bound on the memory that a hostile array can
/// cost. Beyond it only the first fact of each further field is kept, so that it is known who has the field.
inline constexpr std::size_t parts_per_document_max = 65'536;

struct extracted {
  std::vector<text_part> texts; ///< in the order of the value
  std::vector<field_fact> facts;
  bool is_partial = false; ///< something is beyond the limits, or cannot be read
};

/// What the text index takes from a value. Empty for bytes, for text that is not UTF-8 and for malformed
/// JSON, which gateways refuse but CAF clients can store. A pure function.
extracted extract(const document& d);
/// The same where these fields may have codes, such as article numbers: all their whole numbers are words.
extracted extract_with_codes(const document& d, std::span<const std::string> fields);

/// The text that is embedded: a text value itself, or the strings of a JSON value in order, joined by ". ".
/// Empty where extract() is.
std::string embeddable_text(const document& d);

} // namespace troupe::search
