#pragma once

// The alphabetical order of a language, by ICU.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

/// Compares strings by the rules of one language. Use it from one thread only.
class collation {
public:
  /// The language tag of the root collation, from which those of all languages are derived.
  static constexpr std::string_view common = "und";

  /// Returns the collation for a language tag such as "de" or "sv_SE". Returns nothing if ICU knows no such
  /// language, or the tag is malformed.
  static std::optional<collation> of_language(std::string_view tag);

  /// Returns a sort key: comparing such keys bytewise orders their strings. Strings that are
  /// times come first, in the order of their instants, and strings that the language takes for equal are
  /// ordered by their bytes.
  std::string key_of(std::string_view text) const;
  /// Returns false only if `text` comes after the string with this sort key, in the given direction. True
  /// proves nothing: it is the answer whenever either string is a time. It is faster than key_of().
  /// Precondition: `key` comes from key_of() of this collation.
  bool may_reach(std::string_view text, std::string_view key, bool descending) const;

private:
  struct impl;
  std::shared_ptr<const impl> impl_;
};

} // namespace troupe::search
