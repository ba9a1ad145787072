#pragma once

// The alphabetical order of a language, by ICU.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::search {

/// For one thread.
class collation {
public:
  /// The tag of the order that all languages start from.
  static constexpr std::string_view common = "und";

  /// Nothing if ICU knows no such language, or the tag is malformed.
  static std::optional<collation> of_language(std::string_view tag);

  /// Bytes that are ordered as the strings are. Times come first, in the order of their instants, and strings
  /// that the language takes for equal are ordered by their bytes.
  std::string key_of(std::string_view text) const;
  /// False if `text` is sure to be on the far side of the string with this key. Faster than key_of().
  bool may_reach(std::string_view text, std::string_view key, bool descending) const;

private:
  struct impl;
  std::shared_ptr<const impl> impl_;
};

} // namespace troupe::search
