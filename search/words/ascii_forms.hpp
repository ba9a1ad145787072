#pragma once

// Characters that are only other forms of ASCII ones, such as the narrow no-break space and the wide letters
// and signs of East Asian text. They are replaced before a text is divided into words, because Unicode's
// boundaries treat some of them differently.

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::search {

/// Most texts are, and need no ascii_forms.
inline bool is_all_ascii(std::string_view text) {
  using sixteen = std::array<std::uint64_t, 2>;
  if (text.size() < sizeof(sixteen)) return std::ranges::all_of(text, [](char c) { return (c & 0x80) == 0; });
  const auto bits_at = [](const char* at) {
    sixteen bytes;
    std::memcpy(bytes.data(), at, sizeof bytes);
    return bytes[0] | bytes[1];
  };
  const auto* const last = text.data() + text.size() - sizeof(sixteen);
  auto bits = bits_at(last);
  for (const auto* at = text.data(); at < last; at += sizeof(sixteen))
    bits |= bits_at(at);
  return (bits & 0x8080808080808080) == 0;
}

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
