#pragma once

// A value as the indexes see it: its searchable texts, and the facts for filters and facets.

#include "base/json_number.hpp"
#include "command/transaction.hpp"
#include "search/documents/field_path.hpp"
#include "search/documents/json_scanner.hpp"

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
  blob owner = {};         ///< of `value`, if that was loaded for this document
  bool may_be_json = true; ///< whether text and bytes are read as JSON where they hold a record
};

/// One searchable text. A text value has one, with an empty field name. A JSON value has one for each string
/// in it; the field is the path of member names joined with dots ("author.name"), and array elements share
/// the field of the array.
struct text_part {
  field_path field;
  std::string text;
  bool is_number = false; ///< a JSON number, which is searched for like a word but has no meaning to a model
  bool has_codes = false; ///< its grouped digits are one word too (search/words/digit_groups.hpp)
};

/// Whole numbers from 0 to this one are words too: "rtx 4070" finds {"model":4070}.
inline constexpr double number_word_max = 999'999;

/// One value of a JSON field as filters and facets see it: a number, a boolean or a short string (keyword).
/// Of a longer string it tells only that there is one; see long_strings_in().
struct field_fact {
  enum class type : std::uint8_t { number, boolean, keyword, long_string };
  field_path field;
  type tag = type::keyword;
  json_number number;      ///< of a number; 0 or 1 of a boolean
  std::string keyword;     ///< of a keyword: the whole string in NFC, at most keyword_bytes_max bytes
  std::uint32_t times = 1; ///< how many equal numbers of a very long array it stands for

  friend bool operator==(const field_fact&, const field_fact&) = default;
};

/// Longer strings are searchable text but no keywords.
inline constexpr std::size_t keyword_bytes_max = 256;
struct extracted {
  /// In the order of the value. Of a very long array, both lists may leave out repetitions.
  std::vector<text_part> texts;
  std::vector<field_fact> facts;
  /// The value is text that is not UTF-8, or is meant as JSON and was not read as that. What it has in its
  /// fields is unknown.
  bool is_unreadable = false;
};

/// Returns whether text or bytes may be a record: they begin as a JSON object does, or as an array with one.
bool begins_like_record(std::string_view value);
/// Returns whether extract() reads a value of another type as JSON, because it is a valid record.
bool is_untyped_record(const document& d);

/// What the text index takes from a value: all of it, with the facts of numerals_field() and shape_field().
/// Empty for other bytes than a record, for text that is not UTF-8 and for malformed JSON, which gateways
/// refuse but CAF clients can store. A pure function.
extracted extract(const document& d);
/// The same where these fields may have codes, such as article numbers: all their whole numbers are words.
extracted extract_with_codes(const document& d, std::span<const std::string> fields);

/// Returns the different strings of more than keyword_bytes_max bytes that a JSON value has in a field, in
/// NFC and in ascending order.
std::vector<std::string> long_strings_in(std::string_view json, std::string_view field);

/// The text that is embedded: a text value itself, even a record, or else the strings that extract() finds,
/// in order, joined by ". ".
std::string embeddable_text(const document& d);

} // namespace troupe::search
