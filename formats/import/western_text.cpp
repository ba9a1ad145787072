#include "formats/import/western_text.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "formats/files/decoder.hpp"
#include "formats/files/signatures.hpp"

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

/// A long file may have a few foreign names.
constexpr std::uint64_t doubtful_percent_max = 3;
constexpr std::size_t western_word_bytes_max = 64;

// All characters here are bytes of Windows-1252.

/// The small letters beyond ASCII of German, French, Spanish, Portuguese, Italian, Dutch and the Nordic
/// languages.
constexpr std::array<std::string_view, 7> alphabets{
    "\xE4\xF6\xFC\xDF\xE9",         "\xE0\xE2\xE7\xE8\xE9\xEA\xEB\xEE\xEF\xF4\xF9\xFB\xFC\xFF\x9C",
    "\xE1\xE9\xED\xF1\xF3\xFA\xFC", "\xE0\xE1\xE2\xE3\xE7\xE9\xEA\xED\xF3\xF4\xF5\xFA",
    "\xE0\xE8\xE9\xEC\xF2\xF9",     "\xE9\xEB\xEF\xF6",
    "\xE4\xE5\xE6\xE9\xF6\xF8"};
/// Apostrophes, dashes, the ellipsis, the no-break space, the soft hyphen and the middle dot.
constexpr std::string_view signs_within_words = "\x92\xB4\x96\x97\x85\xA0\xAD\xB7";
/// Such as quotation marks, currency signs, degrees and fractions.
constexpr std::string_view signs_before_words =
    "\x80\x84\x91\x93\x95\xA1\xA3\xA7\xA9\xAB\xB0\xB5\xBB\xBF\xD7";
constexpr std::string_view signs_after_words = "\x80\x91\x93\x94\x99\xA9\xAB\xAE\xB0\xB2\xBB\xD7";
constexpr std::string_view signs_alone = "\x86\x89\xA2\xA5\xAA\xB1\xB3\xBA\xBC\xBD\xBE\xF7";

bool is_among(std::string_view some, char c) {
  return some.find(c) != std::string_view::npos;
}
bool is_high(char c) {
  return static_cast<unsigned char>(c) >= 0x80;
}
bool is_western_capital(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return (byte >= 0xC0 && byte <= 0xDE && byte != 0xD7) || byte == 0x8C;
}
char western_small(char c) {
  return c == '\x8C' ? '\x9C' : is_western_capital(c) ? static_cast<char>(c + 0x20) : ascii::to_lower(c);
}
bool is_accented(char c) {
  return std::ranges::any_of(alphabets, [c](auto letters) { return is_among(letters, western_small(c)); });
}
bool is_western_letter(char c) {
  return is_high(c) ? is_accented(c) : ascii::is_letter(c);
}

/// These bytes are frequent letters of Central Europe, which stand elsewhere in a word. `next`: 0 at its end.
bool fits_before(char letter, char next) {
  const bool at_end = !is_western_letter(next);
  next = western_small(next);
  const bool vowel = is_among("aeiouy\xE1\xE9\xED\xF3\xFA", next);
  switch (letter) {
  case '\xEC':
  case '\xF2':
  case '\xF9': return at_end;
  case '\xE3': return at_end || is_among("eos", next);
  case '\xE7': return at_end || is_among("aou\xE0\xE1\xE2\xE3\xF3\xF4\xF5\xFA\xFB", next);
  case '\xF5': return next == 'e';
  case '\xF1': return vowel;
  case '\x9C': return is_among("ui", next);
  case '\xE8':
  case '\xE6': return !vowel;
  case '\xF8': return !is_among("aeo", next);
  default: return true;
  }
}

bool is_plausible_at(std::string_view word, std::size_t at) {
  const char c = word[at];
  const char before = at > 0 ? word[at - 1] : '\0';
  const char after = at + 1 < word.size() ? word[at + 1] : '\0';
  if (is_accented(c)) {
    const bool follows_small = is_western_letter(before) && western_small(before) == before;
    return !(is_western_capital(c) && follows_small) && fits_before(western_small(c), after);
  }
  const bool has_before = is_western_letter(before);
  const bool has_after = is_western_letter(after);
  if (is_among(signs_within_words, c)) return true;
  if (!has_before && is_among(signs_before_words, c)) return true;
  if (!has_after && is_among(signs_after_words, c)) return true;
  // Also as in m³ and nº.
  return !has_after && (!has_before || at == 1 || (at == 2 && is_among("cd", word[0]))) &&
         is_among(signs_alone, c);
}

/// `word`: ASCII letters and bytes beyond ASCII.
bool is_western_word(std::string_view word) {
  std::string accented;
  for (std::size_t at = 0; at < word.size(); ++at) {
    if (!is_high(word[at])) continue;
    if (!is_plausible_at(word, at) || valid_utf8_prefix(word.substr(at, 4)) > 0) return false;
    if (is_accented(word[at])) accented += western_small(word[at]);
  }
  // Cyrillic, Greek and Hebrew words have no ASCII letters.
  if (accented.size() > 1 && std::ranges::none_of(word, ascii::is_letter)) return false;
  return std::ranges::any_of(alphabets, [&](std::string_view letters) {
    return accented.find_first_not_of(letters) == std::string::npos;
  });
}

class word_tally {
public:
  /// False as soon as the bytes cannot be Windows-1252.
  bool add(std::string_view bytes) {
    for (const char c : bytes) {
      if (is_high(c) || ascii::is_letter(c)) {
        if (word_.size() == western_word_bytes_max && !has_high_) word_.clear();
        word_ += c;
        has_high_ = has_high_ || is_high(c);
        if (word_.size() < 2 * western_word_bytes_max) continue;
      }
      if (c == '\0' || (has_high_ && !end_word())) return false;
      word_.clear();
    }
    return true;
  }

  std::optional<std::string> verdict() {
    if (!add(" ") || words_ == 0 || doubtful_ * 100 > words_ * doubtful_percent_max) return std::nullopt;
    std::string text;
    auto windows = files::decoder::open("windows-1252");
    return windows && windows->decode(example_, true, text) ? std::optional{text} : std::nullopt;
  }

private:
  bool end_word() {
    has_high_ = false;
    if (words_++ == 0) {
      const auto first = static_cast<std::size_t>(std::ranges::find_if(word_, is_high) - word_.begin());
      if (valid_utf8_prefix(word_) > first) return false;
      example_ = word_;
    }
    if (!is_western_word(word_)) ++doubtful_;
    return word_.find_first_of("\x81\x8D\x8F\x90\x9D") == std::string::npos; // these are not assigned
  }

  std::string word_;
  bool has_high_ = false;
  std::uint64_t words_ = 0; ///< with a byte beyond ASCII
  std::uint64_t doubtful_ = 0;
  std::string example_;
};

} // namespace

result<std::optional<std::string>> sign_of_windows_1252(files::byte_source& from) {
  word_tally words;
  bool possible = true;
  std::string chunk;
  for (bool is_first = true; possible; chunk.clear(), is_first = false) {
    const auto more = from.read_some(chunk, files::chunk_bytes);
    if (!more) return more.error();
    if (!*more) break;
    possible = (!is_first || files::evident_encoding(chunk).empty()) && words.add(chunk);
  }
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  return possible ? words.verdict() : std::nullopt;
}

} // namespace troupe::importer
