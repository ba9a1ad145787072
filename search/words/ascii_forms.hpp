#pragma once

// Characters that are only other forms of ASCII ones, such as the narrow no-break space and the wide letters
// and signs of East Asian text. They are replaced before a text is divided into words, because Unicode's
// boundaries treat some of them differently.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

/// Returns the ASCII character that NFKC makes of a code point, or else the code point itself. Raised,
/// lowered and circled characters stay, since they would otherwise join the word before them, as a footnote's
/// ² would.
char32_t ascii_form_of(char32_t c);

/// A text with these replacements. The dots and ties that people put between words become spaces.
class ascii_forms {
public:
  /// The source must outlive it.
  explicit ascii_forms(std::string_view source);

  bool differs() const { return !shifts_.empty(); }
  std::string_view text() const { return differs() ? replaced_ : source_; }
  /// Returns the offset in the source for one between two characters of text().
  std::uint32_t source_offset(std::uint32_t at) const;

private:
  std::string_view source_;
  std::string replaced_;
  /// For the end of each replacement: its offset in text(), and in the source.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> shifts_;
};

} // namespace troupe::search
